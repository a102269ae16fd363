package moto

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/http"
	"path"
	"strings"
	"sync"
)

// KMS makes one secret or parameter depend on moto's KMS keys, which moto's own stores ignore. It
// remembers the key that encrypted the current version, and refuses as AWS does if that key is not
// enabled. Aliases are resolved at the time of the write.
type KMS struct {
	mu sync.Mutex
	// secretKey is the secret's setting. encryptedWith is a key's ARN, or "" for the default key.
	secretKey, encryptedWith string
	access                   KeyAccess
}

// KeyAccess is what the caller may do with a key that the store does not use yet.
type KeyAccess int

const (
	// FullAccess allows everything.
	FullAccess KeyAccess = iota
	// NoEncrypt lacks kms:Encrypt. Secrets Manager then changes a secret's key without re-encrypting.
	NoEncrypt
	// NoAccess allows nothing.
	NoAccess
)

// Grant sets the caller's access to new keys.
func (k *KMS) Grant(access KeyAccess) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.access = access
}

// ForgetKey is for a store that was deleted, because the key was a setting of that store.
func (k *KMS) ForgetKey() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.secretKey, k.encryptedWith = "", ""
}

// EncryptedWith returns the ARN of the current version's key, or "" for the default key.
func (k *KMS) EncryptedWith() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.encryptedWith
}

// Fault returns the fault that applies the model to the secret of this name, or to the parameter
// directly below /name.
func (k *KMS) Fault(name string) Fault {
	return Fault{Act: k.serve, When: func(x *Exchange) bool { return keyedStore(x) == name }}
}

// KMSForAll returns the fault that gives each store its own model, with this access to new keys.
func KMSForAll(access KeyAccess) Fault {
	var mu sync.Mutex
	models := map[string]*KMS{}
	modelOf := func(name string) *KMS {
		mu.Lock()
		defer mu.Unlock()
		models[name] = cmp.Or(models[name], &KMS{access: access})
		return models[name]
	}
	return Fault{
		When: func(x *Exchange) bool { return keyedStore(x) != "" },
		Act:  func(x *Exchange) Response { return modelOf(keyedStore(x)).serve(x) },
	}
}

// keyedStore names the store of a request that uses a KMS key, and returns "" for other requests.
func keyedStore(x *Exchange) string {
	switch x.Operation {
	case "GetParameter", "PutParameter":
		return strings.TrimPrefix(path.Dir(x.Input("Name")), "/")
	case "GetSecretValue", "CreateSecret", "PutSecretValue", "UpdateSecret":
		return cmp.Or(x.Input("SecretId"), x.Input("Name"))
	}
	return ""
}

func (k *KMS) serve(x *Exchange) Response {
	k.mu.Lock()
	defer k.mu.Unlock()
	name := k.encryptedWith
	switch x.Operation {
	case "PutParameter":
		// Without KeyId, moto keeps the previous version's key, but AWS may use the default key. Model the
		// worse case.
		if name = x.Input("KeyId"); name == "" {
			x.Request = bytes.Replace(x.Request, []byte("{"), []byte(`{"KeyId":"alias/aws/ssm",`), 1)
		}
	case "CreateSecret", "PutSecretValue", "UpdateSecret":
		name = cmp.Or(x.Input("KmsKeyId"), k.secretKey)
	}
	key := describeKey(x, name)
	isNew := key.Arn != "" && key.Arn != k.encryptedWith
	switch {
	case isNew && (k.access == NoAccess || k.access == NoEncrypt && x.Operation == "PutParameter"):
		return DenyKMS(x.Operation).Act(x)
	case key.KeyState == "Disabled" && x.Operation != "CreateSecret": // see Proxy.createSecret
		return keyRefusal(x, key.Arn+" is disabled.", "DisabledException")
	case key.KeyState == "PendingDeletion":
		return keyRefusal(x, key.Arn+" is pending deletion.", "KMSInvalidStateException")
	}
	reply := x.Forward()
	if reply.Status == http.StatusOK && !strings.HasPrefix(x.Operation, "Get") {
		k.secretKey = name
		if x.Operation != "UpdateSecret" || k.access == FullAccess {
			k.encryptedWith = key.Arn
		}
	}
	return reply
}

func keyRefusal(x *Exchange, message, kmsCode string) Response {
	message += " " + kmsTrailer(kmsCode)
	switch x.Operation {
	case "GetParameter", "PutParameter":
		return Refusal(http.StatusBadRequest, "InvalidKeyId", message)
	case "GetSecretValue":
		return Refusal(http.StatusBadRequest, "DecryptionFailure",
			"Secrets Manager can't decrypt the secret value: "+message)
	}
	return Refusal(http.StatusBadRequest, "EncryptionFailure",
		"Secrets Manager can't encrypt the secret value: "+message)
}

// kmsTrailer ends a message that a store quotes from KMS.
func kmsTrailer(code string) string {
	return "(Service: AWSKMS; Status Code: 400; Error Code: " + code +
		"; Request ID: 00000000-0000-4000-8000-000000000000; Proxy: null)"
}

type keyMetadata struct{ Arn, KeyState string }

// describeKey asks moto's KMS in the region of x. It returns the zero value for a default key.
func describeKey(x *Exchange, name string) keyMetadata {
	var output struct{ KeyMetadata keyMetadata }
	if name == "" || strings.HasPrefix(name, "alias/aws/") {
		return output.KeyMetadata
	}
	body, err := json.Marshal(map[string]string{"KeyId": name})
	if err != nil {
		panic(err)
	}
	// moto selects the service by the scope of the signature, which it does not verify.
	request := x.incoming.Clone(x.Context)
	request.Header.Set("X-Amz-Target", "TrentService.DescribeKey")
	request.Header.Set("Authorization", strings.NewReplacer("/ssm/", "/kms/", "/secretsmanager/", "/kms/").
		Replace(x.Header.Get("Authorization")))
	if err := json.Unmarshal(x.proxy.send(&Exchange{Request: body, incoming: request}).Body, &output); err != nil {
		panic(err)
	}
	return output.KeyMetadata
}
