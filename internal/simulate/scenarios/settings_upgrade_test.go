package scenarios_test

import (
	"encoding/json"
	"maps"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
)

// rewriteAsEarlierRelease gives the state the form that d3a6a3a stored: no tags_all, and the record
// store_settings. A state with drift or a pending change stays as it is, because the two releases
// record those differently. The upgrade fixtures cover such states.
func (r *settingsRun) rewriteAsEarlierRelease() {
	instance := r.state.Instances[settingsAddress]
	object := *instance.Current
	var private map[string][]byte
	r.must(nil, json.Unmarshal(object.Private, &private))
	if private["settings"] == nil || r.model.plansChange(r.wish()) {
		return
	}
	var record struct{ Applied, Written awssettings.Settings }
	r.must(nil, json.Unmarshal(private["settings"], &record))
	written := record.Written
	if len(written.Tags) == 0 && len(r.own.tags()) == 0 && r.own[description] == "" {
		written.Tags = record.Applied.Tags // Both releases assume an adopted store's default tags.
	}
	if !record.Applied.Equal(written) {
		return
	}
	tried := maps.Clone(r.defaults) // A denied default tag stays on record until the next update.
	maps.Copy(tried, r.model.excused)
	earlier, err := json.Marshal(struct {
		Applied     awssettings.Settings `json:"applied"`
		DefaultTags settings             `json:"default_tags"`
		TagsWritten bool                 `json:"tags_written"`
	}{record.Applied, tried, len(record.Written.Tags) > 0})
	r.must(nil, err)
	private["store_settings"] = earlier
	delete(private, "settings")
	object.Private, err = json.Marshal(private)
	r.must(nil, err)

	var attributes map[string]tftypes.Value
	r.must(nil, object.Value.As(&attributes))
	attributes = maps.Clone(attributes)
	attributes["tags_all"] = tftypes.NewValue(attributes["tags_all"].Type(), nil)
	object.Value = tftypes.NewValue(object.Value.Type(), attributes)
	instance.Current = &object
	r.state.Instances = map[string]terraform.Instance{settingsAddress: instance}
	r.upgraded = true
}

// wantRemovalsNamed checks that the plan has named each tag that its apply removed: as an old value
// of tags or tags_all, or in a warning.
func (r *settingsRun) wantRemovalsNamed(before settings, plan *terraform.Plan) {
	shown, after := r.planWarnings.String(), r.readOutside()
	for _, change := range plan.Changes {
		shown += change.Before.String()
	}
	for name := range before.tags() {
		if after[name] == "" && !strings.Contains(shown, strconv.Quote(name)) {
			r.failf("the apply removed the tag %s, which the plan did not name", name)
		}
	}
}
