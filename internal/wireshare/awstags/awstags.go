// Package awstags holds the rules for tags that both AWS stores share.
package awstags

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// Limits of both services. Reserved tags do not count towards countLimit.
const (
	countLimit = 50
	keyLimit   = 128
	valueLimit = 256
)

// characterRule is the pattern of a tag's key and value in the API model of Parameter Store. The
// model of Secrets Manager has no pattern, but that service rejects other characters too.
var characterRule = regexp.MustCompile(`^[\p{L}\p{Z}\p{N}_.:/=+\-@]*$`)

// Resource is a secret or a parameter whose tags can be changed.
type Resource struct {
	// Tags are the tags that the resource has now, whoever set them.
	Tags   map[string]string
	Add    func(ctx context.Context, tags map[string]string) error
	Remove func(ctx context.Context, keys []string) error
}

// Update changes the tags that were applied before to the wanted tags, and returns the tags that
// are applied afterwards, also after an error. A dropped tag is removed only while it still has the
// value that was applied, because any other value is someone else's.
//
// Policies may grant access by tag, so a tag is removed only after the new tags are in place. The
// exception is a resource at the limit, which first loses as many tags as the new tags need.
func (r Resource) Update(
	ctx context.Context, before, wanted map[string]string,
) (applied map[string]string, err error) {
	applied, added, dropped := r.compare(before, wanted)
	remove := func(keys []string) error {
		if len(keys) == 0 {
			return nil
		}
		if err := r.Remove(ctx, keys); err != nil {
			return err
		}
		for _, key := range keys {
			delete(applied, key)
		}
		return nil
	}
	if excess := count(Merge(r.Tags, added)) - countLimit; excess > 0 && excess <= len(dropped) {
		if err := remove(dropped[:excess]); err != nil {
			return applied, err
		}
		dropped = dropped[excess:]
	}
	if len(added) > 0 {
		if err := r.Add(ctx, added); err != nil {
			return applied, err
		}
		maps.Copy(applied, added)
	}
	return applied, remove(dropped)
}

// compare returns the tags that already count as applied without sending a request, and the changes
// that must be sent.
func (r Resource) compare(
	before, wanted map[string]string,
) (applied, added map[string]string, dropped []string) {
	applied, added = map[string]string{}, map[string]string{}
	for key, value := range wanted {
		if current, present := r.Tags[key]; present && current == value {
			applied[key] = value
			continue
		}
		added[key] = value
		if old, had := before[key]; had && old != value {
			applied[key] = old
		}
	}
	for key, current := range r.Tags {
		_, kept := wanted[key]
		if value, ours := before[key]; ours && !kept && current == value {
			applied[key], dropped = value, append(dropped, key)
		}
	}
	slices.Sort(dropped)
	return applied, added, dropped
}

// Merge returns a new map of both sets of tags, in which overrides take precedence.
func Merge(base, overrides map[string]string) map[string]string {
	merged := map[string]string{}
	maps.Copy(merged, base)
	maps.Copy(merged, overrides)
	return merged
}

// Validate refuses tags that AWS would refuse.
func Validate(tags map[string]string) error {
	if len(tags) > countLimit {
		return awscall.InvalidSetting("tags", fmt.Sprintf("%d tags", len(tags)),
			fmt.Sprintf("AWS allows at most %d", countLimit))
	}
	for key, value := range tags {
		if key == "" || utf8.RuneCountInString(key) > keyLimit ||
			utf8.RuneCountInString(value) > valueLimit {
			return awscall.InvalidSetting("tags", fmt.Sprintf("the tag %q is too long or has no name", redact.Name(key)),
				"A key has 1 to 128 characters and a value at most 256")
		}
		if isReserved(key) {
			return awscall.InvalidSetting("tags", fmt.Sprintf("the tag %q is reserved", redact.Name(key)),
				"Tags that begin with aws: are reserved for AWS")
		}
	}
	return nil
}

// Suspects returns the sorted keys of the wanted tags that are not applied yet, and that have a
// character which AWS is likely to reject.
func Suspects(applied, wanted map[string]string) (keys []string) {
	for key, value := range wanted {
		if old, had := applied[key]; (!had || old != value) && !characterRule.MatchString(key+value) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

func isReserved(key string) bool { return strings.HasPrefix(strings.ToLower(key), "aws:") }

func count(tags map[string]string) (counted int) {
	for key := range tags {
		if !isReserved(key) {
			counted++
		}
	}
	return counted
}
