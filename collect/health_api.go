//go:build linux

package collect

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"coldplane/bundle"
)

// checkThroughAPI finds the components that pass their own health checks and do not do their work.
func (r *run) checkThroughAPI(ctx context.Context, h *healthChecks, server string, admin *tls.Config, containers []staticContainer) {
	// An absent object is a failure only if the node's files show that it must exist.
	check := func(name, path string, required bool, judge func([]byte) error) {
		h.start(name, func() error {
			body, err := readPage(ctx, httpClient(admin), server+path)
			switch {
			case err == nil:
				return judge(body)
			case hasStatus(err, http.StatusNotFound) && !required:
				return errUndecided
			}
			return err
		})
	}
	const leases = "/apis/coordination.k8s.io/v1/namespaces/"
	for _, leader := range []string{"kube-controller-manager", "kube-scheduler"} {
		if uses, certain := usesDefaultLease(leader, containers); uses {
			check(leader+" lease", leases+"kube-system/leases/"+leader, certain, r.leaseIsHeld)
			if certain {
				h.start(leader+" access", func() error { return r.canRead(ctx, kubeconfigOf(leader), server) })
			}
		}
	}
	check("aggregated APIs", "/apis/apiregistration.k8s.io/v1/apiservices?resourceVersion=0&labelSelector=!kube-aggregator.kubernetes.io/automanaged", false, allAvailable)
	if r.hasKubelet() {
		own := strings.ToLower(nodeName(r.root))
		node := cmp.Or(strings.ToLower(r.o.Node), own)
		registers := node == own && r.root.has(kubeDir+"/kubelet.conf")
		check("node lease", leases+"kube-node-lease/leases/"+node, registers, r.leaseIsHeld)
		check("kubelet API", "/api/v1/nodes/"+node+"/proxy/healthz", registers, func([]byte) error { return nil })
	}
}

// canRead tries a component's kubeconfig, because a standby that could not take over passes all other checks.
// If its server is on another machine, the node's own is asked instead.
func (r *run) canRead(ctx context.Context, kubeconfig, server string) error {
	cfg := r.localClient(kubeconfig)
	if cfg == nil {
		return errUndecided
	}
	if m := serverKV.FindSubmatch(withoutCredentials(r.root.small(kubeconfig))); m != nil {
		if u, err := url.Parse(string(m[1])); err == nil && (ownAddress(u.Host) || strings.EqualFold(u.Hostname(), hostName(r.root))) {
			server = "https://" + u.Host
		}
	}
	_, err := readPage(ctx, httpClient(cfg), server+"/api/v1/nodes?resourceVersion=0&fieldSelector=metadata.name=none")
	return err
}

// localClient has the credentials of the first usable kubeconfig, for the node's own API server. It is nil without one.
func (r *run) localClient(kubeconfigs ...string) *tls.Config {
	cfg := r.kubeconfigTLS(kubeconfigs...)
	if cfg != nil {
		cfg.ServerName = "kubernetes" // the certificate does not name the loopback address
	}
	return cfg
}

// kubeconfigOf returns the file that kubeadm writes for the controller manager or the scheduler.
func kubeconfigOf(component string) string {
	return kubeDir + "/" + strings.TrimPrefix(component, "kube-") + ".conf"
}

// usesDefaultLease reports whether a component elects its leader with the Lease of its name.
// That is certain if its manifest has no configuration file and no other kubeconfig than kubeadm's.
func usesDefaultLease(component string, containers []staticContainer) (uses, certain bool) {
	i := slices.IndexFunc(containers, func(c staticContainer) bool { return c.Name == component })
	if i < 0 {
		return true, false
	}
	differs := func(flag, usual string) bool {
		return slices.ContainsFunc(containers[i].values([]string{flag}), func(value string) bool { return value != usual })
	}
	if slices.Contains(containers[i].values([]string{"leader-elect"}), "false") ||
		differs("leader-elect-resource-name", component) || differs("leader-elect-resource-namespace", "kube-system") {
		return false, true
	}
	return true, len(containers[i].values([]string{"config"})) == 0 && !differs("kubeconfig", kubeconfigOf(component))
}

func (r *run) leaseIsHeld(body []byte) error {
	var lease struct {
		Spec struct {
			RenewTime            time.Time
			LeaseDurationSeconds int
		}
	}
	if err := json.Unmarshal(body, &lease); err != nil {
		return err
	}
	const usual = 15 // seconds. A leader that steps down leaves a duration of one.
	if age := r.o.Now().Sub(lease.Spec.RenewTime); age > time.Duration(max(lease.Spec.LeaseDurationSeconds, usual))*time.Second {
		return staleLeaseError(age)
	}
	return nil
}

type staleLeaseError time.Duration

func (e staleLeaseError) Age() time.Duration { return time.Duration(e) }

func (e staleLeaseError) Error() string { return "not renewed for " + bundle.FormatDuration(e.Age()) }

func allAvailable(body []byte) error {
	var services struct {
		Items []struct {
			Metadata struct{ Name string }
			Status   struct {
				Conditions []struct{ Type, Status string }
			}
		}
	}
	if err := json.Unmarshal(body, &services); err != nil {
		return err
	}
	for _, s := range services.Items {
		for _, c := range s.Status.Conditions {
			if c.Type == "Available" && c.Status == "False" {
				return fmt.Errorf("%s is not available", s.Metadata.Name)
			}
		}
	}
	return nil
}
