package moto

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// Limits of the services that moto does not enforce, in bytes.
const (
	secretLimit            = 65_536
	standardParameterLimit = 4_096
	advancedParameterLimit = 8_192
)

// respond returns a fault that sends a fixed response.
func respond(operation string, times int, reply Response) Fault {
	return Fault{Operation: operation, Times: times, Act: func(*Exchange) Response { return reply }}
}

// Throttle responds with ThrottlingException the given number of times, or always if times is 0.
func Throttle(operation string, times int) Fault {
	return respond(operation, times,
		Refusal(http.StatusBadRequest, "ThrottlingException", "Rate exceeded"))
}

// ThrottleAfter responds with status 429 and a Retry-After header in whole seconds.
func ThrottleAfter(operation string, times int, seconds string) Fault {
	reply := Refusal(http.StatusTooManyRequests, "ThrottlingException", "Rate exceeded")
	reply.Header.Set("Retry-After", seconds)
	return respond(operation, times, reply)
}

// TooManyUpdates responds with the SSM throttling error that the SDK does not retry by default.
func TooManyUpdates(times int) Fault {
	return respond("PutParameter", times, Refusal(http.StatusBadRequest, "TooManyUpdates",
		"There are concurrent updates for a resource that supports one update at a time."))
}

// Unavailable responds with status 503.
func Unavailable(operation string, times int) Fault {
	return respond(operation, times, Refusal(http.StatusServiceUnavailable,
		"ServiceUnavailable", "Service is unavailable"))
}

// Deny responds with the AccessDeniedException for a missing IAM permission.
func Deny(operation string) Fault {
	return respond(operation, 0, Refusal(http.StatusBadRequest, "AccessDeniedException",
		"User: arn:aws:iam::123456789012:user/test is not authorized to perform: "+
			operation+" because no identity-based policy allows the action"))
}

// DenyExplicitly responds with the AccessDeniedException for a Deny statement in the policy.
func DenyExplicitly(operation, policy string) Fault {
	return respond(operation, 0, Refusal(http.StatusBadRequest, "AccessDeniedException",
		"User: ci is not authorized to perform: "+operation+" with an explicit deny in "+policy))
}

// DenyKMS responds with the AccessDeniedException for a missing permission on the KMS key. Only the
// message differs from Deny.
func DenyKMS(operation string) Fault {
	return respond(operation, 0, Refusal(http.StatusBadRequest, "AccessDeniedException",
		"Access to KMS is not allowed"))
}

// DenyCiphertext responds as KMS does for a value whose key is deleted or may not be used.
func DenyCiphertext(operation string) Fault {
	return respond(operation, 0, Refusal(http.StatusBadRequest, "AccessDeniedException",
		"The ciphertext refers to a customer master key that does not exist, does not exist in this "+
			"region, or you are not allowed to access. "+kmsTrailer("AccessDeniedException")))
}

// UnknownAlias responds as Parameter Store does to a write that names a missing alias of KMS.
func UnknownAlias(alias string) Fault {
	return respond("PutParameter", 0, Refusal(http.StatusBadRequest, "InvalidKeyId",
		"Alias arn:aws:kms:eu-west-1:123456789012:"+alias+" is not found. "+kmsTrailer("NotFoundException")))
}

// RejectTags responds as Secrets Manager does to a tag with a comma or an ampersand.
func RejectTags() Fault {
	fault := respond("", 0, Refusal(http.StatusBadRequest, "InvalidRequestException", "Request rejected "+
		"by the downstream tagging service. Please check that you're only using allowed characters."))
	fault.When = func(x *Exchange) bool {
		var input struct{ Tags []struct{ Key, Value string } }
		return json.Unmarshal(x.Request, &input) == nil && strings.ContainsAny(fmt.Sprint(input.Tags), ",&")
	}
	return fault
}

// NotFound responds with the service's not-found error the given number of times.
func NotFound(operation string, times int) Fault {
	code := "ResourceNotFoundException"
	if strings.Contains(operation, "Parameter") {
		code = "ParameterNotFound"
	}
	return respond(operation, times,
		Refusal(http.StatusBadRequest, code, "not found (yet)"))
}

// StaleRead repeats the previous response to the same request, the given number of times. A request
// with no previous response is forwarded.
func StaleRead(operation string, times int) Fault {
	return Fault{
		Operation: operation, Times: times,
		Act: func(x *Exchange) Response {
			if reply, found := x.Previous(); found {
				return reply
			}
			return x.Forward()
		},
	}
}

// Before calls do just before the next request for the operation is forwarded.
func Before(operation string, do func()) Fault {
	return Fault{Operation: operation, Times: 1, Act: func(x *Exchange) Response {
		do()
		return x.Forward()
	}}
}

// After calls do after the server executes the next request for the operation, and before the
// client gets the response.
func After(operation string, do func()) Fault {
	return Fault{Operation: operation, Times: 1, Act: func(x *Exchange) Response {
		reply := x.Forward()
		do()
		return reply
	}}
}

