package redact

import (
	"strings"

	"go.yaml.in/yaml/v3"
)

// OtherConfig masks an AdmissionConfiguration, a scheduler's configuration, an audit policy or
// another file that a flag names. What it is stays, and the fields in otherFields.
func OtherConfig(b []byte) bool {
	return yamlInPlace(b, otherScalar)
}

// otherFields hold fixed words, durations and the names of other files.
const otherFields = `
authorizers.type authorizers.name authorizers.webhook.timeout authorizers.webhook.authorizedTTL authorizers.webhook.unauthorizedTTL
authorizers.webhook.failurePolicy authorizers.webhook.subjectAccessReviewVersion authorizers.webhook.matchConditionSubjectAccessReviewVersion
authorizers.webhook.connectionInfo.type authorizers.webhook.connectionInfo.kubeConfigFile
anonymous.conditions.path
omitStages rules.level rules.omitStages rules.verbs
plugins.name plugins.path
exec-opts data-root storage-driver log-driver
egressSelections.name egressSelections.connection.proxyProtocol egressSelections.connection.transport.uds.udsName
clientConnection.kubeconfig leaderElection.leaseDuration leaderElection.renewDeadline leaderElection.retryPeriod leaderElection.resourceName`

func otherScalar(path []string, n *yaml.Node) verdict {
	if identifies(path) || containsField(otherFields, strings.Join(path, ".")) && !looksRandom([]byte(n.Value)) {
		return keepChecked
	}
	return dropScalar
}

// identifies reports the fields that say what a document is.
func identifies(path []string) bool {
	return containsField("apiVersion kind metadata.name metadata.namespace", strings.Join(path, "."))
}
