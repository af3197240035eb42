package cli

import (
	"bytes"
	"os"

	"github.com/spf13/pflag"

	"coldplane/cmd/coldplane/internal/rescue/history"
	"coldplane/cmd/coldplane/internal/undelete/atrest"
)

// historyFlags are those that rescue and undelete share.
type historyFlags struct {
	side             int
	encryptionConfig string
	keys             *atrest.Keys // set by load
}

func (f *historyFlags) register(fs *pflag.FlagSet) {
	fs.IntVar(&f.side, "history", 0, "if the inputs are from different histories, the `number` of the one to take, as the error lists them")
	fs.StringVar(&f.encryptionConfig, "encryption-config", "", "the API server's EncryptionConfiguration, to decrypt aescbc, aesgcm and secretbox")
}

// load checks the flags and reads --encryption-config, which the sandbox puts out of reach.
func (f *historyFlags) load() error {
	if f.side < 0 {
		return usagef("omit the flag to see the histories, which are numbered from 1", "invalid --history %d", f.side)
	}
	if f.encryptionConfig == "" {
		return nil
	}
	const hint = "use the file that kube-apiserver's --encryption-provider-config names"
	text, err := os.ReadFile(f.encryptionConfig)
	if err != nil {
		return usagef(hint, "--encryption-config %s: %s", f.encryptionConfig, pathError(err))
	}
	if f.keys, err = atrest.Parse(text); err != nil {
		if bytes.Contains(text, make([]byte, 4)) { // no text, not even UTF-16
			return usagef(hint, "--encryption-config %s: not an EncryptionConfiguration", f.encryptionConfig)
		}
		return explainPaste(f.encryptionConfig, usagef(hint, "--encryption-config %s: %v", f.encryptionConfig, err))
	}
	if !f.keys.Complete() { // a no-break space may leave valid YAML that means something else
		return explainPaste(f.encryptionConfig, nil)
	}
	return nil
}

func (f *historyFlags) options() history.Options {
	return history.Options{Side: f.side, Decrypt: f.keys.Decrypt}
}
