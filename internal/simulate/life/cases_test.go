package life_test

// scripts are the cases that were found by hand, each as a life of a few steps.
var scripts = map[string]string{
	"unknown trigger: keys_wo changes after the plan": `
		a add secret
		a set secret keys_wo 1
		a set secret rotate_when_changed 1
		a apply
		a set secret keys_wo 1>2
		a set secret rotate_when_changed ?2
		a apply`,
	"unknown trigger: keys_wo differs from the Secret": `
		a add secret
		a set secret keys_wo 1
		a set secret rotate_when_changed 1
		a apply
		a set secret keys_wo 2
		a set secret rotate_when_changed ?2
		a apply`,
	"unknown trigger: kept keys are dropped": `
		a add secret
		a set secret keep_previous_key true
		a set secret rotate_when_changed 1
		a apply
		a set secret rotate_when_changed 2
		a apply
		a set secret keep_previous_key false
		a set secret rotate_when_changed ?3
		a apply`,
	"unknown promote_key: kept keys are dropped": `
		a add secret
		a set secret keep_previous_key true
		a set secret rotate_when_changed 1
		a apply
		a set secret rotate_when_changed 2
		a apply
		a set secret keep_previous_key false
		a set secret promote_key ?@second
		a apply`,
	"unknown store: the published authority was rotated": `
		a add authority
		a unset authority state_dir
		a apply
		store-file adopt-a
		billet-a rotate
		store-file a
		a set authority store ?file-other
		a apply`,
	"allow_new_cluster: a key lost in the new cluster is not regenerated": `
		a add secret
		a set secret allow_new_cluster true
		a apply
		a cluster west
		a apply
		west/kube-system delete
		a apply
		a taint secret
		a apply`,
	"store-only: tainted and created first in an unknown store": `
		a add authority
		a unset authority state_dir
		a apply
		a taint authority
		a first authority
		a set authority store ?file-other
		a apply`,
	"store-only: a foreign authority": `
		a add authority
		a unset authority state_dir
		a apply
		store-file stranger
		a apply
		a pastes
		a apply`,
	"store-only: rotation and retirement": `
		a add authority
		a unset authority state_dir
		a apply
		store-file adopt-a
		billet-a rotate
		store-file a
		a apply
		billet-a retire
		store-file a
		a apply`,
	"store-only: created during a rotation": `
		a add authority
		a unset authority state_dir
		billet-a start
		billet-a rotate
		store-file a
		a apply`,
	"store-only: replaced after a rotation": `
		a add authority
		a unset authority state_dir
		a apply
		store-file adopt-a
		billet-a rotate
		store-file a
		a apply -replace=authority`,
	"unknown namespace with delete": `
		a add secret
		a set secret deletion_policy delete
		a set secret namespace kube-system
		a apply
		a set secret namespace ?kube-system
		a apply`,
	"unknown namespace and the Secret gone": `
		a add secret
		a set secret namespace kube-system
		a apply
		east/kube-system delete
		a set secret namespace ?kube-system
		a apply`,
	"unknown deployment, host and store empty": `
		a add authority
		a apply
		billet-a wipe
		store-file delete
		a set authority deployment ?0123456789abcdef0123456789abcdef
		a apply`,
	"unknown deployment and secret_id with delete_published": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		a set authority deployment ?0123456789abcdef0123456789abcdef
		a set authority store ?sm
		a apply`,
	"secret renamed without moved": `
		a add secret
		a set secret deletion_policy delete
		a apply
		a rename secret
		a apply`,
	"renamed without moved where the Secret is gone": `
		a add secret
		a apply
		a rename secret
		east/kube-system delete
		a apply -refresh=false`,
	"authority renamed without moved": `
		a add authority
		a set authority deletion_policy delete_published
		a apply
		a rename authority
		a apply`,
	"tainted by a failing provisioner": `
		a add secret
		a set secret deletion_policy delete
		a failing secret
		a apply
		a failing secret
		a apply
		a apply`,
	"tainted, then retain": `
		a add secret
		a set secret deletion_policy delete
		a failing secret
		a apply
		a set secret deletion_policy retain
		a failing secret
		a apply
		a apply`,
	"authority tainted, everything gone, and no refresh": `
		a add authority
		a apply
		a taint authority
		billet-a wipe
		store-file delete
		a apply -refresh=false`,
	"state_dir changed and the path respelled": `
		a add authority
		a set authority deletion_policy delete_published
		a apply
		a set authority state_dir b
		a set authority store file-again
		a apply`,
	"state_dir changed and the region spelled out": `
		a add authority
		a set authority store sm
		a set authority deletion_policy delete_published
		a apply
		a set authority state_dir b
		a set authority store sm-region
		a apply`,
	"a standing consent to a new key": newKey + `
		east/kube-system delete
		a apply`,
	"a standing consent to publish": `
		a add authority
		a apply
		store-file stranger
		store-file backup
		a apply
		a set authority allow_replacing_published @published
		a apply
		store-file restore
		a apply`,
	"a standing consent to replace the local one": `
		a add authority
		a apply
		store-file stranger
		a apply
		a set authority allow_replacing_local @local
		a apply
		billet-a undo
		a apply`,
	"a tainted one goes to a new store from a host that lost its authority": `
		a add authority
		a apply
		billet-a wipe
		a set authority store sm
		a taint authority
		billet-a start
		a apply -refresh=false`,
	"the answer to a rotation and the read after it are lost": `
		a add secret
		a set secret rotate_when_changed 1
		a apply
		a set secret rotate_when_changed 2
		a net PUT:1:lost GET:>PUT:failing
		a apply`,
	"the answer to a create and the read after it are lost": `
		a add secret
		a net POST:1:lost GET:>POST:failing
		a apply`,
	"the answer to a publication and the read after it are lost": `
		a add authority
		a set authority store ssm
		a net PutParameter:1:lost GetParameter:>PutParameter:failing
		a apply`,
	"the answer to PutSecretValue and the read after it are lost": `
		a add authority
		a set authority store sm
		a apply
		billet-a rotate
		a set authority publish_rotations true
		a net PutSecretValue:1:lost *:>PutSecretValue:failing
		a apply`,
	"a saved plan, and the Secret made again with the same key": `
		east/kube-system create
		a add secret
		a save
		east/kube-system remake
		a saved`,
	"a saved plan, and a second key": `
		east/kube-system create
		a add secret
		a save
		east/kube-system append
		a saved`,
	"a saved plan, and the certificate issued anew": `
		billet-a start
		a add authority
		a save
		billet-a reissue
		a saved`,
	"a saved plan, and a previous pair": `
		billet-a start
		a add authority
		a save
		billet-a rotate
		a saved`,
	"stored, and answered 500": `
		a add secret
		a net POST:1:lost-500
		a apply`,
	"a store that never answers a plan": `
		a add authority
		a set authority store sm
		a net GetSecretValue:1:hang
		a plan`,
	"this host still presents what the published copy has retired": `
		billet-a start
		a add authority
		a set authority publish_rotations true
		a apply
		billet-a rotate
		a apply
		billet-a backup
		billet-a retire
		a apply
		billet-a restore
		a plan`,
	"a previous authority that this host never had": `
		billet-a start
		billet-a rotate
		store-file a
		billet-a retire
		a add authority
		a apply`,
	"the directory gone, another authority published": `
		a add authority
		a apply
		billet-a wipe
		store-file stranger
		a apply`,
	"rotated outside, and destroyed without a refresh": `
		a add secret
		a set secret deletion_policy delete
		a apply
		east/kube-system rotate
		a destroy -refresh=false`,
	"another writer between the check and PutParameter": `
		billet-a start
		a add authority
		a set authority store ssm
		a set authority publish_rotations true
		a apply
		billet-a rotate
		a during PutParameter:1 store-ssm stranger
		a apply`,
}
