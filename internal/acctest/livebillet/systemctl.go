package livebillet

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
)

// systemctlScript only sends a request. The server stays a child of the test, so it survives when
// the caller, such as Ansible, is killed with its process group.
const systemctlScript = `#!/usr/bin/env bash
exec 3<>/dev/tcp/127.0.0.1/%d || exit 1
echo "$1 $2" >&3
response=$(cat <&3)
[ "$response" = ok ] || { echo "$response" >&2; exit 1; }
`

// serveSystemctl writes the script behind SystemctlCommand, and carries out its requests.
func (d *Deployment) serveSystemctl() {
	d.t.Helper()
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	d.must(err)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			var name, verb string
			if _, err = fmt.Fscanln(connection, &name, &verb); err == nil {
				err = d.control(name, verb)
			}
			if err != nil {
				fmt.Fprintln(connection, err)
			} else {
				fmt.Fprintln(connection, "ok")
			}
			connection.Close()
		}
	}()
	d.t.Cleanup(func() {
		listener.Close()
		<-done
	})
	d.systemctl = filepath.Join(d.Dir, "systemctl")
	d.must(os.WriteFile(d.systemctl,
		fmt.Appendf(nil, systemctlScript, listener.Addr().(*net.TCPAddr).Port), 0o755))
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