// LoseResponse forwards the request, and then closes the connection without a response.
func LoseResponse(operation string, times int) Fault {
	return Fault{Operation: operation, Times: times, Act: func(x *Exchange) Response {
		x.Forward()
		x.Lose()
		return Response{}
	}}
}

// LoseRequest closes the connection without forwarding the request.
func LoseRequest(operation string, times int) Fault {
	return Fault{Operation: operation, Times: times, Act: func(x *Exchange) Response {
		x.Lose()
		return Response{}
	}}
}

// HoldThenCommit holds one request until release is closed, and then forwards the request even if
// the client has disconnected. It closes reached when the request arrives.
func HoldThenCommit(operation string, reached chan<- struct{}, release <-chan struct{}) Fault {
	return Fault{Operation: operation, Times: 1, Act: func(x *Exchange) Response {
		close(reached)
		<-release
		return x.Forward()
	}}
}

// The service's two error messages for a secret in its recovery window.
const (
	MarkedDeleted = "You can't perform this operation on the secret because it was marked " +
		"for deletion."
	AlreadyScheduled = "You can't create this secret because a secret with this name is " +
		"already scheduled for deletion."
)

// ScheduledForDeletion makes every secret appear to be in its recovery window. DescribeSecret
// reports the date, and each read or write fails with an InvalidRequestException that has the given
// text.
func ScheduledForDeletion(date time.Time, text string) []Fault {
	faults := []Fault{{Operation: "DescribeSecret", Act: func(x *Exchange) Response {
		return x.Forward().Edit(func(object map[string]any) {
			object["DeletedDate"] = date.Unix()
		})
	}}}
	for _, operation := range []string{
		"GetSecretValue", "CreateSecret", "PutSecretValue", "UpdateSecretVersionStage",
	} {
		faults = append(faults, respond(operation, 0,
			Refusal(http.StatusBadRequest, "InvalidRequestException", text)))
	}
	return faults
}

// Replica makes every secret appear to be a replica whose primary is in the given region.
func Replica(primary string) []Fault {
	faults := []Fault{{Operation: "DescribeSecret", Act: func(x *Exchange) Response {
		return x.Forward().Edit(func(object map[string]any) {
			object["PrimaryRegion"] = primary
		})
	}}}
	for _, operation := range []string{
		"PutSecretValue", "UpdateSecretVersionStage", "DeleteSecret",
	} {
		faults = append(faults, respond(operation, 0, Refusal(http.StatusBadRequest,
			"InvalidParameterException", "Operation not permitted on a replica secret. "+
				"Call must be made in primary secret's region.")))
	}
	return faults
}

// CrossAccountReplicaOf makes DescribeSecret report a primary secret in another account.
func CrossAccountReplicaOf(primaryARN, status string) Fault {
	return Fault{Operation: "DescribeSecret", Act: func(x *Exchange) Response {
		return x.Forward().Edit(func(object map[string]any) {
			object["CrossAccountPrimary"] = map[string]string{
				"PrimarySecretARN": primaryARN, "ReplicationStatus": status,
			}
		})
	}}
}

// CrossAccountPrimaryOf makes DescribeSecret report a replica in another account.
func CrossAccountPrimaryOf(replicaARN, status string) Fault {
	return Fault{Operation: "DescribeSecret", Act: func(x *Exchange) Response {
		return x.Forward().Edit(func(object map[string]any) {
			object["CrossAccountReplicas"] = []map[string]string{
				{"ReplicaSecretARN": replicaARN, "ReplicationStatus": status},
			}
		})
	}}
}

// SizeLimits enforces the services' limits on the size of a value.
func SizeLimits() []Fault {
	tooLarge := func(operation, field string, limit func(*Exchange) int, code string) Fault {
		return Fault{
			Operation: operation,
			When:      func(x *Exchange) bool { return len(x.Input(field)) > limit(x) },
			Act: func(*Exchange) Response {
				return Refusal(http.StatusBadRequest, code, "the value is too long")
			},
		}
	}
	secret := func(*Exchange) int { return secretLimit }
	parameter := func(x *Exchange) int {
		if x.Input("Tier") == "" || x.Input("Tier") == "Standard" {
			return standardParameterLimit
		}
		return advancedParameterLimit
	}
	return []Fault{
		tooLarge("CreateSecret", "SecretString", secret, "ValidationException"),
		tooLarge("PutSecretValue", "SecretString", secret, "ValidationException"),
		tooLarge("PutParameter", "Value", parameter, "ValidationException"),
	}
}

// EchoInput responds with a ValidationException that quotes the whole request, as a careless server
// or proxy might.
func EchoInput(operation string) Fault {
	return Fault{Operation: operation, Act: func(x *Exchange) Response {
		text, err := json.Marshal(string(x.Request))
		if err != nil {
			panic(err)
		}
		return Refusal(http.StatusBadRequest, "ValidationException",
			"Value "+string(text)+" at 'value' failed to satisfy constraint; was "+
				x.Input("SecretString")+x.Input("Value"))
	}}
}
