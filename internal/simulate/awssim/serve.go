package awssim

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
)

// ServeHTTP implements http.Handler.
func (a *Account) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	call, signed := callOf(r)
	if !signed {
		refused("MissingAuthenticationToken", "Missing Authentication Token").write(w, call.Service)
		return
	}
	if call.Service == STS {
		a.identify(w, call, body)
		return
	}
	var in input
	if err := json.Unmarshal(body, &in); err != nil {
		refused("SerializationException", "").write(w, call.Service)
		return
	}
	call.Name = cmp.Or(in.SecretID, in.ResourceID, in.Name)
	response, refusal := a.execute(call, in)
	if refusal != nil {
		refusal.write(w, call.Service)
		return
	}
	encoded, err := json.Marshal(response)
	if err != nil {
		panic(err) // only this package's own types are encoded
	}
	w.Header().Set("Content-Type", "application/x-amz-json-1.1")
	_, _ = w.Write(encoded)
}

// callOf parses the caller, region and service from
// Credential=KEY/DATE/REGION/SERVICE/aws4_request.
func callOf(r *http.Request) (Call, bool) {
	target := r.Header.Get("X-Amz-Target")
	call := Call{Operation: target[strings.LastIndexByte(target, '.')+1:]}
	_, scope, found := strings.Cut(r.Header.Get("Authorization"), "Credential=")
	scope, _, _ = strings.Cut(scope, ",")
	parts := strings.Split(scope, "/")
	if !found || len(parts) < 5 {
		return call, false
	}
	call.AccessKey, call.Region, call.Service = parts[0], parts[2], parts[3]
	return call, true
}

var operations = map[string]func(*Account, Call, input) (output, *Refusal){
	"GetSecretValue": (*Account).getSecretValue, "DescribeSecret": (*Account).describeSecret,
	"CreateSecret": (*Account).createSecret, "PutSecretValue": (*Account).putSecretValue,
	"UpdateSecretVersionStage": (*Account).updateSecretVersionStage,
	"DeleteSecret":             (*Account).deleteSecret, "RestoreSecret": (*Account).restoreSecret,
	"UpdateSecret": (*Account).updateSecret,
	"GetParameter": (*Account).getParameter, "PutParameter": (*Account).putParameter,
	"DeleteParameter": (*Account).deleteParameter, "GetParameterHistory": (*Account).getParameterHistory,
	"DescribeParameters": (*Account).describeParameters,

	"TagResource":            (*Account).tagSecret,
	"UntagResource":          (*Account).tagSecret,
	"AddTagsToResource":      (*Account).tagParameter,
	"RemoveTagsFromResource": (*Account).tagParameter,
	"ListTagsForResource":    (*Account).listParameterTags,
}

func (a *Account) execute(c Call, in input) (output, *Refusal) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.refuse != nil {
		if refusal := a.refuse(c); refusal != nil {
			return nil, refusal
		}
	}
	operation := operations[c.Operation]
	if operation == nil {
		return nil, refused("UnknownOperationException", "")
	}
	return operation(a, c, in)
}

// identify handles GetCallerIdentity, the only call that uses the query protocol.
func (a *Account) identify(w http.ResponseWriter, c Call, body []byte) {
	form, err := url.ParseQuery(string(body))
	if err != nil || form.Get("Action") != "GetCallerIdentity" {
		refused("InvalidAction", "Could not find operation").write(w, STS)
		return
	}
	c.Operation = form.Get("Action")
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.refuse != nil {
		if refusal := a.refuse(c); refusal != nil {
			refusal.write(w, STS)
			return
		}
	}
	w.Header().Set("Content-Type", "text/xml")
	fmt.Fprintf(w, `<GetCallerIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">`+
		`<GetCallerIdentityResult><Arn>arn:aws:iam::%[1]s:user/%[2]s</Arn>`+
		`<UserId>AIDA%[2]s</UserId><Account>%[1]s</Account></GetCallerIdentityResult>`+
		`<ResponseMetadata><RequestId>c6104cbe-af31-11e0-8154-cbc7ccf896c7</RequestId>`+
		`</ResponseMetadata></GetCallerIdentityResponse>`, AccountID, c.AccessKey)
}
