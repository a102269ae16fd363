apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: billet-antrea-agents
rules:
- apiGroups: [crd.antrea.io]
  resources: [antreaagentinfos]
  verbs: [list]
- apiGroups: [""]
  resources: [nodes]
  verbs: [list]
