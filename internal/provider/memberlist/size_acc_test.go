package memberlist_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

func TestAccMemberlistSecret_RefusesKeysOverSizeLimit(t *testing.T) {
	t.Parallel()
	path := connecttest.WriteFile(t, t.TempDir(), "keys", strings.Repeat(harness.KeyLine("a"), 30_000))
	harness.Wants(t, notApplied(t).refusal(fmt.Sprintf("keys_wo = [file(%q)]", path)), "Invalid keys_wo", "1 MiB")
}
