package firntest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	startTimeout = time.Minute
	stopTimeout  = 30 * time.Second
	startPoll    = 10 * time.Millisecond
)

var readyLine = regexp.MustCompile(`(?m)^ready[;,]`)

// process is a running firn up.
type process struct {
	cmd   *exec.Cmd
	stdin io.Closer
	ended chan struct{}
	nodes []node
}

// node is a line that firn up prints once it has its ports. No address is taken from anywhere else:
// the arguments can change the ports, and another Firn may have those that were asked for.
type node struct {
	Address string `json:"address"`
	HTTP    string `json:"http"`
}

// command leaves out the environment's addresses, tokens and certificates, which are another store's.
func (o *Options) command(args ...string) *exec.Cmd {
	cmd := exec.Command(cmp.Or(o.Binary, os.Getenv("FIRN_BIN"), "firn"), args...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool { return strings.HasPrefix(variable, "FIRN_") })
	return cmd
}

func startProcess(o *Options) (_ *process, err error) {
	args := slices.Concat([]string{"up", "--temp", "--output=json"}, o.Args)
	if o.Nodes != 0 {
		args = append(args, fmt.Sprint("--nodes=", o.Nodes))
	}
	if o.TestClock {
		args = append(args, "--test-clock")
	}
	for _, flag := range [][2]string{{"--nodes", "1"}, {"--port", "0"}, {"--kurrentdb-port", "0"}} {
		if !slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg+"=", flag[0]+"=") }) {
			args = append(args, flag[0]+"="+flag[1])
		}
	}
	p := &process{cmd: o.command(args...), ended: make(chan struct{})}
	log := &transcript{}
	p.cmd.Stdout, p.cmd.Stderr = log, log
	p.cmd.WaitDelay = time.Second // if Binary is a script, its child may keep the output open
	// cmd holds the pipe until Wait returns. If the test is killed, the pipe closes and the server stops.
	p.cmd.Env = append(p.cmd.Env, "FIRN_UP_STOP_ON_EOF=1")
	if p.stdin, err = p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if err := p.cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot run firn; put it in the PATH, or set FIRN_BIN: %w", err)
	}
	go func() {
		_ = p.cmd.Wait() // its output says why it has ended
		close(p.ended)
	}()
	if output, err := p.awaitReady(log); err != nil {
		p.stop()
		return nil, fmt.Errorf("%w\n%s", err, output)
	}
	return p, nil
}

func (p *process) awaitReady(log *transcript) (output string, _ error) {
	for began := time.Now(); time.Since(began) < startTimeout; {
		hasEnded := p.endsWithin(startPoll)
		output = log.String()
		if hasEnded {
			return output, fmt.Errorf("firn up exited before it was ready: %v", p.cmd.ProcessState)
		}
		if readyLine.MatchString(output) {
			p.nodes = nodesIn(output)
			if len(p.nodes) == 0 {
				return output, fmt.Errorf("%s up has printed no addresses", p.cmd.Path)
			}
			return output, nil
		}
	}
	return output, fmt.Errorf("firn up is not ready after %v", startTimeout)
}

func nodesIn(output string) (all []node) {
	for line := range strings.Lines(output) {
		var n node
		if json.Unmarshal([]byte(line), &n) == nil && n.HTTP != "" {
			all = append(all, n)
		}
	}
	return all
}

func (p *process) endsWithin(d time.Duration) bool {
	select {
	case <-p.ended:
		return true
	case <-time.After(d):
		return false
	}
}

func (p *process) stop() {
	_ = p.stdin.Close() // if that fails, the process is killed
	if !p.endsWithin(stopTimeout) {
		_ = p.cmd.Process.Kill() // it fails only if the process has ended
	}
	<-p.ended
}
