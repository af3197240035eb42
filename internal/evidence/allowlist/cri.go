package allowlist

import (
	"encoding/json"
	"maps"
	"strings"
	"time"

	runtimev1 "k8s.io/cri-api/pkg/apis/runtime/v1"

	"coldplane/bundle/redact"
)

func Annotations(a map[string]string) map[string]string {
	out := map[string]string{}
	for k, v := range a {
		if strings.HasPrefix(k, "io.kubernetes.container.") || strings.HasPrefix(k, "io.kubernetes.pod.") || strings.HasPrefix(k, "kubernetes.io/config.") {
			out[k] = redact.String(v)
		}
	}
	return out
}

// Labels returns those of a pod or a container, without the values whose keys call them secrets.
func Labels(labels map[string]string) map[string]string {
	out := maps.Clone(labels)
	for key, value := range out {
		out[key] = redact.Label(key, value)
	}
	return out
}

type runtimeCondition struct {
	Type    string `json:"type"`
	Status  bool   `json:"status"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

// RuntimeInfo is crictl info with its conditions and the control-group driver of
// each runtime; the rest of the runtime's configuration may hold registry
// credentials.
func RuntimeInfo(st *runtimev1.StatusResponse) any {
	type options struct {
		SystemdCgroup *bool `json:"SystemdCgroup,omitempty"`
	}
	type rt struct {
		RuntimeType string  `json:"runtimeType,omitempty"`
		Options     options `json:"options"`
	}
	type containerd struct {
		DefaultRuntimeName string        `json:"defaultRuntimeName,omitempty"`
		Runtimes           map[string]rt `json:"runtimes,omitempty"`
		Snapshotter        string        `json:"snapshotter,omitempty"`
	}
	var cfg struct {
		Containerd   containerd `json:"containerd"`
		SandboxImage string     `json:"sandboxImage,omitempty"` // only containerd 1 has it; the analysis reads config.toml
	}
	_ = json.Unmarshal([]byte(st.GetInfo()["config"]), &cfg) // other runtimes have none
	var conds []runtimeCondition
	for _, c := range st.GetStatus().GetConditions() {
		conds = append(conds, runtimeCondition{c.Type, c.Status, c.Reason, redact.String(c.Message)})
	}
	return map[string]any{"config": cfg, "status": map[string]any{"conditions": conds}}
}

type crictlMount struct {
	ContainerPath string `json:"containerPath"`
	HostPath      string `json:"hostPath"`
	ReadOnly      bool   `json:"readonly"`
}

// Inspection is crictl inspect with allow-listed fields.
func Inspection(r *runtimev1.ContainerStatusResponse, secrets *redact.Redactor) any {
	st := r.GetStatus()
	at := func(ns int64) string {
		if ns <= 0 {
			return "1970-01-01T00:00:00Z"
		}
		return time.Unix(0, ns).UTC().Format(time.RFC3339Nano)
	}
	var info struct {
		PID       int    `json:"pid"`
		SandboxID string `json:"sandboxID"`
		Config    struct {
			Command []string `json:"command"`
			Args    []string `json:"args"`
			Envs    []struct {
				Key string `json:"key"`
			} `json:"envs"`
		} `json:"config"`
		RuntimeSpec struct {
			Process struct {
				Args []string `json:"args"`
			} `json:"process"`
		} `json:"runtimeSpec"`
	}
	_ = json.Unmarshal([]byte(r.GetInfo()["info"]), &info)
	mounts := []crictlMount{}
	for _, m := range st.GetMounts() {
		mounts = append(mounts, crictlMount{m.ContainerPath, m.HostPath, m.Readonly})
	}
	var envs []map[string]string
	for _, e := range info.Config.Envs {
		envs = append(envs, map[string]string{"key": e.Key})
	}
	return map[string]any{
		"status": map[string]any{
			"id": st.GetId(), "metadata": map[string]any{"name": st.GetMetadata().GetName(), "attempt": st.GetMetadata().GetAttempt()},
			"state": st.GetState().String(), "createdAt": at(st.GetCreatedAt()), "startedAt": at(st.GetStartedAt()), "finishedAt": at(st.GetFinishedAt()),
			"exitCode": st.GetExitCode(), "image": map[string]any{"image": st.GetImage().GetImage(), "userSpecifiedImage": st.GetImage().GetUserSpecifiedImage()},
			"imageRef": st.GetImageRef(), "reason": st.GetReason(), "message": secrets.String(st.GetMessage()), "logPath": st.GetLogPath(),
			"labels": Labels(st.GetLabels()), "annotations": Annotations(st.GetAnnotations()), "mounts": mounts,
		},
		"info": map[string]any{
			"pid": info.PID, "sandboxID": info.SandboxID,
			"config":      map[string]any{"command": redact.Args(info.Config.Command), "args": redact.Args(info.Config.Args), "envs": envs},
			"runtimeSpec": map[string]any{"process": map[string]any{"args": redact.Args(info.RuntimeSpec.Process.Args)}},
		},
	}
}
