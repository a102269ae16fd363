package livebillet

import (
	"fmt"
	"path/filepath"
	"slices"
)

// serveSystemctl writes the script behind SystemctlCommand, and carries out its requests.
func (d *Deployment) serveSystemctl() {
	d.t.Helper()
	d.systemctl = filepath.Join(d.Dir, "systemctl")
	ServeScript(d.t, d.systemctl, func(arguments []string) (string, error) {
		if len(arguments) < 2 {
			return "", fmt.Errorf("want a controller and a verb, got %q", arguments)
		}
		verb := arguments[1]
		if verb == "enable" && slices.Contains(arguments, "--now") {
			verb = "start"
		}
		return "", d.control(arguments[0], verb)
	})
}

func (d *Deployment) control(name, verb string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	c, known := d.controllers[name]
	if !known {
		return fmt.Errorf("unknown controller %q", name)
	}
	serves, addressFree := d.active == c, d.active == nil
	var starts bool
	switch verb {
	case "stop":
		if serves {
			d.stopLocked()
		}
	case "start":
		starts = addressFree
	case "restart":
		starts = serves || addressFree
	case "try-restart":
		starts = serves
	default:
		return fmt.Errorf("unknown verb %q", verb)
	}
	if !starts {
		return nil
	}
	return c.serveLocked()
}
