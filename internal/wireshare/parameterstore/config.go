package parameterstore

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
)

// Config identifies the parameter and holds its settings.
type Config struct {
	// Prefix is the path above the parameter, such as "/billet/prod".
	Prefix string
	// KMSKeyID is the key of every publish. If it is empty, an existing parameter keeps its key,
	// provided that the role may look the key up. Otherwise the service may use alias/aws/ssm.
	KMSKeyID string
	// Tags are used when the store creates the parameter, and by ApplySettings. They win over DefaultTags.
	Tags, DefaultTags map[string]string
	// Region is the client's region, for messages. It may be empty.
	Region string
}

// Leaf is the last element of the parameter's name, as billet defines it.
const Leaf = "/node-wire-authority"

// Limits of the service.
const (
	nameLimit  = 1011
	levelLimit = 15
)

var (
	prefixRule   = regexp.MustCompile(`^/?[A-Za-z0-9_.-]+(/[A-Za-z0-9_.-]+)*/?$`)
	reservedRule = regexp.MustCompile(`^/?(?i:aws|ssm)`)
)

// Name is the parameter's name. Like billet, Name ignores one final slash of the prefix.
func (c Config) Name() string { return strings.TrimSuffix(c.Prefix, "/") + Leaf }

// AllTags returns Tags with the default tags merged in. A parameter without Tags gets no default
// tags, because its role may lack the permissions for tagging.
func (c Config) AllTags() map[string]string {
	if len(c.Tags) == 0 {
		return nil
	}
	return awstags.Merge(c.DefaultTags, c.Tags)
}

// Place returns a canonical location, which is equal for two prefixes of the same parameter. region
// is the client's region.
func Place(prefix, region string) string { return region + Config{Prefix: prefix}.Name() }

// Validate checks the configuration without contacting AWS. Each operation of Store calls it too.
func (c Config) Validate() error {
	invalid := func(problem, remedy string) error { return awscall.InvalidSetting("prefix", problem, remedy) }
	switch {
	case c.Prefix == "":
		return invalid("it is empty", "Give the path that billet uses, such as /billet")
	case strings.HasPrefix(c.Prefix, "arn:"):
		return invalid("an ARN", "Give the path alone, such as /billet, and set region to that of the "+
			"ARN. A parameter of another account requires credentials for that account")
	case strings.HasSuffix(strings.TrimSuffix(c.Prefix, "/"), Leaf):
		return invalid("it ends with "+Leaf+", which the provider appends", "Remove that suffix")
	case !prefixRule.MatchString(c.Prefix):
		return invalid("an empty level, or a character that AWS does not allow",
			"Levels are made of ASCII letters, digits and _.- with one slash before each")
	case reservedRule.MatchString(c.Prefix):
		return invalid("AWS reserves names that begin with aws or ssm",
			"Choose a different prefix")
	case !strings.HasPrefix(c.Prefix, "/"):
		return invalid("it does not begin with a slash", "Add a leading slash, as in /billet")
	case len(c.Name()) > nameLimit:
		return invalid(fmt.Sprintf("a parameter name of %d characters", len(c.Name())),
			fmt.Sprintf("AWS allows at most %d", nameLimit))
	case strings.Count(c.Name(), "/") > levelLimit:
		return invalid(fmt.Sprintf("a parameter name of %d levels", strings.Count(c.Name(), "/")),
			fmt.Sprintf("AWS allows at most %d", levelLimit))
	}
	return awstags.Validate(c.AllTags())
}

// CheckTags refuses the tags that would be sent after the applied tags, if the service would reject
// them. Validate leaves this check out, so that a tag never prevents a read.
func (c Config) CheckTags(applied map[string]string) error {
	tags := c.AllTags()
	if keys := awstags.Suspects(applied, tags); len(keys) > 0 {
		return awscall.InvalidSetting("tags",
			fmt.Sprintf("the tag %q has a character that Parameter Store does not allow", redact.Name(keys[0])),
			"Keys and values are made of letters, digits, spaces and _.:/=+-@")
	}
	return awstags.Validate(tags)
}
