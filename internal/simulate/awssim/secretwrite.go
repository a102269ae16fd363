package awssim

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// secretName matches a valid secret name.
var secretName = regexp.MustCompile(`^[A-Za-z0-9/_+=.@!-]{1,512}$`)

// incoming returns the request's version ID and value. The value is nil if the request has none.
func (a *Account) incoming(in input) (string, *version, *Refusal) {
	token, refusal := a.token(in)
	if refusal != nil {
		return "", nil, refusal
	}
	value, refusal := a.value(in)
	return token, value, refusal
}

func (a *Account) value(in input) (*version, *Refusal) {
	switch {
	case in.SecretString != nil && in.SecretBinary != nil:
		return nil, refused("InvalidParameterException",
			"You can't specify both a binary secret value and a string secret value in the same secret.")
	case in.SecretString != nil && len(*in.SecretString) > secretLimit:
		return nil, tooLong("secretString", secretLimit)
	case len(in.SecretBinary) > secretLimit:
		return nil, tooLong("secretBinary", secretLimit)
	case in.SecretString != nil:
		return &version{text: *in.SecretString, created: a.now()}, nil
	case in.SecretBinary != nil:
		return &version{binary: in.SecretBinary, created: a.now()}, nil
	}
	return nil, nil
}

func (a *Account) token(in input) (string, *Refusal) {
	switch length := len(in.ClientRequestToken); {
	case length == 0:
		return strings.ToLower(a.random(32)), nil
	case length < 32 || length > 64:
		return "", errToken
	}
	return in.ClientRequestToken, nil
}

func (a *Account) createSecret(c Call, in input) (output, *Refusal) {
	token, value, refusal := a.incoming(in)
	switch {
	case refusal != nil:
		return nil, refusal
	case !secretName.MatchString(in.Name):
		return nil, refused("ValidationException", "Invalid name. Must be a valid name containing "+
			"alphanumeric characters, or any of the following: -/_+=.@!")
	case slices.Contains(a.disabledKeys, in.KmsKeyID):
		return nil, refused("InvalidParameterException",
			"The operation failed because the specified KMS key is disabled.")
	}
	at, found := a.find(c, in.Name)
	if found != nil {
		return existing(c, found, in, token, value)
	}
	created := &secret{
		name: in.Name, key: in.KmsKeyID, tags: in.Tags,
		created: a.now(), versions: map[string]*version{}, stages: map[string]string{},
		arn: fmt.Sprintf("arn:aws:secretsmanager:%s:%s:secret:%s-%s", c.Region, AccountID, in.Name,
			a.random(6)),
	}
	if in.Description != nil {
		created.description = *in.Description
	}
	out := output{"ARN": created.arn, "Name": created.name}
	if value != nil {
		created.versions[token] = value
		created.attach(currentStage, token)
		out["VersionId"] = token
	} else {
		token = ""
	}
	a.store(c, at, created, token)
	return out, nil
}

// existing handles CreateSecret for a secret that exists. Repeating the original request succeeds
// and changes nothing.
func existing(c Call, found *secret, in input, token string, value *version) (output, *Refusal) {
	same := found.versions[token]
	switch {
	case !found.deletion.IsZero():
		return nil, errScheduled
	case found.isReplica(c.Region):
		return nil, errReplica
	case same == nil || value == nil:
		return nil, refused("ResourceExistsException",
			"The operation failed because the secret %s already exists.", in.Name)
	case !same.equal(value):
		return nil, tokenTaken(found, token)
	}
	return output{"ARN": found.arn, "Name": found.name, "VersionId": token}, nil
}

func tokenTaken(found *secret, token string) *Refusal {
	return refused("ResourceExistsException", "You can't use ClientRequestToken %s because that "+
		"value is already in use for a version of secret %s.", token, found.arn)
}

