//go:build linux

package collect

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"
	"time"

	"coldplane/bundle/redact"
	"coldplane/internal/evidence/helm"
	"coldplane/internal/evidence/helm/helmtest"
	"coldplane/internal/evidence/kine/kinetest"
)

func releaseManifest(secret string) string {
	return fmt.Sprintf("# %s\napiVersion: batch/v1beta1\nkind: CronJob\nmetadata:\n  labels:\n    name: %[1]s\n  name: report\nspec:\n  name: %[1]s\n", secret)
}

// checkReleases expects an entry with one revision of web/shop, made of releaseManifest.
func checkReleases(t *testing.T, name, entry string, revision int) {
	t.Helper()
	want := []helm.Release{{Namespace: "web", Name: "shop", Revision: revision, Latest: revision, APIs: []helm.API{{APIVersion: "batch/v1beta1", Kind: "CronJob", Names: []string{"report"}}}}}
	var got []helm.Inventory
	if err := json.Unmarshal([]byte(entry), &got); err != nil || len(got) != 1 || !got[0].Current || got[0].Revision == 0 || got[0].Problem != "" || !reflect.DeepEqual(got[0].Releases, want) {
		t.Errorf("%s: %v\n%s", name, err, entry)
	}
}

func TestHelmReleases(t *testing.T) {
	later := func() time.Time { return time.Now().Add(time.Hour) }
	modes := map[string]func(*Options){
		"in use":    func(*Options) {},
		"stopped":   func(o *Options) { o.Now = later },
		"structure": func(o *Options) { o.Level = redact.LevelStructure },
		"summary":   func(o *Options) { o.Now, o.Etcd = later, EtcdSummary },
	}
	for path, entry := range map[string]string{boltPath: helm.EtcdPath, kinetest.Path: helm.KinePath} {
		n := newTree(t)
		release := helmtest.JSON(releaseManifest(n.secret("a manifest")), n.secret("values and notes"))
		n.canaries[helmtest.Payload(release)[20:60]] = "the encoded release"
		datastores[path](n, helmtest.Object("Secret", "web", "shop", 1, "superseded", helmtest.JSON("", ""))+
			helmtest.Object("Secret", "web", "shop", 2, "pending-upgrade", helmtest.JSON("", ""))+
			helmtest.Object("Secret", "web", "shop", 2, "deployed", release)+
			helmtest.Object("Secret", "web", "gone", 1, "deployed", release)+"delete /registry/secrets/web/sh.helm.release.v1.gone.v1\n")
		for mode, edit := range modes {
			got, _ := n.collected(edit)
			checkReleases(t, path+", "+mode, got[entry[1:]], 2)
		}
	}
}
