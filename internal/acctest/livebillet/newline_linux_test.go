package livebillet

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
)

const stripNewline = "cd /var/lib/billet/server/ca && truncate -s -1 ca.crt"

func TestCertificateFiles_ARealServerServesExactlyWhereStatusAgrees(t *testing.T) {
	for name, test := range map[string]struct {
		edit  string
		works bool
	}{
		"no newline":                {edit: stripNewline},
		"a space after the newline": {edit: stripNewline + ` && printf '\n ' >>ca.crt`},
		"a blank first line":        {edit: stripNewline + ` && sed -i '1s/^/\n/' ca-previous.crt`, works: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			controller, h := s.controllers[0], s.hosts[0]
			node := controller.Issue("idle")
			s.rotateByHand()
			s.run(h, test.edit)
			if !test.works {
				if controller.TryServe() == nil {
					s.wantCutOff(node)
				}
				s.run(h, printed.Parse(s.wantFailure(h, "authority status")).Line(t, "echo >>"))
			}
			s.run(h, "authority status --fingerprint NEW")
			controller.Serve()
			s.wantConnected(node)
		})
	}
}

func TestMissingNewline_StopsThePlaybookAndDoesNotSpread(t *testing.T) {
	s := newSite(t, 2)
	s.useTerraform()
	node := s.controllers[0].Issue("idle")
	s.useAnsible(node)
	// Outside an overlap, the newline is not needed.
	s.run(s.hosts[0], stripNewline+" && authority status")
	s.controllers[0].Serve()

	s.controllers[0].MustRun("ca", "rotate")
	s.values["NEW"] = s.fingerprint(s.hosts[0])
	s.run(s.hosts[0], stripNewline+" && authority publish")
	s.find("controller0 was not restarted. ca.crt lacks its last newline",
		s.wantFailure(host{}, "ansible-playbook -i inventory.yaml -e @authority.json billetdev.authority.rotate"))
	s.wantConnected(node)

	s.run(s.hosts[1], s.rotationBlock(manualHeading, "authority adopt"))
	s.controllers[1].Serve()
	s.wantConnected(node)
}
