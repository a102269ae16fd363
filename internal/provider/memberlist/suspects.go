package memberlist

import (
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

const (
	// ifIntended introduces every step that is right only if no input has slipped.
	ifIntended = "If this change is intended"

	checkLocation = "Check the context, the namespace and the name."
	checkName     = "The namespace or the name has changed. " + lifecycle.AskAboutWorkspace
	checkCluster  = "First check the context, the workspace and the variables."
)

// checkInput puts the suspect into words. It returns "" for keys.NoSuspect.
func (a subject) checkInput(suspect keys.Suspect) string {
	switch suspect {
	case keys.SuspectName:
		return "The state holds Secret " + a.input.Prior.OtherSecret + ", so the namespace or the " +
			"name is what changed. Check both arguments, the workspace and the variables."
	case keys.SuspectAnyInput:
		return "No state confirms this Secret, so first check the workspace, the context, the " +
			"namespace, the name and any pin."
	case keys.SuspectState:
		return "The pin names the live key, so the state is what differs. Check the workspace, the " +
			"backend and the variables."
	case keys.SuspectCluster:
		return checkCluster
	case keys.SuspectPin:
		return "The state describes this Secret, so the pin is what changed. Check " +
			"primary_key_fingerprint, the workspace and the variables."
	case keys.SuspectRotation:
		return "To keep the key, check the workspace and the variables, and " + revertTrigger + "."
	case keys.NoSuspect:
	}
	return ""
}

// beforeRepair opens a refusal's advice. If the state's Secret may be in a different cluster, it
// adds the condition for all that follows, because a healthy cluster gives the same refusal.
func (a subject) beforeRepair(suspect keys.Suspect) string {
	check := a.checkInput(suspect)
	switch suspect {
	case keys.NoSuspect:
		return ""
	case keys.SuspectCluster:
		return check + " Continue only if this state belongs to this cluster. "
	}
	return check + "\n\n"
}
