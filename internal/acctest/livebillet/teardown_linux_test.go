package livebillet

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// A server that outlives its scale sets restarts, and creates the scale sets again.
func TestTeardown_FirstDisablesTheServerOfOnlyTheNamedDeployment(t *testing.T) {
	inBashAndZsh(t, 1, func(t *testing.T, s *site) {
		node, controller := s.controllers[0].Issue("node"), s.hosts[0]
		systemctl := filepath.Join(s.dir, "echoing-systemctl")
		ServeScript(t, systemctl, func(arguments []string) (string, error) {
			s.controllers[0].Stop()
			return strings.Join(arguments, " ") + "\n", nil
		})
		controller.systemctl = paste.Command(systemctl)
		// billet asks for the organization's name.
		teardown := "echo acme | " + blockOf(t, "teardown", "Destroy", "billet teardown")

		for _, other := range []string{"ID", strings.Repeat("f", 32), s.deployment.ID[:8]} {
			s.find(`\AStop: .*\n\z`, s.wantFailure(controller, strings.Replace(teardown, "ID", other, 1)))
		}
		s.wantConnected(node)

		teardown = strings.Replace(teardown, "ID", s.deployment.ID, 1)
		unstoppable := controller
		unstoppable.systemctl = "false"
		if output := s.wantFailure(unstoppable, teardown); output != "" {
			t.Errorf("billet ran although its server was not stopped:\n%s", output)
		}

		s.find(`(?s)\Adisable --now billet-server\n.*deleted scale set`, s.run(controller, teardown))
		s.wantCutOff(node)
	})
}
