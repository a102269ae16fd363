package moto

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"time"
)

// sendAsRecorded sends the request to moto, and corrects the responses that public recordings of AWS
// contradict. The stores' requests, version stages, deletion and error codes were compared with the
// recordings of these projects, and no test repeats that comparison:
//
//   - https://github.com/localstack/localstack
//   - https://github.com/cloud-custodian/cloud-custodian
//   - https://github.com/getmoto/moto
//   - https://github.com/sustinbebustin/understudy
func (p *Proxy) sendAsRecorded(x *Exchange) Response {
	var reply Response
	switch x.Operation {
	case "CreateSecret":
		reply = p.createSecret(x)
	case "DeleteSecret":
		reply = p.deleteSecret(x)
	case "DescribeSecret":
		reply = p.describeSecret(x)
	default:
		reply = p.send(x)
	}
	if reply.Status == http.StatusNotFound && bytes.Contains(reply.Body, []byte("ResourceNotFoundException")) {
		reply.Status = http.StatusBadRequest
	}
	return reply
}

// createSecret refuses a disabled KMS key. Unlike the other refusals of a key, this message has no ARN.
func (p *Proxy) createSecret(x *Exchange) Response {
	if describeKey(x, x.Input("KmsKeyId")).KeyState == "Disabled" {
		return Refusal(http.StatusBadRequest, "InvalidParameterException",
			"The operation failed because the specified KMS key is disabled.")
	}
	return p.send(x)
}

// deleteSecret records the time of the request. moto refuses a second deletion, whereas AWS restarts
// the recovery window, so the proxy restores the secret and deletes it again.
func (p *Proxy) deleteSecret(x *Exchange) Response {
	reply := p.send(x)
	if bytes.Contains(reply.Body, []byte("currently marked deleted")) {
		restore := x.incoming.Clone(x.Context)
		restore.Header.Set("X-Amz-Target", "secretsmanager.RestoreSecret")
		p.send(&Exchange{Request: x.Request, incoming: restore})
		reply = p.send(x)
	}
	var deleted struct{ ARN string }
	if reply.Status == http.StatusOK && json.Unmarshal(reply.Body, &deleted) == nil {
		p.server.deletionRequests.Store(deleted.ARN, time.Now().Unix())
	}
	return reply
}

// describeSecret sets DeletedDate to the time of the request, where moto gives the deadline. It also
// omits the versions that have no stage.
func (p *Proxy) describeSecret(x *Exchange) Response {
	reply := p.send(x)
	var secret struct {
		ARN      string
		Versions map[string][]string `json:"VersionIdsToStages"`
	}
	if json.Unmarshal(reply.Body, &secret) != nil {
		return reply
	}
	maps.DeleteFunc(secret.Versions, func(_ string, stages []string) bool { return len(stages) == 0 })
	return reply.Edit(func(object map[string]any) {
		object["VersionIdsToStages"] = secret.Versions
		if requested, found := p.server.deletionRequests.Load(secret.ARN); found && object["DeletedDate"] != nil {
			object["DeletedDate"] = requested
		}
	})
}
