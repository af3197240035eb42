package cluster

import "context"

// This file has the parts of the trait Customized that are not in files/kubeadm.yaml or files/customized.

// encryptionConfig makes a new key, which all control plane nodes get.
const encryptionConfig = `
cat >$shared/encryption.yaml <<END
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - aescbc:
          keys:
            - name: site-key
              secret: $(head -c 32 /dev/urandom | base64)
      - identity: {}
END`

// addManualFlags gives each manifest a flag that neither kubeadm-config nor a patch has.
const addManualFlags = `
by_hand() { [ ! -e $manifests/$1.yaml ] || add_flag "$@"; }
by_hand kube-apiserver --event-ttl=2h
by_hand kube-controller-manager --concurrent-deployment-syncs=7
by_hand kube-scheduler --http2-max-streams-per-connection=500
by_hand etcd --max-request-bytes=2097152`

// Customized reports whether the cluster has that trait.
func (s settings) Customized() bool { return s.Has(Customized) }

// patchFlags are for kubeadm join.
func (s settings) patchFlags() string {
	if !s.Customized() {
		return ""
	}
	return "--patches /etc/kubernetes/patches"
}

func (c *Cluster) writeEncryptionKey(ctx context.Context) error {
	if !c.settings.Customized() {
		return nil
	}
	if err := run(ctx, c.Nodes[0], encryptionConfig); err != nil {
		return err
	}
	return c.runOnAll(ctx, "install -D -m 600 $shared/encryption.yaml /etc/kubernetes/encryption/config.yaml")
}
