package distro

import (
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// UnitDirs are where systemd units are installed, the one that wins last.
var UnitDirs = []string{"/lib/systemd/system", "/usr/lib/systemd/system", "/usr/local/lib/systemd/system", "/etc/systemd/system"}

var shortFlags = map[string]string{"d": "data-dir", "c": "config"}

// variables maps environment variables, without the program's prefix, to flags.
var variables = map[string]string{"DATA_DIR": "data-dir", "CONFIG_FILE": "config", "DATASTORE_ENDPOINT": "datastore-endpoint", "NODE_NAME": "node-name", "URL": "server"}

// service returns the units, drop-ins and environment files of a distribution that exist,
// and the flags that they set.
func (d *Distribution) service(fs FS) (files []string, flags map[string]string) {
	env, flags := slices.Clone(d.EnvFiles), map[string]string{}
	for _, unit := range slices.Backward(d.Units) { // the server's unit wins
		for _, suffix := range []string{".service", ".service.d/*.conf"} {
			for _, dir := range UnitDirs {
				files = append(files, fs.Glob(dir+"/"+unit+suffix)...)
			}
		}
		env = append(env, "/etc/default/"+unit, "/etc/sysconfig/"+unit, "/etc/systemd/system/"+unit+".service.env")
	}
	var commands []string
	read := func(file string) {
		for line := range strings.Lines(strings.NewReplacer("\\\r\n", " ", "\\\n", " ").Replace(string(fs.Read(file)))) {
			switch key, value, _ := strings.Cut(strings.TrimSpace(line), "="); key {
			case "ExecStart":
				commands = append(commands, value)
			case "EnvironmentFile":
				unit := strings.TrimSuffix(path.Base(file), ".service")
				env = append(env, absolute(strings.ReplaceAll(strings.TrimPrefix(value, "-"), "%N", unit), ""))
			case "Environment":
				for _, w := range words(value) {
					d.variable(w, flags)
				}
			default:
				d.variable(strings.Join(words(strings.TrimPrefix(line, "export ")), " "), flags)
			}
		}
	}
	for _, f := range files {
		read(f)
	}
	for _, f := range env {
		if f != "" && !slices.Contains(files, f) && len(fs.Glob(f)) > 0 {
			files = append(files, f)
			read(f)
		}
	}
	for _, c := range commands {
		readFlags(words(c), flags)
	}
	return files, flags
}

func (d *Distribution) variable(assignment string, flags map[string]string) {
	name, value, _ := strings.Cut(assignment, "=")
	if short, ok := strings.CutPrefix(name, strings.ToUpper(d.Name)+"_"); ok && variables[short] != "" {
		flags[variables[short]] = value
	}
}

func words(s string) []string {
	return strings.Fields(strings.NewReplacer(`"`, "", `'`, "").Replace(s))
}

func readFlags(args []string, flags map[string]string) {
	for i, arg := range args {
		if !strings.HasPrefix(arg, "-") {
			continue
		}
		name, value, ok := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		if !ok {
			value = "true"
			if i+1 < len(args) && !strings.HasPrefix(args[i+1], "-") {
				value = args[i+1]
			}
		}
		if long, ok := shortFlags[name]; ok {
			name = long
		}
		flags[name] = value
	}
}

// readConfig takes the single-valued settings of a configuration file. A file with a syntax
// error is parsed line by line, so that the error does not hide the data directory.
func readConfig(b []byte, flags map[string]string) {
	var whole map[string]yaml.Node
	if yaml.Unmarshal(b, &whole) != nil {
		whole = map[string]yaml.Node{}
		for line := range strings.Lines(string(b)) {
			_ = yaml.Unmarshal([]byte(line), &whole) // the broken line sets nothing
		}
	}
	for key, n := range whole {
		if n.Kind == yaml.ScalarNode {
			flags[key] = n.Value
		}
	}
}
