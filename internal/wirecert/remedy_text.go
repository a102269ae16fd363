package wirecert

import "strings"

const (
	restorePair     = "restore both files from the same backup"
	restartRotation = "move ca-previous.key and ca-previous.crt aside, then rotate again"
)

// explain puts a remedy in a paragraph below the finding, which for ConvertKey ends with a command.
func (e *DamageError) explain(r Remedy) string {
	finding := e.cause.finding()
	if e.cause.Repair != ConvertKey {
		finding += ".\n\n"
	}
	return finding + e.remedyText(r)
}

func (e *DamageError) remedyText(r Remedy) string {
	var found string
	whenToAdopt, whenToRepair := "Only if the nodes trust the published authority, ", "To keep this host's authority, "
	switch r.comparison {
	case storeUnread:
		whenToAdopt, whenToRepair = "If the store holds the authority that the nodes trust, ", "Otherwise "
	case storeEmpty:
		found = "The store is empty, so this host may hold the only copy. "
	case storeWhole:
		found = "The store holds a whole copy of this host's authority, " + r.fingerprint + ". "
		whenToAdopt = "To repair the host, "
	case storeRetired:
		found = "The store holds this host's current authority, but not this host's previous authority, " +
			r.fingerprint + ", as after a missed retirement. "
		whenToAdopt, whenToRepair = "To repair the host, ", "Only if a node still needs that previous authority, "
	case storeRotated:
		found = "This host has the published authority's predecessor, as after a missed rotation or an undo. "
	case storeLacksCurrent:
		found = "The store lacks this host's authority, which may be newer: " + r.fingerprint + ". "
	case storeLacksPrevious:
		found = "The store lacks this host's previous authority, " + r.fingerprint + ". "
	case currentUnknown:
		found = "The damaged files do not show whether this host's authority was newer than the published authority. "
	}
	adoption := e.paragraph(whenToAdopt, r.Adoption, NoStep)
	repair := e.paragraph(whenToRepair, r.Repair, r.WithoutBackup)
	if r.adoptsFirst() {
		return strings.TrimSpace(found + adoption + repair)
	}
	return strings.TrimSpace(found + repair + adoption)
}

// paragraph describes one way to recover, or returns "" if there are no steps.
func (e *DamageError) paragraph(condition string, steps []Step, withoutBackup Step) string {
	if len(steps) == 0 {
		return ""
	}
	var phrases []string
	for _, step := range steps {
		phrases = append(phrases, e.stepText(step))
	}
	if withoutBackup != NoStep {
		phrases = append(phrases, e.stepText(withoutBackup))
	}
	return condition + strings.Join(phrases, " ") + "\n\n"
}

// stepText returns a step's words, with the punctuation for the step's place in a paragraph.
func (e *DamageError) stepText(step Step) string {
	writeMarker := "write " + e.deployment + " into " + MarkerName
	return map[Step]string{
		MoveDirectory:  "stop billet, move " + e.dir + " aside,",
		PreventMint:    "then " + writeMarker + " so that billet cannot mint,",
		AdoptPublished: "and adopt with the command, the playbook or terraform apply.",
		RetireAgain: "Adopting also installs the published previous authority. If this host had retired " +
			"that authority, retire it again.",
		CopyDirectory:   "first save a copy of " + e.dir + ". Then",
		RestoreFile:     "restore only the damaged file, from a backup or controller with the same authority.",
		RestorePair:     "restore the key and its certificate from the same backup or controller.",
		RestoreMarker:   writeMarker + " if the authority belongs here.",
		ConvertKey:      "convert the key with the command above.",
		RestartRotation: restartRotation + ".",
		DropPrevious: "Without a backup, move ca-previous.* aside, which disconnects nodes that have " +
			"not renewed.",
		PromotePrevious: "Only if ca-previous.key and ca-previous.crt still hold the authority in use, as " +
			"after an interrupted rotation, rename them to ca.key and ca.crt instead of restoring.",
	}[step]
}
