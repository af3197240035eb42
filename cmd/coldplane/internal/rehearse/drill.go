//go:build linux

package rehearse

import (
	"cmp"
	"errors"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/objects"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/rehearse/programs"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
)

// A drill is the restore of one database.
type drill struct {
	*rehearsal
	db      *etcddb.DB
	objects *objects.Set
	backup  *Backup
	api     client
	server  *sandbox.Process
	locked  locked
}

func backupName(db *etcddb.DB) string {
	if in := db.File.Input; in.Database() == nil {
		return path.Join(in.Path, db.File.Path)
	}
	return db.File.Input.Path
}

// drill takes the keys from the option, or else from the first of the nodes that has some.
func (r *rehearsal) drill(db *etcddb.DB, nodes []*node) error {
	d := &drill{rehearsal: r, db: db, backup: &Backup{Path: backupName(db), Types: []Count{}}}
	r.result.Backups = append(r.result.Backups, d.backup)
	server, err := d.inspect()
	if err != nil {
		return err
	}
	etcd, err := r.shelf.Get(r.ctx, staticpod.Etcd, etcdVersionOf(db))
	if err != nil {
		return err
	}
	keys := r.Encryption
	for _, n := range nodes {
		if keys == nil {
			keys = n.encryptionConfig(n.manifests.Component(staticpod.APIServer))
		}
	}
	r.omit("In the drill: the cluster's certificates and flags, other members, controllers and kubelets.")
	r.Progress("restoring " + d.backup.Path)
	began, step := time.Now(), r.step(d.backup.Path, "restore")
	if _, err := r.restore(db, etcd, func(p *sandbox.Process) { d.refused(step, p) }); err != nil {
		return err
	}
	step.pass("etcd %s starts on the restored data after %.1f s.", etcd.Version, time.Since(began).Seconds())
	if err := d.serve(server, adaptEncryption(keys), began); err != nil {
		return err
	}
	if err := d.count(server.Release.Minor); err != nil {
		return err
	}
	return d.write()
}

// inspect reads the backup with coldplane's own reader, and returns the API server for it.
func (d *drill) inspect() (server programs.Program, err error) {
	step := d.step(d.backup.Path, "backup")
	if d.db.Store == nil {
		if step.doubt("It cannot be read: %v.", d.db.Err); bundle.ReasonOf(d.db.Err) == bundle.Damaged {
			step.Doubts = nil
			step.fail(bundle.Ref{}, "It is damaged: %v. Try coldplane rescue.", d.db.Err)
		}
		return server, errStopped
	}
	d.objects = objects.New(d.db)
	switch v := d.db.Verdict(); {
	case len(v.Damage) > 0, len(v.Problems()) > 0 && !d.db.Scrubbed(): // both readers may miss the same objects
		step.fail(bundle.Ref{}, "It is damaged: %s. Run coldplane verify on it.", strings.TrimSuffix(slices.Concat(v.Damage, v.Problems())[0].String(), "."))
		return server, errStopped
	case d.objects.Count("namespaces") == 0:
		step.fail(bundle.Ref{}, "It holds no Kubernetes cluster: there is no namespace.")
		return server, errStopped
	case d.db.Scrubbed():
		step.doubt("The database is scrubbed, so it is no backup. Drill the original snapshot.")
	}
	step.pass("Its age is unknown.")
	if last, ok := d.objects.LastWrite(); ok {
		age := max(0, d.Analysis.Now.Sub(last.Time))
		d.backup.LastWrite, d.backup.AgeSeconds = last.Time.UTC(), int64(age.Seconds())
		step.pass("Its last write is %s old (%s).", msg.Duration(age), bundle.FormatTime(last.Time))
	}
	if d.db.Store.Auth.Enabled {
		d.omit("etcd's own authentication, which is turned off in the copy.")
	}
	if err := d.checkAcceptedTypes(); err != nil {
		return server, err
	}
	return d.shelf.Get(d.ctx, staticpod.APIServer, serverVersionOf(d.objects))
}

// fail blames the backup, unless the scrub or a limit of the sandbox may have done it.
func (d *drill) fail(step *Step, format string, args ...any) {
	for _, p := range d.running {
		if limit := limitReached(p); limit != "" {
			step.doubt("%s", limit)
			return
		}
	}
	if d.db.Scrubbed() {
		step.doubt(format+" The scrub may have caused that.", args...)
	} else {
		step.fail(bundle.Ref{}, format, args...)
	}
}

func (d *drill) refused(step *Step, p *sandbox.Process) {
	step.Error = lastWords(p)
	d.fail(step, "%s refuses the data.", p.Name)
}

