package situation

import (
	"cmp"
	"errors"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Explain returns the message for a refusal. The caller prints its own summary above the message.
func Explain(refusal *wireshare.Refusal, run Run) advice.Message {
	i := newIncident(refusal, run)
	message := i.message(Of(refusal, run))
	message.Facts = i.facts()
	return message
}

const (
	checkNode       = "To check the nodes, and for other cases"
	checkNodeOrUndo = "To check the nodes, or to undo the rotation"
	runRestore      = "run the command restore on each controller, which keeps whatever it replaces."
)

func (i incident) message(situation Situation) advice.Message {
	var (
		id, dir, store = i.run.id, i.run.dir, i.run.stores[i.run.Medium]
		written, use   = i.run.Written, i.run.use
		storeCheck     = i.run.storeCheckSentence()
		keepStore      = i.consent(wireshare.AllowReplacingLocal)
		keepHost       = i.consent(wireshare.AllowReplacingPublished)
		known          = i.holdings()
		useHosts       = i.nodesUseClause(known.host, hostsAuthority)
		usePublished   = i.nodesUseClause(known.store, publishedAuthority)
		useExpected    = i.nodesUseClause(known.expected, i.run.expectedAuthority)
		onHolder       = "run on " + known.expected.pick(i.run.publisher) + ":"
	)
	//exhaustive:enforce
	switch situation {
	case HostDiffers:
		return advice.Message{
			Finding: "This host lacks the authority that the store holds. " + written,
			First:   say("If this is the wrong host or " + dir + ", correct it."),
			Second: step("Otherwise this host missed a rotation, was restored, or minted its own authority. "+
				"Check the nodes that connect to this host. If "+usePublished+", "+use, keepStore),
			More: "The replaced files are kept. " + checkNode, Section: Repair,
		}
	case StoreDiffers:
		return advice.Message{
			Finding: "Only this host matches --fingerprint. " + written + i.lagSentence(),
			First:   say("Check " + store + "."),
			Second: say("If the store is right, either someone overwrote the store, or this host and " +
				"--fingerprint missed a rotation. A node's certificate shows which authority to keep."),
			Section: Repair,
		}
	case StoreOverwritten:
		return advice.Message{
			Finding: "Someone overwrote the store, or one side missed a rotation. " + written + storeCheck,
			First:   step("If "+useHosts+", "+use, keepHost),
			Second:  step("If "+usePublished+", "+use, keepStore),
			More:    checkNode, Section: Repair,
		}
	case AcceptedReplaced:
		return advice.Message{
			Finding: "Someone overwrote the store, or finished or undid a rotation. " + written + storeCheck,
			First:   step("If "+useExpected+", "+onHolder, i.publishExpected()),
			Second:  step("If "+usePublished+", "+use, keepStore),
			More:    checkNode, Section: Repair,
		}
	case OtherStore:
		return advice.Message{
			Finding: "This run names a different store than the last apply, and that store holds a different " +
				"authority. " + written,
			First: say("Check the workspace, the variables, and " + store + "."),
			More:  "If you are moving to this store", Section: Repair,
		}
	case Undecided:
		return advice.Message{
			Finding: "Only a node's certificate shows which authority to keep. " + written,
			First:   say("Check the host and " + dir + ", then " + store + "."),
			Second: say("If they are right, this host missed a rotation, was restored or minted its own " +
				"authority, or someone overwrote the store."),
			Section: Repair,
		}
	case FingerprintDiffers:
		return advice.Message{
			Finding: written + i.lagSentence(),
			First: say("Check --fingerprint, which may be another deployment's, or out of date after a rotation " +
				"or an undo. Then check " + store + "."),
			Second: say("If any node has a certificate from the expected authority, that authority was " +
				"overwritten or rolled back."),
			More: checkNode, Section: Repair,
		}
	case Contradiction:
		return advice.Message{
			Finding: "The consents allow replacing both this host's authority and the published authority. " + written,
			First: say("Remove allow_replacing_local, allow_replacing_published and publish_rotations, and plan " +
				"again. That plan says when each setting is right."),
			Section: Repair,
		}

	case StoreRolledBack:
		return advice.Message{
			Finding: "The store is back at the authority from before the accepted rotation. " + written + storeCheck,
			First:   step("Unless you are undoing the rotation, "+onHolder, i.publishOverlap()),
			Second:  step("If you are undoing the rotation, and "+usePublished+", "+use, keepStore),
			More:    checkNode, Section: Repair,
		}
	case HostAhead:
		return advice.Message{
			Finding: "This host's rotation is not in the store. " + i.blockerSentence() + written + i.lagSentence(),
			First:   step("Unless you are undoing the rotation, "+use, keepHost),
			Second:  step("To publish every rotation of this host, "+use, i.consent(wireshare.PublishRotations)),
			Section: Repair,
		}
	case HostAheadAndRetired:
		return advice.Message{
			Finding: "This host has rotated, and has retired an authority that the store still holds. " + written +
				i.lagSentence(),
			First: step("Only if no node still uses the retired authority, "+use, keepHost),
			More:  checkNodeOrUndo, Section: Repair,
		}
	case StoreAhead:
		return advice.Message{
			Finding: "The store holds a rotation that was missed here. " + written,
			First:   step("Unless you are undoing the rotation, "+use, keepStore),
			Section: Repair,
		}
	case StoreAheadAndRetired:
		return advice.Message{
			Finding: "The store holds a rotation and a retirement that were missed here. " + written,
			First:   step("Only if no node still uses the retired authority, "+use, keepStore),
			More:    checkNodeOrUndo, Section: Repair,
		}
	case FingerprintBehind:
		return advice.Message{
			Finding: "The published authority is the successor of the expected authority. " + written,
			First: step("Unless you are undoing the rotation, repeat the command with this value instead:",
				"--fingerprint "+i.Published),
			Section: Repair,
		}
	case FingerprintRetired:
		return advice.Message{
			Finding: "The expected authority is retired, and the store holds only its successor. " + written,
			First: step("Only if no node still uses the retired authority, repeat the command with this value "+
				"instead:", "--fingerprint "+i.Published),
			More: checkNodeOrUndo, Section: Repair,
		}
	case PipeBehind:
		return advice.Message{
			Finding: "The piped document may be older than this host's files. " + written,
			First: say("If the document is out of date, leave this host as it is. To check the store too, " +
				"run status with the store itself in --store."),
			Section: Repair,
		}
	case RetirementUnpublished:
		return advice.Message{
			Finding: written + i.lagSentence(),
			First:   step("Only if no node still uses the retired authority, "+use, keepHost),
			More:    "If that authority was retired too early, or to check the nodes", Section: Repair,
		}
	case RetirementMissed:
		return advice.Message{
			Finding: "This host missed the retirement of its previous authority. " + written,
			First:   step("Only if no node still uses the retired authority, "+use, keepStore),
			More:    checkNode, Section: Repair,
		}
	case RetiredIsBack:
		return advice.Message{
			Finding: "This host has no authority, and the store carries a previous authority that this host " +
				"did not have at the last apply. " + written,
			First: say("If a different host has retired that authority, and no node still uses it, publish from " +
				"that host."),
			Second: step("Otherwise, if the retired authority has not leaked, "+use, keepStore),
			More:   checkNode, Section: Repair,
		}
	case PreviousDiffer:
		return advice.Message{
			Finding: "No consent chooses between two previous authorities. " + written,
			First:   say("Find out which previous authority the nodes use. Then " + runRestore),
			Section: Repair,
		}
	case Reissued:
		first := step("To keep this host's certificate"+i.previousChangeClause(known.host)+", "+use, keepHost)
		second := step("To keep the published certificate"+i.previousChangeClause(known.store)+", "+use, keepStore)
		if i.Consents[0].Attribute == wireshare.AllowReplacingLocal {
			first, second = second, first
		}
		finding := "A certificate was reissued: " + i.Detail + ". "
		if i.Observed.Reissue().Renamed {
			finding = "The subjects' bytes differ, so each node works only with the certificate under which it " +
				"was issued. The first option keeps the older certificate. "
		}
		return advice.Message{Finding: finding + written, First: first, Second: second, Section: TwoCertificates}

	case StoreLost:
		return advice.Message{
			Finding: "The store is empty. " + written + storeCheck + i.lagSentence(),
			First:   step("If "+useExpected+", "+onHolder, i.publishExpected()),
			Second:  say(i.run.destroy),
			Section: lostStore,
		}
	case NewStoreEmpty:
		return advice.Message{
			Finding: "This run names a different store than the last apply, and that store is empty. " + written +
				i.lagSentence(),
			First:   say("Check the workspace, the variables, and " + store + "."),
			Second:  step("If you are moving to this store, and "+useExpected+", "+onHolder, i.publishExpected()),
			Section: lostStore,
		}
	case ExpectedNotPublished:
		return advice.Message{
			Finding: written + " Check " + id + ", then " + store + "." + i.lagSentence(),
			First:   step("If they are right, and "+useExpected+", "+onHolder, i.publishExpected()),
			Section: lostStore,
		}
	case NothingPublished:
		inputs := id
		if i.host.State == wireshare.Absent { // a mistyped state directory looks like an empty host
			inputs += " and " + dir
		}
		return advice.Message{
			Finding: "The store is empty, and this run may not mint. " + written + " Check " + inputs + ", then " +
				store + "." + i.lagSentence(),
			First: say("If the deployment has nodes, publish from a controller that holds their authority, or " +
				"restore a backup."),
			Second: say("Only for a new deployment, run terraform apply once with mint_if_absent = true, and then " +
				"set it to false. An imported or moved resource never mints."),
			Section: lostStore,
		}
	case OnlyOnHost:
		return advice.Message{
			Finding: "The store is empty. " + written + " Check " + store + ", then the host and --state-dir." + i.lagSentence(),
			First:   step("If they are right, and "+useHosts+", "+use, keepHost),
			Section: lostStore,
		}
	case UnacceptedOnlyOnHost:
		return advice.Message{
			Finding: "The store is empty, and this host holds a different authority. " + written +
				" Check the host and " + dir + "." + storeCheck,
			First:   step("If they are right, and "+useExpected+", "+onHolder, i.publishExpected()),
			Second:  step("If they are right, and "+useHosts+", "+use, keepHost),
			Section: lostStore,
		}
	case Overtaken:
		return advice.Message{
			Finding: "The empty store lacks the last published authority. " + written + storeCheck,
			First: say("If " + i.nodesUseClause(known.earlier, lastPublished) + ", publish from " +
				known.earlier.pick(phrase{"a host that holds it", latestController}) + "."),
			Second: step("If the store is right, and "+i.everyNodeUsesClause(known.host, hostsAuthority)+", "+use, keepHost),
			More:   checkNode, Section: lostStore,
		}
	case BothLost:
		return advice.Message{
			Finding: "Neither this host nor the store holds the authority. " + written + " Check " + dir +
				" and its disk." + storeCheck,
			First: advice.Option{Text: "If the inputs are right, and a different controller holds the authority " +
				"that signed the nodes' certificates, publish there.", Line: i.publishExpected()},
			Second: say(i.run.destroy),
			More:   "If no controller holds the authority, restore a backup", Section: restoreBackup,
		}
	case BothLostInNewStore:
		return advice.Message{
			Finding: "This run names a different store than the last apply, and neither that store nor this host " +
				"holds the authority. " + written,
			First:   say("Check the workspace, the variables, " + dir + ", and " + store + "."),
			Second:  say("If the last store and every controller have lost the authority, restore a backup."),
			Section: restoreBackup,
		}
	case HostEmpty:
		return advice.Message{
			Finding: written,
			First:   say("Check --state-dir, and that this is the right host with its disk mounted."),
			Second:  say("If this controller is new, or has lost its files, run adopt."),
			Section: Repair,
		}
	case HostEmptyInOverlap:
		return advice.Message{
			Finding: written + " Check --state-dir, and that this is the right host with its disk mounted.",
			First: say("If this controller is new, or has lost its files, run adopt, unless a different " +
				"controller has retired the store's previous authority."),
			More: "If that authority was retired, above all after a leak", Section: Repair,
		}

	case WrongID:
		return advice.Message{
			Finding: "The other inputs name the authority of a different deployment. " + written,
			First:   say("Check " + id + ", then the host and " + dir + "."),
			Section: otherDeployment,
		}
	case IDFromHost:
		return advice.Message{
			Finding: "billet may have started on this host before adopt ran, and generated its own deployment ID. " +
				"Without --deployment, this command used the host's ID. " + written,
			First:   say("Repeat the command with --deployment and the ID from the Terraform configuration."),
			Second:  say("If the ID is right, check " + store + "."),
			Section: otherDeployment,
		}
	case IDUnconfirmed:
		return advice.Message{
			Finding: "If billet started on this host before adopt ran, billet generated its own deployment ID and " +
				"authority, which no node trusts. " + written,
			First:   say("Check " + store + ". Then pass --deployment with the ID from the Terraform configuration."),
			Section: lostStore,
		}
	case HostOfOtherDeployment:
		return advice.Message{
			Finding: "This host has a different deployment ID than the store. " + written,
			First: say("If this controller is new, either billet started before adopt ran or the disk is a clone. " +
				"Move nothing aside until you know that no node uses this host's authority."),
			Second:  say("Otherwise check the host and " + dir + ", then " + id + "."),
			Section: otherDeployment,
		}
	case HostOrIDOfOtherDeployment:
		return advice.Message{
			Finding: "This host has a different deployment ID than this run. " + written,
			First:   say("Check " + id + ", then the host and " + dir + "."),
			Second: say("If they are right, either billet started before adopt ran or the disk is a clone. Move " +
				"nothing aside until you know that no node uses this host's authority."),
			Section: otherDeployment,
		}
	case StoreOfOtherDeployment:
		return advice.Message{
			Finding: "The published authority belongs to a different deployment. " + written + storeCheck,
			First:   say("If the store is right, check " + id + ". Each deployment needs a separate store."),
			More:    "If this store was created for this deployment", Section: reclaimStore,
		}
	case OverwrittenByOtherDeployment:
		return advice.Message{
			Finding: "A different deployment's authority has taken the accepted authority's place. " + written +
				storeCheck,
			First: step("Before you restore the store, check that the other deployment has its own copy. Run this on "+
				"its controller, with its usual store as OTHER_STORE. The line \"This host\" must show the "+
				"published fingerprint:",
				paste.Command("terraform-provider-billet", "status", "--deployment", i.store.Other.Deployment,
					"--state-dir", wireshare.DefaultStateDir, "--store", "OTHER_STORE")),
			Section: reclaimStore,
		}

	case HostDamaged:
		return advice.Message{
			Finding: i.damageText() + "Delete nothing, because these files may hold the only copy of a key. " + written,
			First:   say("Find out which authorities the nodes use. Then " + runRestore),
			Section: Repair,
		}
	case KeyNeedsConversion:
		return advice.Message{
			Finding: i.causeParagraph() + written, First: say("Save a copy of ca/ before you convert the key."),
			Section: damagedFile,
		}
	case OwnCA:
		return advice.Message{
			Finding: i.causeParagraph() + "billet works only with an authority that billet or this provider has minted. " + written,
			First:   say("Check " + dir + ". If the directory is right, move ca/ out of the directory, and try again."),
			Section: failedAccess,
		}
	case StoreDamaged:
		return advice.Message{
			Finding: i.causeParagraph() + written + storeCheck,
			More:    "Do not delete the store. To restore it", Section: damagedStore,
		}
	case StoreInvalid:
		return advice.Message{
			Finding: i.causeParagraph() + written + storeCheck,
			First:   say("For a first publish, use a store that does not exist yet."),
			More:    "If this store has held the authority, restore it", Section: damagedStore,
		}
	case PipeInvalid:
		return advice.Message{
			Finding: i.causeParagraph() + written,
			First: say("Check that the command before the pipe prints the whole JSON document, decrypted, and " +
				"nothing else."),
			Section: restoreBackup,
		}

	case Expired:
		return advice.Message{
			Finding: "Authority " + i.Detail + ". " + written,
			First:   say("If the clock is right, rotate the authority with billet on the host that has it."),
			Section: StartOver,
		}
	case PlanChanged:
		return advice.Message{
			Finding: "The authority is not as reviewed: " + i.Detail + ". " + written + i.lagSentence(),
			First:   say("Find out who else has written. Then plan again, and review the new plan."),
			Section: PlanAgain,
		}
	case PlannedAuthorityGone:
		return advice.Message{
			Finding: "The authority that the plan found is gone, as after a rename without a moved block. " + written +
				i.lagSentence(),
			First: step("Do not apply, because an apply may mint a new authority. Plan again:", "terraform plan"),
			More:  "If that plan would mint, restore the authority first", Section: lostStore,
		}
	case Failed, Count:
	}
	return i.run.Failure(i.causeParagraph(), i.Refusal)
}

func say(text string) advice.Option { return advice.Option{Text: strings.TrimSpace(text)} }

// step returns no option if this run has no such line.
func step(text, line string) advice.Option {
	if line == "" {
		return advice.Option{}
	}
	return advice.Option{Text: text, Line: line}
}

// storeCheckSentence asks for the check of the store that the state has not made already.
func (r Run) storeCheckSentence() string {
	switch {
	case r.History == Confirmed:
		return " The store's name, region and account are unchanged."
	case r.History == Changed:
		return " This is not the last apply's store. Check " + r.stores[r.Medium] + ", and the workspace."
	case r.History == SameName && r.Medium == File:
		return " Check the store's mount."
	case r.History == SameName:
		return " Check the AWS account and region."
	default:
		return " Check " + r.stores[r.Medium] + "."
	}
}

// lagSentence follows a finding that a stale response can cause.
func (i incident) lagSentence() string {
	if i.run.Medium != AWS {
		return ""
	}
	return " If the store was just written, AWS may be lagging, so wait a minute."
}

// causeParagraph quotes the error of a read as a paragraph.
func (i incident) causeParagraph() string {
	text := i.Detail
	if i.Cause != nil {
		text = i.Cause.Error()
	}
	return "Cause: " + strings.TrimSpace(text) + "\n\n"
}

// blockerSentence says why a rotation needs a consent, or is "".
func (i incident) blockerSentence() string {
	if !errors.Is(i.Err, wireshare.ErrLocalAhead) || i.Detail == "" {
		return ""
	}
	return "Publishing needs a consent: " + i.Detail + ". "
}

// damageText describes a damaged host, or an installation that did not finish.
func (i incident) damageText() string {
	if i.host.Damage != nil {
		return i.causeParagraph()
	}
	return "The store is empty, and an installation did not finish in " + cmp.Or(i.host.Staging, wirecert.StagingName) + ". "
}
