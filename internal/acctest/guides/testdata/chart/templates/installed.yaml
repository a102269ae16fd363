{{- $secret := lookup "v1" "Secret" .Release.Namespace "antrea-memberlist-keys" }}
{{- if not (dig "data" "keys" "" $secret) }}
{{- fail "Antrea would start without gossip keys" }}
{{- end }}
# This is a Secret because the test's service account may create nothing else.
apiVersion: v1
kind: Secret
metadata:
  name: chart-installed
stringData:
  memberlist-uid: {{ $secret.metadata.uid | quote }}
