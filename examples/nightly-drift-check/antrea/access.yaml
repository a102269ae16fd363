# The drift check needs only get on one Secret. That permission also reveals the keys.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: billet-drift-check
  namespace: kube-system
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: billet-drift-check
  namespace: kube-system
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [antrea-memberlist-keys]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: billet-drift-check
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: billet-drift-check
subjects:
- kind: ServiceAccount
  name: billet-drift-check
  namespace: kube-system
