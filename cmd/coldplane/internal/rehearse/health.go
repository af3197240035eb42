//go:build linux

package rehearse

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/text/lazyregexp"
)

import corev1 "k8s.io/api/core/v1"

const (
	startPatience = 2 * time.Minute  // longer than the API server waits for etcd and for its own hooks
	probePatience = 15 * time.Second // for a program that already works
)

// awaitHealth waits until the program works by our own check, and then asks the probes of its manifest.
func (c *container) awaitHealth() error {
	own := c.ownClient()
	works := c.ownCheck(own)
	if err := c.await(c.process, startPatience, func() error {
		if c.overQuota() {
			return errFinal
		}
		return works()
	}); err != nil {
		return c.explain(err)
	}
	spec := c.pod.Spec.Containers[c.pod.Main()]
	for i, probe := range []*corev1.Probe{spec.StartupProbe, spec.LivenessProbe, spec.ReadinessProbe} {
		name := []string{"startupProbe", "livenessProbe", "readinessProbe"}[i]
		if probe == nil {
			continue
		}
		check := c.probeCheck(probe)
		if check == nil {
			c.step.doubt("The %s of %s was not run.", name, c.name)
			continue
		}
		err := c.await(c.process, probePatience, check)
		switch final := errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, http.ErrSchemeMismatch) || statusOf(err)/100 == 4 || strings.Contains(fmt.Sprint(err), "tls: "); {
		case err == nil:
			continue
		case errors.Is(err, errExited), c.ctx.Err() != nil:
			return c.explain(err)
		case !final, c.altered, c.callsOut && statusOf(err) == http.StatusForbidden:
			c.step.doubt("%s runs, but its %s fails, perhaps only in the rehearsal: %v.", c.name, name, err)
		default:
			c.step.fail(c.at(name), "%s runs, but fails its %s: %v.", c.name, name, err)
		}
		break
	}
	if c.name == staticpod.APIServer && c.step.Outcome != Failed {
		c.api = own
		c.checkDecryption()
	}
	return nil
}

// at is the place of a field of the container.
func (c *container) at(field string) bundle.Ref {
	return c.pod.Ref(fmt.Sprintf("/spec/containers/%d/%s", c.pod.Main(), field))
}

var securePorts = map[string]string{staticpod.APIServer: "6443", staticpod.ControllerManager: "10257", staticpod.Scheduler: "10259"}

func (c *container) ownClient() client {
	if c.name == staticpod.APIServer {
		cas, _ := os.ReadFile(c.root.path(c.value("client-ca-file", ""))) // without one, we are anonymous
		c.admin = c.pki.Administrator(cas)
	}
	address := c.value("bind-address", "")
	if a, err := netip.ParseAddr(address); err != nil || a.IsUnspecified() {
		address = "127.0.0.1"
	}
	return c.newClient("https://"+net.JoinHostPort(address, c.value("secure-port", securePorts[c.name])), c.admin, 10*time.Second)
}

func (c *container) ownCheck(own client) func() error {
	switch {
	case c.name == staticpod.Etcd:
		first, _, _ := strings.Cut(c.value("listen-client-urls", "http://localhost:2379"), ",")
		_, address, _ := strings.Cut(first, "://")
		return dial(strings.Replace(address, "localhost", "127.0.0.1", 1))
	case c.name == staticpod.APIServer:
		return readsItsData(c.process, own.check("/readyz"))
	case c.value("secure-port", "") == "0":
		return func() error { return nil }
	case c.name == staticpod.Scheduler && c.programs[c.name].Release.Minor >= 31:
		return c.leads(own.check("/readyz"))
	case c.name == staticpod.Scheduler:
		return c.leads(own.check("/healthz"))
	}
	return c.leads(func() error { // it lists its controllers once it leads and has started them all
		body, err := own.do(http.MethodGet, "/healthz?verbose", nil, nil)
		if err == nil && bytes.Count(body, []byte("[+]")) < 2 {
			err = errors.New("it has not started its controllers")
		}
		return err
	})
}

var refusedLease = lazyregexp.New(`(?i:error retrieving (?:resource|lease) lock|error initially creating|failed to list \*v1.Node).*(?:is forbidden|Unauthorized|x509: |not found|connection refused).*`)

// leads adds to a check that the program gets its lease, if it asks for one.
func (c *container) leads(ready func() error) func() error {
	return func() error {
		err := ready()
		if err == nil {
			time.Sleep(500 * time.Millisecond) // the scheduler asks only once it is ready
		}
		switch log := c.process.Log(); {
		case strings.Contains(log, "acquired lease"):
		case len(refusedLease.FindAllString(log, 4)) == 4:
			return errFinal
		case strings.Contains(log, "ttempting to acquire"):
			return errors.New("it has not got its lease")
		}
		return err
	}
}

var unreadable = lazyregexp.New(`unable to transform key [^\n]{0,200}|[Ff]ailed to list \*[^\n]{0,200}(?:transform|decrypt|decod|proto:|Unmarshal)[^\n]{0,200}`)

// readsItsData ends the wait for an API server that cannot read what it needs.
func readsItsData(server *sandbox.Process, ready func() error) func() error {
	return func() error {
		err := ready()
		if statusOf(err) != 0 && unreadable.MatchString(server.Log()) {
			return errFinal
		}
		return err
	}
}

func dial(address string) func() error {
	return func() error {
		conn, err := net.DialTimeout("tcp", address, time.Second)
		if err != nil {
			return err
		}
		return conn.Close()
	}
}

// probeCheck does what the kubelet does for a probe. It is nil for a command, gRPC or a masked value.
func (c *container) probeCheck(p *corev1.Probe) func() error {
	get := p.HTTPGet
	if p.TCPSocket != nil {
		get = &corev1.HTTPGetAction{Host: p.TCPSocket.Host, Port: p.TCPSocket.Port}
	}
	if get == nil || strings.Contains(get.String(), masked.Unknown) {
		return nil
	}
	port := get.Port.IntValue()
	for _, named := range c.pod.Spec.Containers[c.pod.Main()].Ports {
		if named.Name == get.Port.String() {
			port = int(named.ContainerPort)
		}
	}
	address := net.JoinHostPort(cmp.Or(strings.Replace(get.Host, "localhost", "127.0.0.1", 1), c.podIP()), strconv.Itoa(port))
	if p.TCPSocket != nil {
		return dial(address)
	}
	header := http.Header{}
	for _, h := range get.HTTPHeaders {
		header.Add(h.Name, h.Value)
	}
	kubelet := c.newClient(strings.ToLower(cmp.Or(string(get.Scheme), "http"))+"://"+address, nil, 10*time.Second)
	return func() error {
		_, err := kubelet.do(http.MethodGet, "/"+strings.TrimPrefix(get.Path, "/"), header, nil)
		return err
	}
}

// conclude gives a container that has started its outcome.
func (c *container) conclude() error {
	switch {
	case c.step.Outcome == Failed:
	case c.process.Ended():
		if err := c.explain(errExited); !errors.Is(err, errStopped) {
			return err
		}
	default:
		c.step.pass("%s", c.step.Message)
		c.checkPod()
	}
	return c.ctx.Err()
}
