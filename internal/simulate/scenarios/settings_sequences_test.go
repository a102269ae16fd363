package scenarios_test

import (
	"strings"
	"testing"
)

// These sequences are too rare for a quick random run. Each runs on a secret, which has every
// setting.
var settingsSequences = map[string]string{
	"a denied repair stays in the plan": `default a=1; create
		aws a=2; apply, denied tag
		apply`,
	"a replacement keeps managing": `default a=1; own kms_key_id=1; create
		default a=2; own kms_key_id=; replace
		aws a=; apply`,
	"a move keeps managing": `default a=1; create
		move to copy`,
	"a deleted override gives way to the default": `default a=1; own a=2; create
		aws a=; refresh-only
		own a=; apply`,
	"undone drift is ours again": `own a=1; own description=1; own kms_key_id=1; create
		aws a=2; aws description=2; aws kms_key_id=2; refresh-only
		aws a=1; aws description=1; aws kms_key_id=1; own a=; own description=; own kms_key_id=; apply`,
	"a copied value is not ours": `own a=1; own description=1; create
		aws a=2; aws description=2; own a=2; own description=2; apply
		own a=; own description=; apply`,
	"a denied first write is sent again": `create
		default a=1; apply, denied tag
		other update`,
	"a denied own tag is recorded as absent": `create
		aws a=2; own a=1; apply, denied tag`,
	"an adoption is left alone until the key changes": `create
		default a=1; adopt
		other update
		replace
		own kms_key_id=1; apply`,
	"an import is left alone until a default is added": `create
		default a=1; default b=1; import
		default b=; other update
		default b=2; apply`,
	"an import with the store's key": `own kms_key_id=1; create
		default a=1; import`,
	"a denied removal stays in the plan": `default a=1; own b=1; create
		default a=; own b=; apply, denied untag
		refresh=false, denied untag
		own b=1; apply`,
	"a denied key change fails": `own kms_key_id=1; create
		own kms_key_id=2; own a=1; own description=1; apply, denied update
		own kms_key_id=; apply`,
	"a failed apply records the old key without a refresh": `own kms_key_id=1; create
		own kms_key_id=; apply, denied update
		own kms_key_id=1; refresh=false`,
	"a denied description does not stop the tags": `create
		own description=1; default a=1; apply, denied update`,
	"an update without a refresh": `default a=1; own b=1; create
		aws a=2; own b=2; refresh=false
		aws b=1; own b=; refresh=false`,
	"a removal without a refresh": `own description=1; own kms_key_id=1; create
		aws description=2; aws kms_key_id=2; own description=; own kms_key_id=; refresh=false`,
	"a default in agreement becomes ours": `create
		aws a=1; default a=1; default b=1; apply, denied tag
		default a=; apply`,
	"a replacement postpones a key that the store has": `create
		aws kms_key_id=1; own kms_key_id=1; replace`,
	"a postponed key ends an adoption's exemption": `create
		default a=1; adopt
		own kms_key_id=1; replace`,
	"an upgrade remembers a denied default": `create
		default a=1; apply, denied tag
		default a=; apply
		default a=1; upgrade`,
	"an update with nothing to send leaves unseen drift": `own b=1; create
		own a=1; apply, denied tag
		aws b=; own a=; refresh=false`,
	"a respelled upgrade plans empty": `default a=1; create
		upgrade
		respell`,
	"an upgrade names a removal without a refresh": `default a=1; default b=1; create
		upgrade
		default b=; refresh=false`,
	"an unknown key of an upgraded state is the same key": `default a=1; own kms_key_id=1; create
		upgrade
		unknown arguments`,
	"an unknown key may end an adoption's exemption": `own kms_key_id=1; create
		default a=1; adopt
		unknown arguments
		own kms_key_id=2; unknown arguments`,
	"an adoption with a different key": `own kms_key_id=1; create
		own kms_key_id=2; default a=1; adopt
		apply`,
	"an adoption explains a denial beside a different key": `create
		own kms_key_id=1; own a=1; adopt, denied tag`,
	"an adoption finds the default key": `create
		own kms_key_id=1; adopt
		own kms_key_id=; apply`,
	"an own tag that repeats an assumed default is written at once": `create
		own a=1; default a=1; import`,
	"an own tag after an adoption writes every assumed default": `create
		aws a=1; aws b=2; default a=1; default b=1; adopt
		own a=1; refresh=false`,
	"a denied write of assumed defaults keeps only the own tag in the plan": `create
		own a=1; default a=1; default b=1; import, denied tag
		aws a=1; apply`,
	"the revert of a denied removal plans empty": `own a=1; create
		own a=; apply, denied untag
		own a=1; apply`,
	"a tag that is gone from both sides is no longer read": `default a=1; create
		default a=; aws a=; apply
		aws a=1; apply`,
	"a deleted own tag is still read as a default": `own a=1; create
		default a=1; aws a=; apply, denied tag
		aws a=1; refresh-only`,
	"an unseen change of the key waits for a refresh": `own kms_key_id=1; create
		aws kms_key_id=2; own a=1; refresh=false
		apply`,
	"a denied repair of unseen drift is recorded as absent": `own a=1; create
		default b=1; aws a=2; refresh=false, denied tag
		apply`,
}

func TestStoreSettings_FollowTheModelInRareSequences(t *testing.T) {
	t.Parallel()
	for name, sequence := range settingsSequences {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newSettingsRun(t, newEnvironment(t, t.TempDir()), awsStores[0])
			for line := range strings.Lines(sequence) {
				r.step(parseStep(line))
			}
		})
	}
}
