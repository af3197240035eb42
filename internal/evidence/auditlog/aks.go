package auditlog

import (
	"encoding/json"
	"strings"
)

// aksColumns are the fields of an event by their names in Azure Monitor's tables AKSAudit and AKSAuditAdmin.
// The response is left out, as it is of every wrapped event.
var aksColumns = map[string]string{
	aksKey: eventKey, "Level": "level", "Stage": "stage", "RequestUri": "requestURI", "Verb": "verb", "User": "user", "SourceIps": "sourceIPs",
	"UserAgent": "userAgent", "ObjectRef": "objectRef", "ResponseStatus": "responseStatus", "RequestObject": "requestObject",
	"Annotations": "annotations", "RequestReceivedTime": "requestReceivedTimestamp", "StageReceivedTime": "stageTimestamp",
}

// fromAKS returns a row of those tables as an event of Kubernetes. One that does not decode is returned as it is.
func fromAKS(text []byte) []byte {
	var row map[string]json.RawMessage
	if json.Unmarshal(text, &row) != nil {
		return text
	}
	fields := map[string]json.RawMessage{}
	for column, value := range row {
		var cell string
		if json.Unmarshal(value, &cell) == nil { // an export writes the columns that hold JSON as strings
			if cell == "" || cell == "None" {
				continue
			} else if strings.ContainsAny(cell[:1], "{[") && column != "UserAgent" && json.Valid([]byte(cell)) {
				value = json.RawMessage(cell)
			}
		}
		if name := aksColumns[column]; name != "" {
			fields[name] = value
		}
	}
	event, _ := json.Marshal(fields) // of what has just been decoded
	return event
}
