package livebillet

import (
	"bytes"
	"fmt"
	"os/exec"
	"regexp"
	"sync"
	"syscall"
	"time"
)

// waitLimit bounds every wait for billet. The limit is generous, because the machine may be busy.
const waitLimit = time.Minute

// process is a running billet command with its output so far.
type process struct {
	signal func(syscall.Signal)
	exited chan struct{}
	err    error // set before exited is closed

	mu  sync.Mutex
	log bytes.Buffer
}

func startBillet(args ...string) (*process, error) {
	return start(shared.command(shared.billet, args...))
}

func start(command *exec.Cmd) (*process, error) {
	p := &process{exited: make(chan struct{})}
	p.signal = func(s syscall.Signal) { _ = command.Process.Signal(s) } // fails only after the exit
	command.Stdout, command.Stderr = p, p
	command.WaitDelay = time.Second // a shell's child may outlive the shell and keep the pipe open
	if err := command.Start(); err != nil {
		return nil, err
	}
	go func() {
		p.err = command.Wait()
		close(p.exited)
	}()
	return p, nil
}

func (p *process) Write(data []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.Write(data)
}

func (p *process) output() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.String()
}

// await returns the submatches of pattern once the output matches it.
func (p *process) await(pattern string) ([]string, error) {
	wanted, deadline := regexp.MustCompile(pattern), time.After(waitLimit)
	for ended := false; ; {
		if match := wanted.FindStringSubmatch(p.output()); match != nil {
			return match, nil
		}
		if ended {
			return nil, fmt.Errorf("billet did not print %q:\n%s", pattern, p.output())
		}
		select {
		case <-p.exited:
			ended = true
		case <-deadline:
			ended = true
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// wait returns the result of a command that should end by itself.
func (p *process) wait() error {
	select {
	case <-p.exited:
	case <-time.After(waitLimit):
		p.signal(syscall.SIGKILL)
		<-p.exited
	}
	if p.err != nil {
		return fmt.Errorf("billet: %w:\n%s", p.err, p.output())
	}
	return nil
}

func (p *process) stop() {
	p.signal(syscall.SIGTERM)
	_ = p.wait() // the status after a signal says nothing about the test
}
