// Package praetorlab starts `praetor lab` for a test, gives it faults and ends
// it. Copy this file into your project; it needs the standard library alone.
//
//	lab, err := praetorlab.Start("-servers=5")
//	defer lab.Close()
//	err = lab.Do("isolate leader")
//	address, err := lab.Address("a")
package praetorlab

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"strings"
)

const ready = "The lab is ready at "

// Lab is a cluster that ends with Close, or with this process.
type Lab struct {
	// Control is HOST:PORT of the lab's own API.
	Control string

	process *exec.Cmd
	input   io.Closer
}

// Node is a server or a client agent at one moment.
type Node struct {
	Name, HTTP, DNS, State, Role string
	Term, Applied                uint64
}

// Start takes the flags of `praetor lab`. PRAETOR_BIN names the program.
func Start(flags ...string) (*Lab, error) {
	program := os.Getenv("PRAETOR_BIN")
	if program == "" {
		program = "praetor"
	}
	arguments := append([]string{"lab", "-until-eof"}, flags...)
	lab := &Lab{process: exec.Command(program, arguments...)}
	lab.process.Stderr = os.Stderr
	output, err := lab.process.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if lab.input, err = lab.process.StdinPipe(); err != nil {
		return nil, err
	}
	if err := lab.process.Start(); err != nil {
		return nil, err
	}
	line, err := bufio.NewReader(output).ReadString('\n')
	if err != nil || !strings.HasPrefix(line, ready) {
		return nil, fmt.Errorf("failed to start praetor lab: %v", lab.Close())
	}
	lab.Control = strings.TrimSpace(line[len(ready):])
	return lab, nil
}

// Do plays the steps in order, and returns after the last.
func (lab *Lab) Do(steps ...string) error {
	_, err := lab.call(http.MethodPost, "steps", strings.Join(steps, "\n"))
	return err
}

// Address is HOST:PORT of the HTTP API of a node: "a", "b", ... or "leader".
func (lab *Lab) Address(node string) (string, error) {
	return lab.call(http.MethodGet, "address/"+url.PathEscape(node), "")
}

// Nodes lists the servers, then the client agents.
func (lab *Lab) Nodes() ([]Node, error) {
	text, err := lab.call(http.MethodGet, "nodes", "")
	if err != nil {
		return nil, err
	}
	var nodes []Node
	err = json.Unmarshal([]byte(text), &nodes)
	return nodes, err
}

// Close ends the cluster and waits for it.
func (lab *Lab) Close() error {
	if err := lab.input.Close(); err != nil {
		return err
	}
	return lab.process.Wait()
}

func (lab *Lab) call(method, path, body string) (string, error) {
	target := "http://" + lab.Control + "/v1/lab/" + path
	request, err := http.NewRequest(method, target, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	request.Close = true // the next lab may have this address
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != http.StatusOK {
		return "", errors.New(string(text))
	}
	return string(text), err
}
