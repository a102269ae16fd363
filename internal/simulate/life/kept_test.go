package life_test

import "strings"

// consented begins with a consent to replace what another host has published.
const consented = `
		a add authority
		a set authority store sm
		a apply
		b add authority
		b apply
		b set authority store sm
		b apply
		b pastes
		b apply`

// newKey begins with a consent to a new key, after which the old one came back.
const newKey = `
		a add secret
		a apply
		east/kube-system remember
		east/kube-system delete
		a apply
		a pastes
		a apply
		east/kube-system revert
		a apply`

// kept are rules that hold, each in the life that comes nearest to breaking it.
var kept = map[string]string{
	"the printed restore-secret command undoes a killed destroy": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		a destroy -killed
		a settle`,
	"a tainted Secret under another name": `
		a add secret
		a set secret deletion_policy delete
		a failing secret
		a apply
		a rename secret
		a settle`,
	"a lost Secret, tainted and under another name": `
		a add secret
		a failing secret
		a apply
		east/kube-system delete
		a rename secret
		a settle`,
	"a promotion is no part of a replacement": `
		a add secret
		a save
		a saved
		east/kube-system append
		a set secret promote_key @second
		a apply
		a set secret namespace antrea
		a apply`,
	"a Secret that was made anew with the same key is not said to be deleted": `
		a add secret
		a set secret deletion_policy delete
		a apply -refresh=false -replace=secret
		east/kube-system remake
		a removed secret
		a apply`,

	"a consent names one key": `
		a add secret
		a apply
		a set secret allow_replacing_key @key
		east/kube-system rotate
		a apply
		east/kube-system delete
		a apply`,
	"a rotation loses to another writer": `
		a add secret
		a set secret rotate_when_changed 1
		a apply
		a set secret rotate_when_changed 2
		a during PUT:1 east/kube-system rotate
		a apply`,
	"a rotation is of the accepted key": `
		a add secret
		a set secret rotate_when_changed 1
		a apply
		a set secret rotate_when_changed 2
		east/kube-system rotate
		a apply`,
	"a write is not sent twice": `
		a add secret
		a set secret rotate_when_changed 1
		a apply
		a set secret rotate_when_changed 2
		a net PUT:1:lost-500
		a apply`,
	"what was adopted is not deleted": `
		east/kube-system create
		a add secret
		a set secret deletion_policy delete
		a apply
		a destroy`,
	"what is retained is not deleted": `
		a add secret
		a apply
		a destroy`,
	"the published copy that was not accepted is not deleted": `
		a add authority
		a set authority deletion_policy delete_published
		a apply
		store-file stranger
		a destroy -refresh=false`,
	"the published copy is retained": `
		a add authority
		a apply
		a destroy`,
	"a lost authority is not made anew": `
		a add authority
		a apply
		billet-a lose
		store-file delete
		a lost
		a apply`,
	"an authority that was accepted is not made anew": `
		a add authority
		a apply
		billet-a wipe
		store-file delete
		a apply`,
	"a store that cannot be read is not empty": `
		a add authority
		a set authority store ssm
		a apply
		b add authority
		b set authority store ssm
		b net GetParameter:+1:failing
		b apply`,
	"a rotation on the host is published by consent": `
		a add authority
		a apply
		billet-a rotate
		a apply`,
	"a stranger is not overwritten by a consent to another": `
		a add authority
		a apply
		a set authority allow_replacing_published @published
		store-file stranger
		a apply`,
	"what was reviewed is what is done": `
		a add authority
		a set authority publish_rotations true
		a apply
		billet-a rotate
		a apply
		billet-a retire
		a save
		billet-a rotate
		a saved`,
	// A rename and a taint, where no plan could know.
	"a tainted Secret is not deleted, also when Terraform dies in between": `
		a add secret
		a set secret deletion_policy delete
		a apply
		a taint secret
		a apply -refresh=false -killed`,
	"a tainted Secret is kept while its namespace is not known": `
		a add secret
		a set secret deletion_policy delete
		a failing secret
		a apply
		a set secret namespace ?kube-system
		a apply`,
	"a tainted authority is not withdrawn": `
		a add authority
		a set authority deletion_policy delete_published
		a apply
		a taint authority
		a apply -refresh=false -killed`,
	"a Secret is not renamed to what is not known yet": `
		a add secret
		a set secret deletion_policy delete
		a apply
		a rename secret
		a set secret namespace ?kube-system
		a apply`,
	"an authority is not renamed to a store that is not known yet": `
		a add authority
		a set authority deletion_policy delete_published
		a apply
		billet-a rotate
		a rename authority
		a set authority store ?file
		a apply`,
	"a publication that was refused the second time may have been carried out the first time": `
		a add authority
		a set authority store ssm
		a net PutParameter:1:unavailable-after GetParameter:>PutParameter:failing
		a apply`,
	// Terraform plans the end of what is in no configuration before it refreshes it.
	"the plan refuses to delete another key than the accepted one": `
		a add secret
		a set secret deletion_policy delete
		a apply
		east/kube-system rotate
		a drop secret
		a apply`,
	"the plan refuses to withdraw another authority than the accepted one": `
		a add authority
		a set authority deletion_policy delete_published
		a apply
		store-file stranger
		a drop authority
		a apply`,
	"a lost key is made anew under a new name that is not known yet": `
		a add secret
		a apply
		east/kube-system delete
		a rename secret
		a set secret namespace ?kube-system
		a apply`,
	"a renamed resource adopts another authority than the accepted one": `
		a add authority
		a apply
		a rename authority
		store-file stranger
		billet-a wipe
		a apply`,
	"a consent is warned of where nothing could be looked at": `
		a add authority
		a apply
		a taint authority
		store-file stranger
		a set authority state_dir ?a
		a set authority allow_replacing_local @local
		a apply`,
	"a tainted Secret that is gone stays in the state": `
		a add secret
		a apply
		a taint secret
		east/kube-system delete
		a apply -refresh=false
		a apply`,
	"a tainted authority that is gone stays in the state": `
		a add authority
		a apply
		a taint authority
		billet-a wipe
		store-file delete
		a apply -refresh=false
		a apply`,
	"a tainted Secret at two addresses, with a moved block that has no effect": `
		a add secret
		a set secret deletion_policy delete
		a failing secret
		a apply
		a rename secret
		a apply -target=secret -replace=secret
		a move secret
		a settle`,
	"a renamed object at a store that is not known, whose host lost its authority since the plan": `
		a add authority
		a apply -refresh=false
		a set authority store ?sm
		store-sm stranger
		a rename authority
		a save -refresh=false
		billet-a lose
		a saved`,
	"a replaced object at a store that is not known, which is empty since the plan": `
		a add authority
		a set authority store ?file
		a apply
		a first authority
		a set authority state_dir b
		a save
		store-file delete
		a saved`,
	"another place for a deployment that is not known, created first": `
		a add authority
		a first authority
		a set authority deployment ?0123456789abcdef0123456789abcdef
		a apply
		a set authority store ssm-region
		a set authority state_dir b
		a apply`,
	"another place, and neither deployment nor store known, created first": `
		a add authority
		a first authority
		a set authority deployment ?0123456789abcdef0123456789abcdef
		a apply
		a set authority store ?ssm-region
		a set authority state_dir b
		a apply`,
	"a tainted object whose deployment is not known, created first on a host that lost it": `
		a add authority
		a first authority
		a apply
		a taint authority
		billet-a wipe
		a set authority deployment ?0123456789abcdef0123456789abcdef
		a set authority store ssm
		a apply`,
	"a renamed object whose deployment is not known, and a host that lost its authority": `
		a add authority
		a apply
		billet-a wipe
		a set authority deployment ?0123456789abcdef0123456789abcdef
		a set authority store file-other
		a rename authority
		a apply`,
	"a renamed object at a store that is not known, which holds another authority": `
		a add authority
		a set authority store ssm
		a apply
		b add authority
		b set authority store ssm
		billet-b start
		billet-a wipe
		b set authority allow_replacing_published @published
		b apply
		a rename authority
		a set authority store ?ssm
		a apply`,
	"a replaced object at a store that is not known, which holds another authority": `
		a add authority
		a set authority store ?file
		a apply
		store-file stranger
		a set authority state_dir b
		a apply`,
	"a certificate that is issued anew after the previous authority was retired": `
		a add authority
		billet-a start
		billet-a rotate
		a apply
		billet-a retire
		a save
		billet-a reissue
		a saved
		a settle`,
	"a new host adopts": `
		a add authority
		a apply
		b add authority
		b apply
		b plan`,

	"a consent is spent when its object is replaced": consented + `
		b save -replace=authority
		store-sm a
		b saved
		b apply`,
	"a consent is spent when its object is replaced at a store that is not known": strings.Replace(
		consented, "b set authority store sm", "b set authority store ?sm", 1) + `
		b save -replace=authority
		store-sm a
		b saved
		b apply`,
	"a consent is spent when its object is tainted": consented + `
		b taint authority
		store-sm a
		b apply
		b apply`,

	"a rotation on the host while a saved plan changes the store": `
		a add authority
		a apply
		a set authority store file-other
		a save
		billet-a rotate
		a saved
		a apply`,
	"a rotation before a plan without refresh changes the store": `
		a add authority
		a apply
		a set authority store file-other
		billet-a rotate
		a save -refresh=false
		a saved
		a apply`,
	"a destroy that was killed is ended by the next": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		a removed authority
		a apply -killed
		a apply`,
	"what a replacement would not delete, its plan refuses": `
		a add authority
		a set authority deletion_policy delete_published
		a apply
		b add authority
		b apply
		billet-b rotate
		b set authority publish_rotations true
		b apply
		a set authority store file-other
		a apply -replace=authority`,
	"a consent for another time counts for its own object": `
		a add authority
		a apply
		b add authority
		b apply
		billet-b reissue
		b apply
		b pastes
		b apply
		a apply
		a pastes
		a apply
		a set authority state_dir b
		a settle`,
	"a consent to a new key is spent when its object is replaced": newKey + `
		a apply -replace=secret
		east/kube-system delete
		a apply`,
	"a consent to a new key is spent when its object is tainted": newKey + `
		a taint secret
		a apply
		east/kube-system delete
		a apply`,
	"a replacement whose deployment is not known deletes nothing": `
		a add authority
		a set authority deletion_policy delete_published
		a apply
		a set authority state_dir b
		a set authority deployment ?0123456789abcdef0123456789abcdef
		a set authority store ssm-region
		a apply`,
	"a published authority is kept for its replacement while STS is silent": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		b add authority
		b set authority store sm
		b apply -killed
		a apply
		b net rate 24 600
		b apply -refresh=false -target=authority
		b apply
		a taint authority
		a net rate 31 530
		a apply
		a apply -refresh=false`,
	"what the new store holds changes after the plan": `
		a add authority
		a apply
		a set authority store file-other
		a apply
		a set authority store file
		a save
		store-file delete
		a saved
		a apply`,
	"the terms of an authority change while its published copy is on its way out": `
		a add authority
		a set authority deletion_policy delete_published
		a set authority store sm
		a apply
		a set authority deletion_policy retain
		a destroy -refresh=false -killed
		a settle`,
	"a tainted authority is replaced by a consent, its new object first": `
		a add authority
		a set authority deletion_policy delete_published
		a apply
		a taint authority
		store-file stranger
		a set authority state_dir ?a
		billet-a rotate
		a set authority allow_replacing_published @published
		a first authority
		a apply -refresh=false
		a apply`,
	"a second consent while the new object comes first": `
		a add authority
		a first authority
		a apply
		billet-a reissue
		a apply
		a pastes
		a apply
		billet-a rotate
		a taint authority
		a settle`,
	"a consent replaces nothing that came after the plan of a new object": `
		a add authority
		a set authority store ssm
		a apply
		b add authority
		b apply
		store-file a
		b set authority allow_replacing_published @published
		store-file b
		b lost
		b save
		store-file a
		b saved`,
	"a publish while a secret is being deleted stays": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		a during UpdateSecretVersionStage:1 store-sm stranger
		a destroy`,
	"a publish at the moment of a deletion is an error": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		a removed authority
		a during DeleteSecret:1 store-sm stranger
		a apply -refresh=false`,
	"a host that adopted is refused when another one has deleted the copy": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		b add authority
		b set authority store sm
		b apply
		a destroy
		b apply`,
	"what replaces an authority is planned without the memory that apply will not have": `
		a add authority
		a apply
		billet-a rotate
		a apply
		a pastes
		a apply
		billet-a retire
		a apply -replace=authority`,
	"a consent is spent for the next directory, too": `
		a add authority
		a set authority store ssm
		a apply
		b add authority
		b set authority store ssm
		b apply
		a set authority allow_replacing_local @local
		store-ssm stranger
		a apply
		a set authority state_dir b
		a apply`,
	"a consent is spent for what replaces a tainted authority without a refresh, too": `
		a add authority
		a set authority store ssm
		a save
		a saved
		b add authority
		b set authority store ssm
		billet-b start
		b apply
		b paste
		b apply
		b taint authority
		store-ssm a
		b apply -refresh=false`,
	"a Secret that nobody looks at is not replaced at a place that is not known yet": `
		a add secret
		a apply
		a first secret
		east/kube-system delete
		a set secret namespace ?kube-system
		a apply -refresh=false -replace=secret`,
	"an authority that nobody looks at is not replaced at a place that is not known yet": `
		a add authority
		a apply
		a first authority
		billet-a wipe
		store-file delete
		a set authority state_dir ?a
		a apply -refresh=false -replace=authority`,
	"what is offered instead of a rotation and a promotion at once puts the new key behind": `
		a add secret
		a set secret rotate_when_changed 1
		a apply
		a set secret promote_key @second
		a set secret rotate_when_changed 2
		a settle`,
	"the way out of a refused delete holds for a tainted Secret, too": `
		a add secret
		a set secret deletion_policy delete
		a failing secret
		a apply
		east/kube-system rotate
		a set secret namespace ?antrea
		a settle`,
	"a refused delete is forgotten once the Secret was seen again": `
		a add secret
		a set secret deletion_policy delete
		a apply
		east/kube-system deny
		a removed secret
		a net DELETE:1:gateway-after
		a apply
		a add secret
		east/kube-system calm
		a apply
		east/kube-system delete
		a apply`,
	"a tainted Secret without a key that is to be elsewhere is forgotten by hand": `
		a add secret
		a set secret deletion_policy delete
		a set secret namespace antrea
		a apply
		east/antrea empty
		a set secret namespace kube-system
		a taint secret
		a settle`,
	"the plan tells of another Secret as the destroy will": `
		a add secret
		a set secret deletion_policy delete
		a apply
		b add secret
		east/kube-system delete
		b apply
		a removed secret
		a apply`,
	"a consent to another certificate drops no previous authority": `
		a add authority
		a apply
		billet-a rotate
		a apply
		a pastes
		a apply
		billet-a reissue
		a removed authority
		a destroy
		a add authority
		billet-a retire
		a settle`,
	"a state of a killed run is refreshed before it is planned from": `
		a add authority
		a apply
		billet-a reissue
		a net die-after 6
		a apply
		a pastes
		a apply
		a save -refresh=false
		billet-a rotate
		a saved`,
	"the old half of a replacement can be forgotten": `
		a add secret
		a set secret deletion_policy delete
		a failing secret
		a apply
		a set secret namespace antrea
		east/kube-system rotate
		a first secret
		a settle`,
	"a plan is for the state that it was made from": `
		a add secret
		a set secret rotate_when_changed 1
		a apply
		a set secret rotate_when_changed 3
		a save
		a lost
		a apply
		a saved`,
	"the count of a consent goes with its object": `
		a add authority
		a apply
		a set authority store sm-region
		a apply
		billet-a rotate
		a apply
		a pastes
		a apply
		a destroy
		a apply
		a set authority store ?file
		a apply`,
	"a tainted authority is not replaced by a stranger without a refresh": `
		a add authority
		a set authority store sm
		a apply
		billet-b start
		store-sm b
		billet-a wipe
		a taint authority
		a apply -refresh=false
		a settle`,
	"an authority that was lost here is taken from another directory": `
		a add authority
		a apply
		b add authority
		b apply
		store-file delete
		billet-a lose
		a set authority state_dir b
		a apply`,
	"a tainted Secret that is lost is not made anew at a place that is not known": `
		a add secret
		a failing secret
		a apply
		a set secret namespace ?kube-system
		east/kube-system delete
		a apply
		a settle`,
	"a lost tainted Secret with an unknown namespace that is created first ends in an error": `
		a add secret
		a failing secret
		a apply
		a first secret
		a set secret namespace ?kube-system
		east/kube-system delete
		a apply
		a settle`,
	"what Terraform was told to forget is no longer asked about": `
		a add secret
		a apply -refresh=false
		east/kube-system empty
		a forget secret
		a add secret
		a rename secret
		a apply`,
}
