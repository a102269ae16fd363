package life_test

import "strings"

// consented is a script prefix that uses a consent to replace another host's published authority.
const consented = `
		a add authority
		a set authority store sm
		a apply
		b add authority
		b apply
		b set authority store sm
		b apply
		b set authority allow_replacing_published @published
		b apply`

// newKey is a script prefix that uses a consent to replace a lost key, and then restores the old
// key.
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

// boundaryScripts are hand-written scenarios that each come close to violating a rule.
var boundaryScripts = map[string]string{
	"a Secret renamed under -target restores its own key beside the old address": `
		a add secret
		a apply
		east/kube-system delete
		a rename secret
		a set secret keys_wo 1
		a apply -target=secret
		east/kube-system rotate
		east/kube-system delete
		a settle`,
	"create_before_destroy with an unknown new store mints nothing": `
		a add authority
		a unset authority state_dir
		a apply
		a set authority store ?file-other
		a first authority
		a apply -replace=authority`,
	"create_before_destroy with an unknown new store and a consent ends with an error": `
		a add authority
		a unset authority state_dir
		a apply
		a set authority allow_replacing_local @published
		a set authority store ?file-other
		a first authority
		a apply -replace=authority`,
	"create_before_destroy on a wiped host with an unknown new store and a consent ends with an error": `
		a add authority
		a apply
		a set authority allow_replacing_local @local
		billet-a wipe
		a set authority store ?file-other
		a first authority
		a apply -replace=authority`,
	"a consent still works after a replacement that failed before it replaced the host's authority": `
		a add authority
		a apply
		billet-b start
		a set authority state_dir b
		a apply
		a set authority allow_replacing_local @host-b
		a net full 6
		a apply
		a settle`,
	"a consent still works after a replacement that failed before it overwrote the store": `
		a add authority
		a set authority store sm
		a apply
		store-sm stranger
		a set authority allow_replacing_published @published
		a net PutSecretValue:+1:refused
		a apply -replace=authority
		a settle`,
	"a tainted create_before_destroy instance moves to a new host and store without a refresh": `
		a add authority
		a apply
		a set authority state_dir b
		a set authority store sm
		a first authority
		a taint authority
		a apply -refresh=false`,
	"the printed restore-secret command undoes a killed destroy": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		a destroy -killed
		a settle`,
	"a tainted Secret is renamed": `
		a add secret
		a set secret deletion_policy delete
		a failing secret
		a apply
		a rename secret
		a settle`,
	"a lost, tainted Secret is renamed": `
		a add secret
		a failing secret
		a apply
		east/kube-system delete
		a rename secret
		a settle`,
	"promote_key does not apply to a replacement": `
		a add secret
		a save
		a saved
		east/kube-system append
		a set secret promote_key @second
		a apply
		a set secret namespace antrea
		a apply`,
	"a Secret recreated with the same key is not reported as deleted": `
		a add secret
		a set secret deletion_policy delete
		a apply -refresh=false -replace=secret
		east/kube-system remake
		a removed secret
		a apply`,

	"a consent covers only the key that it names": `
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
	"a rotation replaces only the accepted key": `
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
	"an adopted Secret is not deleted": `
		east/kube-system create
		a add secret
		a set secret deletion_policy delete
		a apply
		a destroy`,
	"a retained Secret is not deleted": `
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
	"a lost authority is not minted again after the state is lost": `
		a add authority
		a apply
		billet-a lose
		store-file delete
		a lost
		a apply`,
	"an accepted authority is not minted again": `
		a add authority
		a apply
		billet-a wipe
		store-file delete
		a apply`,
	"an unreadable store is not treated as empty": `
		a add authority
		a set authority store ssm
		a apply
		b add authority
		b set authority store ssm
		b net GetParameter:+1:failing
		b apply`,
	"publishing a host's rotation requires consent": `
		a add authority
		a apply
		billet-a rotate
		a apply`,
	"a consent for one authority does not overwrite a foreign authority": `
		a add authority
		a apply
		a set authority allow_replacing_published @published
		store-file stranger
		a apply`,
	"apply publishes only what the saved plan showed": `
		a add authority
		a set authority publish_rotations true
		a apply
		billet-a rotate
		a apply
		billet-a retire
		a save
		billet-a rotate
		a saved`,
	// Renames and taints whose effect the plan cannot predict.
	"a tainted Secret is not deleted, even if Terraform is killed": `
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
	"a tainted authority's published copy is not deleted": `
		a add authority
		a set authority deletion_policy delete_published
		a apply
		a taint authority
		a apply -refresh=false -killed`,
	"a Secret is not renamed while its namespace is unknown": `
		a add secret
		a set secret deletion_policy delete
		a apply
		a rename secret
		a set secret namespace ?kube-system
		a apply`,
	"an authority is not renamed while its store is unknown": `
		a add authority
		a set authority deletion_policy delete_published
		a apply
		billet-a rotate
		a rename authority
		a set authority store ?file
		a apply`,
	"a publish whose retry is rejected may have succeeded on the first attempt": `
		a add authority
		a set authority store ssm
		a net PutParameter:1:unavailable-after GetParameter:>PutParameter:failing
		a apply`,
	// Terraform plans to destroy a resource that left the configuration before refreshing it.
	"the plan refuses to delete a key that was not accepted": `
		a add secret
		a set secret deletion_policy delete
		a apply
		east/kube-system rotate
		a drop secret
		a apply`,
	"the plan refuses to delete a published authority that was not accepted": `
		a add authority
		a set authority deletion_policy delete_published
		a apply
		store-file stranger
		a drop authority
		a apply`,
	"a lost Secret is renamed while its namespace is unknown": `
		a add secret
		a apply
		east/kube-system delete
		a rename secret
		a set secret namespace ?kube-system
		a apply`,
	"write-only credentials: renaming a lost Secret with an unknown namespace causes an error": `
		a add secret
		a connect token
		a apply
		east/kube-system delete
		a rename secret
		a set secret namespace ?kube-system
		a apply`,
	"a renamed resource finds a foreign authority after the host was reinstalled": `
		a add authority
		a apply
		a rename authority
		store-file stranger
		billet-a wipe
		a apply`,
	"the plan warns of a consent when state_dir is unknown": `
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
	"a renamed authority has an unknown store, and the host loses its authority after the plan": `
		a add authority
		a apply -refresh=false
		a set authority store ?sm
		store-sm stranger
		a rename authority
		a save -refresh=false
		billet-a lose
		a saved`,
	"a replaced authority has an unknown store, which is emptied after the plan": `
		a add authority
		a set authority store ?file
		a apply
		a first authority
		a set authority state_dir b
		a save
		store-file delete
		a saved`,
	"create_before_destroy: host and store change while the deployment is unknown": `
		a add authority
		a first authority
		a set authority deployment ?0123456789abcdef0123456789abcdef
		a apply
		a set authority store ssm-region
		a set authority state_dir b
		a apply`,
	"create_before_destroy: the host changes while deployment and store are unknown": `
		a add authority
		a first authority
		a set authority deployment ?0123456789abcdef0123456789abcdef
		a apply
		a set authority store ?ssm-region
		a set authority state_dir b
		a apply`,
	"create_before_destroy: a tainted authority has an unknown deployment and a reinstalled host": `
		a add authority
		a first authority
		a apply
		a taint authority
		billet-a wipe
		a set authority deployment ?0123456789abcdef0123456789abcdef
		a set authority store ssm
		a apply`,
	"a renamed authority has an unknown deployment and a reinstalled host": `
		a add authority
		a apply
		billet-a wipe
		a set authority deployment ?0123456789abcdef0123456789abcdef
		a set authority store file-other
		a rename authority
		a apply`,
	"a renamed authority has an unknown store that holds a foreign authority": `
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
	"a replaced authority has an unknown store that holds a foreign authority": `
		a add authority
		a set authority store ?file
		a apply
		store-file stranger
		a set authority state_dir b
		a apply`,
	"the certificate is reissued after the previous authority was retired": `
		a add authority
		billet-a start
		billet-a rotate
		a apply
		billet-a retire
		a save
		billet-a reissue
		a saved
		a settle`,
	"a new host adopts the published authority": `
		a add authority
		a apply
		b add authority
		b apply
		b plan`,

	"a consent stays spent when the resource is replaced": consented + `
		b save -replace=authority
		store-sm a
		b saved
		b apply`,
	"a consent stays spent when the resource is replaced with an unknown store": strings.Replace(
		consented, "b set authority store sm", "b set authority store ?sm", 1) + `
		b save -replace=authority
		store-sm a
		b saved
		b apply`,
	"a consent stays spent when the resource is tainted": consented + `
		b taint authority
		store-sm a
		b apply
		b apply`,

	"the host rotates after a saved plan that changes the store": `
		a add authority
		a apply
		a set authority store file-other
		a save
		billet-a rotate
		a saved
		a apply`,
	"the host rotates before an unrefreshed plan that changes the store": `
		a add authority
		a apply
		a set authority store file-other
		billet-a rotate
		a save -refresh=false
		a saved
		a apply`,
	"the next run completes a killed destroy": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		a removed authority
		a apply -killed
		a apply`,
	"the plan refuses a replacement whose delete would be refused": `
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
	"a repeated consent is counted per resource": `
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
	"allow_replacing_key stays spent when the resource is replaced": newKey + `
		a apply -replace=secret
		east/kube-system delete
		a apply`,
	"allow_replacing_key stays spent when the resource is tainted": newKey + `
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
	"a replacement keeps the published authority while STS does not respond": `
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
	"the new store's content changes after the plan": `
		a add authority
		a apply
		a set authority store file-other
		a apply
		a set authority store file
		a save
		store-file delete
		a saved
		a apply`,
	"deletion_policy changes while the published copy is being deleted": `
		a add authority
		a set authority deletion_policy delete_published
		a set authority store sm
		a apply
		a set authority deletion_policy retain
		a destroy -refresh=false -killed
		a settle`,
	"create_before_destroy: a tainted authority is replaced with consent": `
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
	"create_before_destroy: a second consent is needed": `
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
	"a create's consent does not cover an authority published after the plan": `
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
	"an authority published while the secret is being deleted survives": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		a during UpdateSecretVersionStage:1 store-sm stranger
		a destroy`,
	"a publish that races with DeleteSecret causes an error": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		a removed authority
		a during DeleteSecret:1 store-sm stranger
		a apply -refresh=false`,
	"an adopting host is refused after another host deleted the published copy": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		b add authority
		b set authority store sm
		b apply
		a destroy
		b apply`,
	"a replacement's plan uses only the information that its apply will have": `
		a add authority
		a apply
		billet-a rotate
		a apply
		a pastes
		a apply
		billet-a retire
		a apply -replace=authority`,
	"a consent stays spent when state_dir changes": `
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
	"a consent stays spent when a tainted authority is replaced without a refresh": `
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
	"an unrefreshed Secret is not replaced while its namespace is unknown": `
		a add secret
		a apply
		a first secret
		east/kube-system delete
		a set secret namespace ?kube-system
		a apply -refresh=false -replace=secret`,
	"an unrefreshed authority is not replaced while its state_dir is unknown": `
		a add authority
		a apply
		a first authority
		billet-a wipe
		store-file delete
		a set authority state_dir ?a
		a apply -refresh=false -replace=authority`,
	"the remedy for rotating and promoting at once stages the new key": `
		a add secret
		a set secret rotate_when_changed 1
		a apply
		a set secret promote_key @second
		a set secret rotate_when_changed 2
		a settle`,
	"the remedy for a refused delete also works for a tainted Secret": `
		a add secret
		a set secret deletion_policy delete
		a failing secret
		a apply
		east/kube-system rotate
		a set secret namespace ?antrea
		a settle`,
	"a failed delete is forgotten once the Secret is read again": `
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
	"a tainted Secret without a key changes namespace after state rm": `
		a add secret
		a set secret deletion_policy delete
		a set secret namespace antrea
		a apply
		east/antrea empty
		a set secret namespace kube-system
		a taint secret
		a settle`,
	"the plan and the destroy agree about a Secret that someone else recreated": `
		a add secret
		a set secret deletion_policy delete
		a apply
		b add secret
		east/kube-system delete
		b apply
		a removed secret
		a apply`,
	"a consent to a reissued certificate does not drop the previous authority": `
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
	"a plan without a refresh follows a provider crash": `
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
	"a replacement's deposed object can be removed from the state": `
		a add secret
		a set secret deletion_policy delete
		a failing secret
		a apply
		a set secret namespace antrea
		east/kube-system rotate
		a first secret
		a settle`,
	"a saved plan is valid only for the state that it was created from": `
		a add secret
		a set secret rotate_when_changed 1
		a apply
		a set secret rotate_when_changed 3
		a save
		a lost
		a apply
		a saved`,
	"the record of a spent consent is destroyed with the resource": `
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
	"a tainted authority does not adopt a foreign authority without a refresh": `
		a add authority
		a set authority store sm
		a apply
		billet-b start
		store-sm b
		billet-a wipe
		a taint authority
		a apply -refresh=false
		a settle`,
	"a lost authority is recovered from another host's state directory": `
		a add authority
		a apply
		b add authority
		b apply
		store-file delete
		billet-a lose
		a set authority state_dir b
		a apply`,
	"a lost, tainted Secret is not recreated while its namespace is unknown": `
		a add secret
		a failing secret
		a apply
		a set secret namespace ?kube-system
		east/kube-system delete
		a apply
		a settle`,
	"create_before_destroy: a lost, tainted Secret with an unknown namespace causes an error": `
		a add secret
		a failing secret
		a apply
		a first secret
		a set secret namespace ?kube-system
		east/kube-system delete
		a apply
		a settle`,
	"a forgotten Secret no longer requires consent": `
		a add secret
		a apply -refresh=false
		east/kube-system empty
		a forget secret
		a add secret
		a rename secret
		a apply`,
}
