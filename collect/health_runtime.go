//go:build linux

package collect

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	runtimev1 "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// checkRuntime also finds a component that is started again so quickly that its health page is rarely seen to fail.
func (r *run) checkRuntime(ctx context.Context, h *healthChecks) {
	h.start("container runtime", func() (first error) {
		for _, socket := range r.paths.sockets {
			containers, err := systemContainers(ctx, r.root.path+socket)
			if err != nil {
				first = cmp.Or(first, err)
				continue
			}
			for _, name := range controlPlane {
				h.record(name+" restarts", restartLoop(name, containers, r.o.Now()))
			}
			return nil
		}
		return first
	})
}

func systemContainers(ctx context.Context, socket string) ([]*runtimev1.Container, error) {
	conn, err := grpc.NewClient("unix://"+path.Clean(socket), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	filter := &runtimev1.ContainerFilter{LabelSelector: map[string]string{"io.kubernetes.pod.namespace": "kube-system"}}
	list, err := runtimev1.NewRuntimeServiceClient(conn).ListContainers(ctx, &runtimev1.ListContainersRequest{Filter: filter})
	return list.GetContainers(), err
}

// restartLoop fails if the kubelet has just restarted a component, whose run before was short too.
func restartLoop(name string, containers []*runtimev1.Container, now time.Time) error {
	const short = time.Minute
	runs := slices.DeleteFunc(slices.Clone(containers), func(c *runtimev1.Container) bool { return c.GetMetadata().GetName() != name })
	if len(runs) == 0 {
		return errUndecided
	}
	slices.SortFunc(runs, func(a, b *runtimev1.Container) int { return cmp.Compare(b.CreatedAt, a.CreatedAt) })
	if len(runs) == 1 || runs[0].PodSandboxId != runs[1].PodSandboxId {
		return nil
	}
	started, before := time.Unix(0, runs[0].CreatedAt), time.Unix(0, runs[1].CreatedAt)
	if cycle := started.Sub(before); cycle < short && now.Sub(started) < min(2*cycle, short) {
		return fmt.Errorf("restarted %d times", runs[0].Metadata.Attempt)
	}
	return nil
}
