package allowlist

import (
	"encoding/json"
	"path"
	"strconv"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	runtimev1 "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// Crictl returns the parser for a file of crictl's JSON, or nil for other files. The JSON holds environment
// variables and registry credentials, and the result has only the fields that a live collection keeps.
func Crictl(p string) func([]byte) (any, error) {
	parse := map[string]func([]byte) (any, error){
		"/crictl/ps.json": savedContainers, "/crictl/pods.json": savedSandboxes, "/crictl/info.json": savedRuntimeInfo,
		"/crictl/images.json":  func(b []byte) (any, error) { return reencode(b, &runtimev1.ListImagesResponse{}, func() {}) },
		"/crictl/version.json": func(b []byte) (any, error) { return reencode(b, &runtimev1.VersionResponse{}, func() {}) },
	}[p]
	for _, pattern := range []string{"/crictl/inspect/*.json", "/crictl/inspect-*.json"} {
		if ok, _ := path.Match(pattern, p); ok {
			parse = savedInspection
		}
	}
	return parse
}

var knownFields = protojson.UnmarshalOptions{DiscardUnknown: true}

// reencode parses b into m, calls edit, and returns m in crictl's form.
func reencode(b []byte, m proto.Message, edit func()) (any, error) {
	if err := knownFields.Unmarshal(b, m); err != nil {
		return nil, err
	}
	edit()
	b, err := protojson.MarshalOptions{EmitUnpopulated: true}.Marshal(m)
	return json.RawMessage(b), err
}

func savedContainers(b []byte) (any, error) {
	var ps runtimev1.ListContainersResponse
	return reencode(b, &ps, func() {
		for _, c := range ps.Containers {
			c.Labels, c.Annotations = Labels(c.Labels), Annotations(c.Annotations)
		}
	})
}

func savedSandboxes(b []byte) (any, error) {
	var pods runtimev1.ListPodSandboxResponse
	return reencode(b, &pods, func() {
		for _, p := range pods.Items {
			p.Labels, p.Annotations = Labels(p.Labels), Annotations(p.Annotations)
		}
	})
}

func savedRuntimeInfo(b []byte) (any, error) {
	var in struct{ Status, Config json.RawMessage }
	if err := json.Unmarshal(b, &in); err != nil {
		return nil, err
	}
	st := &runtimev1.StatusResponse{Status: &runtimev1.RuntimeStatus{}, Info: map[string]string{"config": string(in.Config)}}
	err := knownFields.Unmarshal(in.Status, st.Status)
	return RuntimeInfo(st), err
}

func savedInspection(b []byte) (any, error) {
	var in struct {
		Status map[string]json.RawMessage
		Info   json.RawMessage
	}
	if err := json.Unmarshal(b, &in); err != nil {
		return nil, err
	}
	// crictl prints as dates what the API has as nanoseconds.
	for _, field := range []string{"createdAt", "startedAt", "finishedAt"} {
		var t time.Time
		if json.Unmarshal(in.Status[field], &t) == nil {
			in.Status[field] = strconv.AppendInt(nil, max(t.Sub(time.Unix(0, 0)).Nanoseconds(), 0), 10)
		}
	}
	status, err := json.Marshal(in.Status)
	if err != nil {
		return nil, err
	}
	res := &runtimev1.ContainerStatusResponse{Status: &runtimev1.ContainerStatus{}, Info: map[string]string{"info": string(in.Info)}}
	err = knownFields.Unmarshal(status, res.Status)
	return Inspection(res, nil), err // saved output is concealed as a whole
}
