package survey

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"coldplane/lab/internal/bare"
	"coldplane/lab/internal/programs"
)

var (
	helpFlag    = regexp.MustCompile(`(?m)^ {2,6}(?:-\w, )?--([\w.-]+)`)
	helpGate    = regexp.MustCompile(`(\w+)=true\|false \(.*default=(true|false)\)`)
	helpPlugins = regexp.MustCompile(`Comma-delimited list of admission plugins: ([\w, ]+)\.`)
	unknownFlag = regexp.MustCompile(`unknown flag: |flag provided but not defined: `)
	refusedGate = regexp.MustCompile(`unrecognized feature gate: (\w+)|cannot set feature gate (\w+) to \w+, feature is locked to (\w+)`)
	number      = regexp.MustCompile(`\d+`)
)

// Kubernetes asks the programs in dir. Its API server runs on the etcd in etcdDir.
func Kubernetes(ctx context.Context, dir, etcdDir string, minor int) (Answers, error) {
	a := Answers{}
	for _, name := range append([]string{"kubelet"}, programs.Components...) {
		if err := a.askFlags(ctx, filepath.Join(dir, name), minor); err != nil {
			return nil, err
		}
	}
	for _, m := range helpGate.FindAllStringSubmatch(say(ctx, filepath.Join(dir, "kubeadm"), "init", "--help"), -1) {
		a[KubeadmGates] = append(a[KubeadmGates], m[1])
	}
	server := filepath.Join(dir, "kube-apiserver")
	help := say(ctx, server, "--help")
	if m := helpPlugins.FindStringSubmatch(help); m != nil {
		a[Plugins] = strings.Split(m[1], ", ")
	}
	if err := a.askGates(ctx, server, help, minor); err != nil {
		return nil, err
	}
	return a, a.askDiscovery(ctx, dir, etcdDir)
}

// Etcd asks the etcd in dir.
func Etcd(ctx context.Context, dir string, minor int) (Answers, error) {
	a := Answers{}
	return a, a.askFlags(ctx, filepath.Join(dir, "etcd"), minor)
}

// say returns what a program prints without a network, however it exits.
func say(ctx context.Context, program string, args ...string) string {
	out, _ := bare.Command(ctx, "", program, args...).CombinedOutput()
	return string(out)
}

// ValueFor returns a value with which a program accepts a flag.
func ValueFor(ctx context.Context, program, flag string) string {
	for _, value := range []string{"", "0", "off"} {
		if exec.CommandContext(ctx, program, "--"+flag+"="+value, "--help").Run() == nil {
			return value
		}
	}
	return "192.0.2.0/24"
}

// tabled returns the names after a prefix that a release table has for a minor version or one
// next to it. A program's help omits what is deprecated or stable, so it is asked for these by name.
func tabled(table, prefix string, minor int) (names []string, err error) {
	data, err := os.ReadFile(filepath.Join("analyze/releases/data", table))
	for line := range strings.Lines(string(data)) {
		if row, ok := strings.CutPrefix(line, prefix); ok && line[0] != '#' {
			name, rest, _ := strings.Cut(row, " ")
			minors := number.FindAllString(rest, -1)
			first, _ := strconv.Atoi(minors[0])
			last, _ := strconv.Atoi(minors[len(minors)-1])
			if first-1 <= minor && minor <= last+1 {
				names = append(names, name)
			}
		}
	}
	return names, err
}

func (a Answers) askFlags(ctx context.Context, program string, minor int) error {
	name := filepath.Base(program)
	var listed []string
	for _, m := range helpFlag.FindAllStringSubmatch(say(ctx, program, "--help"), -1) {
		listed = append(listed, strings.ReplaceAll(m[1], "_", "-"))
	}
	if listed == nil {
		return fmt.Errorf("%s --help lists no flags", program)
	}
	doubtful, err := tabled("flags.txt", name+" ", minor)
	if doubtful = Without(doubtful, listed); name == "etcd" { // whose help is a text apart from its flags
		doubtful = append(doubtful, listed...)
	} else {
		a[Flags(name)] = listed
	}
	for _, flag := range doubtful {
		topic := Flags(name)
		if unknownFlag.MatchString(say(ctx, program, "--"+flag+"=0", "--help")) {
			topic = UnknownFlags(name)
		}
		a[topic] = append(a[topic], flag)
	}
	return err
}

// askGates sets all gates at once, and leaves out those that the API server refuses until it
// gets as far as another flag, which is wrong.
func (a Answers) askGates(ctx context.Context, server, help string, minor int) (err error) {
	if a[Gates], err = tabled("gates.txt", "", minor); err != nil {
		return err
	}
	for _, m := range helpGate.FindAllStringSubmatch(help, -1) {
		topic := map[string]string{"true": GatesOn, "false": GatesOff}[m[2]]
		a[topic] = append(a[topic], m[1])
	}
	listed := slices.Concat(a[GatesOn], a[GatesOff])
	a[Gates] = append(Without(a[Gates], listed), listed...)
	for _, value := range []string{"=true", "=false"} {
		for open := Without(a[Gates], []string{"AllAlpha", "AllBeta"}); ; {
			refusals := refusedGate.FindAllStringSubmatch(say(ctx, server, "--feature-gates="+strings.Join(open, value+",")+value, "--service-cluster-ip-range=wrong"), -1)
			if refusals == nil {
				break
			}
			for _, m := range refusals {
				topic := map[string]string{"": UnknownGates, "true": LockedOn, "false": LockedOff}[m[3]]
				a[topic] = append(a[topic], m[1]+m[2])
				open = Without(open, a[topic])
			}
		}
		a[Gates] = Without(a[Gates], a[UnknownGates])
	}
	return ctx.Err()
}

const discover = `
etcd --data-dir etcd 2>etcd.log &
start_apiserver --runtime-config api/all=true --feature-gates AllAlpha=true,AllBeta=true
api /api/v1
for version in $(kubectl api-versions | grep /); do api /apis/$version; done`

func (a Answers) askDiscovery(ctx context.Context, path ...string) error {
	dir, err := os.MkdirTemp("", "survey")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	out, err := bare.Run(ctx, dir, discover, path...)
	for d := json.NewDecoder(strings.NewReader(out)); err == nil && d.More(); {
		var list struct {
			GroupVersion string
			Resources    []struct{ Name, Kind string }
		}
		err = d.Decode(&list)
		for _, r := range list.Resources {
			if !strings.Contains(r.Name, "/") {
				a[Served] = append(a[Served], list.GroupVersion+":"+r.Kind)
			}
		}
	}
	return err
}
