# Remove the create rule once the Secret exists. Kubernetes cannot limit create by name, and
# while the Secret is missing, this account could create it as a token Secret for any
# ServiceAccount in the namespace and then read that token.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: billet-terraform
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: billet-terraform
  namespace: kube-system
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [antrea-memberlist-keys]
  verbs: [get, update]
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: billet-terraform
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: billet-terraform
subjects:
- kind: ServiceAccount
  name: billet-terraform
  namespace: kube-system