// serve starts an API server with flags of our own. It neither caches nor compacts, so that it lists from the snapshot's own revision.
func (d *drill) serve(server programs.Program, keys encryption, began time.Time) (err error) {
	d.Progress("starting kube-apiserver")
	step, unserved := d.step(d.backup.Path, staticpod.APIServer), append(d.aggregated(d.objects), d.hollow(d.objects)...)
	if alarms := d.db.Store.Alarms; len(alarms) > 0 {
		d.fail(step, "The backup holds etcd's %s alarm, so the restored cluster takes no writes. Use another backup, or run coldplane verify on this one to see what to do.", alarms[0].Type)
		return errStopped
	}
	keys.unknown = keys.text == nil
	if d.locked, err = d.removeLocked(d.objects, keys); err != nil {
		return err
	}
	in, err := d.newRoot()
	if err != nil {
		return err
	}
	certificate, key := d.pki.StandIn()
	if err := cmp.Or(d.remove(unserved), in.write("/tls.crt", certificate), in.write("/tls.key", key), in.write("/encryption.yaml", keys.text)); err != nil {
		return err
	}
	args := append(d.clusterFlags(), "--etcd-servers="+plainEtcdURL, "--etcd-compaction-interval=0", "--watch-cache=false", "--endpoint-reconciler-type=none", "--request-timeout=10m",
		"--tls-cert-file=/tls.crt", "--tls-private-key-file=/tls.key", "--client-ca-file=/tls.crt", "--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook",
		"--service-account-issuer=https://rehearsal.invalid", "--service-account-key-file=/tls.key", "--service-account-signing-key-file=/tls.key")
	if keys.text != nil {
		args = append(args, "--encryption-provider-config=/encryption.yaml")
	}
	if d.server, err = d.start(sandbox.Command{Program: server.Path, Args: append(args, d.Features...), Root: string(in)}); err != nil {
		return err
	}
	d.api = d.newClient("https://127.0.0.1:6443", d.pki.Administrator(certificate), 0)
	switch err := d.await(d.server, d.Timeout, readsItsData(d.server, d.api.check("/readyz"))); {
	case errors.Is(err, errFinal):
		step.Error = withoutObject(unreadable.FindString(d.server.Log()))
		d.fail(step, "kube-apiserver cannot decrypt or decode stored objects. "+keysAdvice)
	case errors.Is(err, errExited):
		if step.Error = lastWords(d.server); strings.Contains(step.Error, "encryption provider") || strings.Contains(step.Error, "error while parsing file") {
			d.fail(step, "kube-apiserver refuses the encryption configuration.")
		} else if d.Features != nil && refusedFeature.MatchString(step.Error) {
			return &InputError{Problem: "kube-apiserver " + server.Version + " refuses " + strings.Join(d.Features, " ") + ": " + step.Error, Hint: "copy the values from the API server's manifest"}
		} else {
			step.doubt("%s", cmp.Or(limitReached(d.server), "kube-apiserver exits, perhaps because the drill does not use the cluster's flags."))
		}
	case err != nil:
		return err
	default:
		d.backup.RestoreSeconds = time.Since(began).Round(100 * time.Millisecond).Seconds()
		step.pass("kube-apiserver %s is ready %.1f s after the restore began.", server.Version, d.backup.RestoreSeconds)
		return nil
	}
	return errStopped
}

var refusedFeature = lazyregexp.New(`(?i)feature.gate|runtime-config|not been registered|invalid (?:key|value)|missing bool value`)

// clusterFlags are the flags that must fit the data.
func (d *drill) clusterFlags() []string {
	services, own := netip.MustParsePrefix("10.96.0.0/12"), "192.0.2.1"
	if s, err := d.objects.Service("default", "kubernetes"); err == nil {
		if first, err := netip.ParseAddr(s.Value.Spec.ClusterIP); err == nil { // the widest range that begins there
			for bits := first.BitLen() - 3; bits >= first.BitLen()-20 && netip.PrefixFrom(first, bits).Masked().Addr().Next() == first; bits-- {
				services = netip.PrefixFrom(first, bits).Masked()
			}
		}
	}
	if services.Addr().Is6() {
		own = "2001:db8::1"
	}
	return []string{"--etcd-prefix=" + d.objects.Prefix(), "--service-cluster-ip-range=" + services.String(), "--advertise-address=" + own}
}

// write creates an object of the one kind that no stored policy or quota can refuse.
func (d *drill) write() error {
	step := d.step(d.backup.Path, "write")
	if d.objects.Count("validatingwebhookconfigurations")+d.objects.Count("mutatingwebhookconfigurations") > 0 {
		d.omit("The cluster's admission webhooks.")
	}
	err := d.api.create("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", map[string]any{"metadata": map[string]string{"generateName": "coldplane-rehearsal-"}})
	if statusOf(err) != 0 {
		d.fail(step, "A write fails: %v.", err)
		return errStopped
	} else if err == nil {
		step.pass("A write succeeds.")
	}
	return err
}
