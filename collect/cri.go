//go:build linux

package collect

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/url"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	runtimev1 "k8s.io/cri-api/pkg/apis/runtime/v1"

	"coldplane/internal/evidence/allowlist"
)

// cri asks the runtime over its socket and writes the answers in crictl's shapes,
// with the fields that are known to be harmless.
func (r *run) cri(ctx context.Context, s *sink) error {
	var last error
	for _, sock := range r.paths.sockets {
		fi, err := r.root.stat(sock)
		if err != nil || fi.Mode()&fs.ModeSocket == 0 {
			continue
		}
		conn, err := grpc.NewClient("unix://"+sock, grpc.WithTransportCredentials(insecure.NewCredentials()),
			grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(32<<20)))
		if err != nil {
			last = err
			continue
		}
		err = r.criFrom(ctx, s, runtimev1.NewRuntimeServiceClient(conn), runtimev1.NewImageServiceClient(conn))
		conn.Close()
		if err == nil {
			return nil
		}
		last = fmt.Errorf("%s: %w", sock, err)
	}
	if last == nil {
		return errNothing
	}
	return last
}

func call[T any](ctx context.Context, f func(context.Context) (T, error)) (T, error) {
	c, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return f(c)
}

func (r *run) criFrom(ctx context.Context, s *sink, rs runtimev1.RuntimeServiceClient, is runtimev1.ImageServiceClient) error {
	v, err := call(ctx, func(c context.Context) (*runtimev1.VersionResponse, error) {
		return rs.Version(c, &runtimev1.VersionRequest{})
	})
	if err != nil {
		return err
	}
	s.protoJSON("crictl/version.json", v)
	if st, err := call(ctx, func(c context.Context) (*runtimev1.StatusResponse, error) {
		return rs.Status(c, &runtimev1.StatusRequest{Verbose: true})
	}); err != nil {
		s.fail("status", err)
	} else {
		s.json("crictl/info.json", allowlist.RuntimeInfo(st))
	}
	ps, err := call(ctx, func(c context.Context) (*runtimev1.ListContainersResponse, error) {
		return rs.ListContainers(c, &runtimev1.ListContainersRequest{})
	})
	if err != nil {
		s.fail("containers", err)
	} else {
		for _, c := range ps.GetContainers() {
			c.Labels, c.Annotations = allowlist.Labels(c.Labels), allowlist.Annotations(c.Annotations)
		}
		s.protoJSON("crictl/ps.json", ps)
	}
	if pods, err := call(ctx, func(c context.Context) (*runtimev1.ListPodSandboxResponse, error) {
		return rs.ListPodSandbox(c, &runtimev1.ListPodSandboxRequest{})
	}); err != nil {
		s.fail("sandboxes", err)
	} else {
		for _, p := range pods.GetItems() {
			p.Labels, p.Annotations = allowlist.Labels(p.Labels), allowlist.Annotations(p.Annotations)
		}
		s.protoJSON("crictl/pods.json", pods)
	}
	if imgs, err := call(ctx, func(c context.Context) (*runtimev1.ListImagesResponse, error) {
		return is.ListImages(c, &runtimev1.ListImagesRequest{})
	}); err != nil {
		s.fail("images", err)
	} else {
		s.protoJSON("crictl/images.json", imgs)
	}
	n := 0
	for _, c := range ps.GetContainers() {
		if c.Labels["io.kubernetes.pod.namespace"] != "kube-system" {
			continue
		}
		if n++; n > 200 || ctx.Err() != nil {
			s.cap("containers")
			break
		}
		st, err := call(ctx, func(x context.Context) (*runtimev1.ContainerStatusResponse, error) {
			return rs.ContainerStatus(x, &runtimev1.ContainerStatusRequest{ContainerId: c.Id, Verbose: true})
		})
		if err != nil {
			s.fail("container "+c.Id, err)
			continue
		}
		s.json("crictl/inspect/"+url.PathEscape(c.Id)+".json", allowlist.Inspection(st, &r.scan.Files))
	}
	return ctx.Err()
}

func (s *sink) protoJSON(p string, m proto.Message) {
	b, err := protojson.MarshalOptions{EmitUnpopulated: true}.Marshal(m)
	if err != nil {
		s.fail(p, err)
		return
	}
	// protojson varies its spaces on purpose; a fixed form is wanted.
	var v any
	if err := json.Unmarshal(b, &v); err != nil {
		s.fail(p, err)
		return
	}
	s.json(p, v)
}
