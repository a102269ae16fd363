package awscall

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/aws/smithy-go"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// maxTagsInMessage keeps a message on one screen.
const maxTagsInMessage = 3

// RejectsTags reports whether Secrets Manager refused a call because of a character in a tag. The
// response names no tag, and shares its error code with several states of a secret.
func RejectsTags(err error) bool {
	const rejection = "rejected by the downstream tagging service"
	if failed, ok := errors.AsType[*Error](err); ok {
		return strings.Contains(failed.Message, rejection)
	}
	response, ok := errors.AsType[smithy.APIError](err)
	return ok && strings.Contains(response.ErrorMessage(), rejection)
}

// TagRemedy says how to correct the tags with these keys, or all tags if there are no keys.
func TagRemedy(keys []string) string {
	const rule = ", in tags or default_tags: use only letters, digits, spaces and _.:/=+-@ in keys and values"
	var named []string
	for _, key := range keys[:min(len(keys), maxTagsInMessage)] {
		named = append(named, strconv.Quote(redact.Name(key)))
	}
	list := strings.Join(named, ", ")
	switch {
	case len(keys) == 0:
		return "Check every tag" + rule
	case len(keys) == 1:
		return "Change the tag " + list + rule
	case len(keys) > maxTagsInMessage:
		return fmt.Sprintf("Change the tags %s and %d more%s", list, len(keys)-maxTagsInMessage, rule)
	default:
		return "Change the tags " + list + rule
	}
}
