package probe

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"sigs.k8s.io/yaml"
)

// A Check is one question to a node.
type Check string

// The checks.
const (
	API             Check = "api"      // this node's API server is ready
	Endpoint        Check = "endpoint" // so is the one behind the virtual IP
	Writes          Check = "writes"
	Etcd            Check = "etcd"
	Controllers     Check = "controllers" // the Lease is renewed
	Scheduling      Check = "scheduling"
	ControllerAlive Check = "kube-controller-manager"
	SchedulerAlive  Check = "kube-scheduler"
	Kubelet         Check = "kubelet"
	KubeletReached  Check = "kubelet through the API"
	Heartbeat       Check = "heartbeat"
	MirrorPods      Check = "mirror pods"
	Runtime         Check = "runtime"
	Extensions      Check = "extensions"
)

// A Node says where the checks connect to. Its files are read once, so a fault cannot break the probes' own credentials.
type Node struct {
	Name, Address     string
	Kubeconfig        string
	EtcdCert, EtcdKey string
}

func (n Node) checks(ctx context.Context) (map[Check]func(context.Context) error, error) {
	endpoint, admin, err := ReadKubeconfig(n.Kubeconfig)
	if err != nil {
		return nil, err
	}
	etcdClient, err := tls.LoadX509KeyPair(n.EtcdCert, n.EtcdKey)
	if err != nil {
		return nil, err
	}
	api, anonymous, local := newClient(admin), newClient(), "https://"+net.JoinHostPort(n.Address, "6443")
	const leases = "/apis/coordination.k8s.io/v1/namespaces/"
	mirrors := local + "/api/v1/namespaces/kube-system/pods?resourceVersion=0&labelSelector=tier=control-plane&fieldSelector=spec.nodeName=" + n.Name
	var first struct{ Items []struct{} }
	if err := api.call(ctx, mirrors, "", &first); err != nil {
		return nil, err
	}
	return map[Check]func(context.Context) error{
		API:             api.answers(local + "/readyz"),
		Endpoint:        api.answers(endpoint + "/readyz"),
		Etcd:            newClient(etcdClient).answers("https://127.0.0.1:2379/health"),
		ControllerAlive: anonymous.answers("https://127.0.0.1:10257/healthz"),
		SchedulerAlive:  anonymous.answers("https://127.0.0.1:10259/healthz"),
		Kubelet:         anonymous.answers("http://127.0.0.1:10248/healthz"),
		KubeletReached:  api.answers(local + "/api/v1/nodes/" + n.Name + "/proxy/healthz"),
		Controllers:     api.renewed(local+leases+"kube-system/leases/kube-controller-manager", 12*time.Second),
		Scheduling:      api.renewed(local+leases+"kube-system/leases/kube-scheduler", 12*time.Second),
		Heartbeat:       api.renewed(local+leases+"kube-node-lease/leases/"+n.Name, 25*time.Second),
		MirrorPods:      api.lists(mirrors, len(first.Items)),
		Extensions:      api.allAvailable(local + "/apis/apiregistration.k8s.io/v1/apiservices?resourceVersion=0&labelSelector=!kube-aggregator.kubernetes.io/automanaged"),
		Runtime:         runtimeAnswers("/run/containerd/containerd.sock"),
		Writes: func(ctx context.Context) error {
			return api.call(ctx, local+"/api/v1/namespaces/default/configmaps?dryRun=All", `{"metadata": {"name": "probe"}}`, nil)
		},
	}, nil
}

// ReadKubeconfig returns the server by its address, because a fault may take its name away.
func ReadKubeconfig(file string) (server string, cert tls.Certificate, err error) {
	var config struct {
		Clusters []struct{ Cluster struct{ Server string } }
		Users    []struct{ User map[string]string }
	}
	data, err := os.ReadFile(file)
	if err == nil {
		err = yaml.Unmarshal(data, &config)
	}
	if err != nil || len(config.Clusters) == 0 || len(config.Users) == 0 {
		return "", cert, errors.Join(fmt.Errorf("%s has no cluster or no user", file), err)
	}
	certPEM, certErr := base64.StdEncoding.DecodeString(config.Users[0].User["client-certificate-data"])
	keyPEM, keyErr := base64.StdEncoding.DecodeString(config.Users[0].User["client-key-data"])
	cert, pairErr := tls.X509KeyPair(certPEM, keyPEM)
	address, err := net.ResolveTCPAddr("tcp", strings.TrimPrefix(config.Clusters[0].Cluster.Server, "https://"))
	return "https://" + address.String(), cert, errors.Join(certErr, keyErr, pairErr, err)
}

type client struct{ *http.Client }

func newClient(identity ...tls.Certificate) client {
	return client{&http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16,
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true, Certificates: identity}}}} // it asks only whether they answer
}

// call gets a URL, or posts a body to it, and decodes the answer unless into is nil.
func (c client) call(ctx context.Context, url, body string, into any) error {
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := c.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return err
	case response.StatusCode >= http.StatusMultipleChoices:
		return errors.New(response.Status)
	case into != nil:
		return json.Unmarshal(data, into)
	}
	return nil
}

func (c client) answers(url string) func(context.Context) error {
	return func(ctx context.Context) error { return c.call(ctx, url, "", nil) }
}

// A staleLease has failed since its last renewal.
type staleLease struct{ renewed time.Time }

func (s staleLease) Error() string { return "not renewed since " + s.renewed.Format(time.TimeOnly) }

func (c client) renewed(url string, within time.Duration) func(context.Context) error {
	return func(ctx context.Context) error {
		var lease struct{ Spec struct{ RenewTime time.Time } }
		if err := c.call(ctx, url, "", &lease); err != nil || time.Since(lease.Spec.RenewTime) <= within {
			return err
		}
		return staleLease{lease.Spec.RenewTime}
	}
}

func (c client) lists(url string, least int) func(context.Context) error {
	return func(ctx context.Context) error {
		var list struct{ Items []struct{} }
		if err := c.call(ctx, url, "", &list); err != nil || len(list.Items) >= least {
			return err
		}
		return fmt.Errorf("%d of %d exist", len(list.Items), least)
	}
}

func (c client) allAvailable(url string) func(context.Context) error {
	return func(ctx context.Context) error {
		var list struct {
			Items []struct {
				Status struct {
					Conditions []struct{ Status, Message string }
				}
			}
		}
		err := c.call(ctx, url, "", &list)
		for _, service := range list.Items {
			for _, condition := range service.Status.Conditions {
				if condition.Status == "False" {
					return errors.New(condition.Message)
				}
			}
		}
		return err
	}
}

// runtimeAnswers calls the CRI's Version, whose request is empty.
func runtimeAnswers(socket string) func(context.Context) error {
	var h2c http.Protocols
	h2c.SetUnencryptedHTTP2(true)
	c := &http.Client{Transport: &http.Transport{Protocols: &h2c, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", socket)
	}}}
	return func(ctx context.Context) error {
		const frameHeader = 5
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://localhost/runtime.v1.RuntimeService/Version", bytes.NewReader(make([]byte, frameHeader)))
		if err != nil {
			return err
		}
		request.Header.Set("Content-Type", "application/grpc")
		response, err := c.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if _, err := io.Copy(io.Discard, response.Body); err != nil || response.Trailer.Get("Grpc-Status") == "0" {
			return err
		}
		return errors.New(response.Header.Get("Grpc-Message") + response.Trailer.Get("Grpc-Message"))
	}
}
