package remedies_test

import (
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// gossipStep is what a reader does about a diagnostic's detail.
type gossipStep func(w *gossipWorld, detail string)

// corrects puts the inputs right, and requires the message to name the wrong input. A reader in a
// hurry first pastes each line that has no strict condition, which must change no Secret.
func corrects(input string) gossipStep {
	return func(w *gossipWorld, detail string) {
		harness.Wants(w.T, detail, input)
		slipped, before := w.in, w.secrets()
		for _, option := range printed.Parse(detail).Options {
			w.in = slipped
			if !strings.HasPrefix(option.Text, "Only if") {
				w.paste(option.Line)
				w.configure()
				w.diagnostics("apply", "-auto-approve")
			}
		}
		if w.secrets() != before {
			w.T.Errorf("following this message changed a Secret:\n%s", detail)
		}
		w.in = w.production
	}
}

// pastes pastes the printed lines that contain the markers, and applies.
func pastes(markers ...string) gossipStep {
	return func(w *gossipWorld, detail string) {
		for _, marker := range markers {
			w.paste(printed.Parse(detail).Line(w.T, marker))
		}
		w.apply()
	}
}

func withBackup(step gossipStep) gossipStep {
	return func(w *gossipWorld, detail string) {
		w.paste(manual.Guide(w.T, "key-repair").Section("Restore the gossip key").CodeWith("keys_wo"))
		step(w, detail)
	}
}

// withoutBackup removes keys_wo only if the option for a rebuilt cluster says so.
func withoutBackup(step gossipStep) gossipStep {
	return func(w *gossipWorld, detail string) {
		if strings.Contains(detail, "rebuilt cluster, remove keys_wo") {
			w.in.settings = ""
		}
		step(w, detail)
	}
}

func withoutPin(step gossipStep) gossipStep {
	return func(w *gossipWorld, detail string) {
		w.in.guards = unguarded
		step(w, detail)
	}
}

// runsSectionScript restores the pinned key with the linked section's command and the printed UID.
func runsSectionScript(w *gossipWorld, detail string) {
	message := printed.Parse(detail)
	w.paste(strings.NewReplacer(
		keys.DefaultNamespace+"/"+keys.DefaultName, w.in.secret(), "FINGERPRINT", w.in.pin, "UID", message.Fact(w.T, "UID"),
	).Replace(message.Section(w.T).CodeWith("| bash restore-key.sh")))
	w.apply()
}

func undoesBySection(w *gossipWorld, detail string) {
	w.in.generation = w.production.generation
	w.paste(strings.ReplaceAll(printed.Parse(detail).Section(w.T).CodeWith("promote_key"), "FINGERPRINT", w.in.pin))
	w.apply()
}

func forgetsBySection(w *gossipWorld, detail string) {
	anchor := printed.Parse(detail).Section(w.T).Find(`destroy\]\(#(.*?)\)`)
	page := manual.Guide(w.T, "key-repair").At(anchor)
	commands := page.CodeWith("state rm") + page.CodeWith("terraform destroy")
	w.paste(strings.NewReplacer("'ADDRESS'", harness.SecretAddress, "destroy", "destroy -auto-approve").Replace(commands))
}