// writable finds a secret that can be written.
func (a *Account) writable(c Call, id string) (place, *secret, *Refusal) {
	at, found := a.find(c, id)
	switch {
	case found == nil:
		return at, nil, errNoSecret
	case !found.deletion.IsZero():
		return at, nil, errMarked
	case found.isReplica(c.Region):
		return at, nil, errReplica
	}
	return at, found, nil
}

// updateSecret models changes of the KMS key and the description, but no new value.
func (a *Account) updateSecret(c Call, in input) (output, *Refusal) {
	at, found, refusal := a.writable(c, in.SecretID)
	switch {
	case refusal != nil:
		return nil, refusal
	case in.SecretString != nil || in.SecretBinary != nil:
		return nil, refused("UnknownOperationException", "A change of the value is not simulated.")
	}
	a.store(c, at, found.with(func(s *secret) {
		s.key = cmp.Or(in.KmsKeyID, s.key)
		if in.Description != nil {
			s.description = *in.Description
		}
	}), "")
	return output{"ARN": found.arn, "Name": found.name}, nil
}

func (a *Account) putSecretValue(c Call, in input) (output, *Refusal) {
	token, value, refusal := a.incoming(in)
	switch {
	case refusal != nil:
		return nil, refusal
	case value == nil:
		return nil, refused("InvalidRequestException",
			"You must provide either SecretString or SecretBinary.")
	}
	at, found, refusal := a.writable(c, in.SecretID)
	if refusal != nil {
		return nil, refusal
	}
	out := output{"ARN": found.arn, "Name": found.name, "VersionId": token}
	if same := found.versions[token]; same != nil {
		if !same.equal(value) {
			return nil, tokenTaken(found, token)
		}
		out["VersionStages"] = found.stagesOf(token)
		return out, nil
	}
	stages := in.VersionStages
	if len(stages) == 0 {
		stages = []string{currentStage}
	}
	if len(found.versions) == 0 && !slices.Contains(stages, currentStage) {
		stages = append(slices.Clone(stages), currentStage)
	}
	next := found.with(func(s *secret) {
		s.versions[token] = value
		for _, stage := range stages {
			s.attach(stage, token)
		}
	})
	if len(next.stages) > stageLimit {
		return nil, refused("LimitExceededException",
			"You can't have more than %d staging labels on a secret.", stageLimit)
	}
	a.store(c, at, next, token)
	out["VersionStages"] = next.stagesOf(token)
	return out, nil
}

func (a *Account) deleteSecret(c Call, in input) (output, *Refusal) {
	days := defaultWindow
	if in.RecoveryWindowInDays != nil {
		days = *in.RecoveryWindowInDays
	}
	if days < 7 || days > 30 {
		return nil, refused("InvalidParameterException",
			"RecoveryWindowInDays value must be between 7 and 30 days (inclusive).")
	}
	at, found := a.find(c, in.SecretID)
	switch {
	case found == nil:
		return nil, errNoSecret
	case found.isReplica(c.Region):
		return nil, errReplica
	case len(found.replicas) > 0:
		return nil, refused("InvalidRequestException",
			"You can't delete secret %s that still has replica regions [%s]", found.name,
			strings.Join(found.replicas, ", "))
	case in.ForceDeleteWithoutRecovery:
		a.recordWrite(c, at, "")
		delete(a.state.secrets, at)
		return output{"ARN": found.arn, "Name": found.name, "DeletionDate": seconds(a.now())}, nil
	}
	next := found.with(func(s *secret) {
		s.deletionRequested = a.now() // deleting again restarts the recovery window
		s.deletion = a.now().Add(time.Duration(days) * 24 * time.Hour)
	})
	a.store(c, at, next, "")
	return output{
		"ARN": next.arn, "Name": next.name, "DeletionDate": seconds(next.deletion),
	}, nil
}

func (a *Account) restoreSecret(c Call, in input) (output, *Refusal) {
	at, found := a.find(c, in.SecretID)
	if found == nil {
		return nil, errNoSecret
	}
	a.store(c, at, found.with(func(s *secret) { s.deletion = time.Time{} }), "")
	return output{"ARN": found.arn, "Name": found.name}, nil
}
