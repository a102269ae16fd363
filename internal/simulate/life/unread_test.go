package life_test

// unreadScripts are hand-written scenarios in which the provider cannot read: a refresh fails and
// is saved to the state, or aws.metadata_only is set.
var unreadScripts = map[string]string{
	"failed refresh: the readable store shows a rotation": `
		a add authority
		a apply
		store-file adopt-b
		billet-b rotate
		store-file b
		billet-a backup
		billet-a corrupt
		a apply -refresh-only
		billet-a restore
		store-file delete
		a apply`,
	"failed refresh: the store shows a rotation, and is then unreadable itself": `
		a add authority
		a apply
		store-file adopt-b
		billet-b rotate
		store-file b
		billet-a backup
		billet-a corrupt
		a apply -refresh-only
		billet-a restore
		store-file corrupt
		a apply -refresh-only
		store-file delete
		a settle`,
	"own connection: the Secret is recreated after a saved plan with an unknown namespace": `
		a add secret
		a connect kubeconfig
		a set secret annotations x
		a set secret namespace ?kube-system
		a apply
		a save
		east/kube-system remake
		a saved`,
	"write-only credentials: the Secret is recreated with the same key": `
		a add secret
		a connect token
		a apply
		east/kube-system remake
		a apply`,
	"a tainted resource with a lost key changes its connection without a refresh": `
		a add secret
		a apply
		b add secret
		b failing secret
		b set secret keys_wo 1
		b apply
		east/kube-system delete
		b connect token
		b apply -refresh=false`,
	"changed connection: the refresh finds a foreign key lost": `
		a add secret
		a set secret keys_wo 1
		a apply
		east/kube-system rotate
		a apply -refresh-only
		east/kube-system empty
		a connect kubeconfig
		a apply`,
	"changed connection: without a refresh, only the accepted key is protected": `
		a add secret
		a set secret keys_wo 1
		a apply
		east/kube-system rotate
		a apply -refresh-only
		east/kube-system empty
		a connect kubeconfig
		a apply -refresh=false`,
	"changed connection: the Secret is deleted right after the refresh": `
		a add secret
		a connect kubeconfig
		a set secret keys_wo 1
		a apply
		east/kube-system rotate
		a apply -refresh-only
		a connect provider
		a during GET:2 east/kube-system delete
		a apply`,
	"changed connection: a tainted resource with write-only credentials is replaced without a refresh": `
		a add secret
		a failing secret
		a connect token
		a apply
		a connect kubeconfig
		a apply -refresh=false
		a settle`,
	"a provider crash erases a foreign key that was lost": `
		a add secret
		a apply
		east/kube-system rotate
		a apply -refresh-only
		east/kube-system delete
		east/kube-system quota
		a apply
		a pastes
		a net die-after 3
		a apply
		a settle`,
	"failed refresh: a foreign key is recorded, and then lost": `
		a add secret
		a connect kubeconfig
		a set secret keys_wo 1
		a apply
		east/kube-system rotate
		a apply -refresh-only
		a outage refused
		a apply -refresh-only
		a apply -refresh-only
		a outage none
		east/kube-system delete
		a apply
		a pastes
		a apply`,
	"failed refresh: the key is lost, and the connection changes": `
		a add secret
		a connect kubeconfig
		a set secret keys_wo 1
		a apply
		east/kube-system rotate
		a apply -refresh-only
		a provider unknown
		a outage failing
		a apply -refresh-only
		a provider known
		a outage none
		east/kube-system delete
		a connect kubeconfig-again
		a apply
		a settle`,
	"failed refresh: an unknown cluster, and then a foreign rotation": `
		a add secret
		a set secret deletion_policy delete
		a apply
		a provider unknown
		a apply -refresh-only
		a provider known
		east/kube-system rotate
		a destroy -refresh=false
		a settle`,
	"failed refresh: the Secret is destroyed": `
		a add secret
		a set secret deletion_policy delete
		a connect kubeconfig
		a apply
		a outage refused
		a apply -refresh-only
		a outage none
		a destroy`,
	"failed refresh: a published rotation is recorded, and then deleted": `
		a add authority
		a set authority store ssm
		a apply
		store-ssm adopt-b
		billet-b rotate
		store-ssm b
		a apply -refresh-only
		a outage refused
		a apply -refresh-only
		a outage none
		store-ssm delete
		a apply`,
	"failed refresh: the store has changed": `
		a add authority
		a set authority store sm
		a apply
		store-sm stranger
		a outage cut
		a apply -refresh-only
		a outage none
		a settle`,
	"failed refresh: the host is damaged during a rotation": `
		a add authority
		a set authority publish_rotations true
		a apply
		billet-a rotate
		a apply
		billet-a backup
		billet-a corrupt
		a apply -refresh-only
		billet-a restore
		billet-a retire
		a settle`,
	"metadata_only: unchanged, rotated and accepted": `
		a add authority
		a set authority store sm
		a unset authority state_dir
		a apply
		a metadata-only variable
		a plan -refresh-only
		store-sm adopt-a
		billet-a rotate
		store-sm a
		a apply -refresh-only
		a plan
		a metadata-only off
		a apply
		a metadata-only argument
		a plan -refresh-only`,
	"metadata_only: a provider crash erases the recorded version": `
		a add authority
		a set authority store sm
		a unset authority state_dir
		a apply
		a provider unknown
		a apply -refresh-only
		a net die-after 2
		a apply -refresh=false
		a provider known
		a metadata-only argument
		a apply
		a metadata-only off
		a apply -refresh-only
		a metadata-only argument
		a apply`,
	"metadata_only: a destroy is saved, and applied by a role that may read": `
		a add authority
		a set authority store sm
		a unset authority state_dir
		a set authority deletion_policy delete_published
		a apply
		a metadata-only variable
		a save -destroy
		a saved
		a save -destroy
		a metadata-only off
		a saved`,
}
