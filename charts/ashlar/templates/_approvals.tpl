{{- /* A CEL expression: whether the Workspaces `new` and `old` differ only in fields that do not make a user an author. */ -}}
{{- define "ashlar.sameContent" -}}
{{ .new }}.spec.all(key, key in ['approval', 'suspend'] ||
  (key in {{ .old }}.spec && {{ .new }}.spec[key] == {{ .old }}.spec[key])) &&
{{ .old }}.spec.all(key, key in ['approval', 'suspend'] || key in {{ .new }}.spec)
{{- end }}

{{- /* A CEL expression: whether the expression `user` names a ServiceAccount, or one of the usernames in `listed`. */ -}}
{{- define "ashlar.isAutomation" -}}
({{ .user }}.startsWith('system:serviceaccount:'){{ with .listed }} || {{ $.user }} in {{ toJson . }}{{ end }})
{{- end }}

{{- /* Selects the namespaces in a list of names. */ -}}
{{- define "ashlar.namespaceSelector" -}}
namespaceSelector:
  matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: In, values: {{ toJson . }}}
{{- end }}

{{- /*
The annotations of the chart's PlanPolicies. Helm resolves every kind before it creates anything, so only a hook can use a CRD
of the same revision. The ownership annotations let the next upgrade adopt the object. A permanent hook would be deleted and
recreated by each upgrade, and plans could be applied in between.
*/ -}}
{{- define "ashlar.policyAnnotations" -}}
{{- if and .Values.crds.install (not (.Capabilities.APIVersions.Has "ashlar.dev/v1alpha1/PlanPolicy")) -}}
annotations:
  helm.sh/hook: post-install,post-upgrade
  meta.helm.sh/release-name: {{ .Release.Name | quote }}
  meta.helm.sh/release-namespace: {{ .Release.Namespace | quote }}
{{- end }}
{{- end }}

{{- /* A CEL expression: whether a PlanApproval is a restored copy. The operator applies the same test. */ -}}
{{- define "ashlar.isCopy" -}}
({{ . }}.metadata.?labels[?'velero.io/restore-name'].hasValue() ||
  {{ . }}.metadata.?annotations[?'ashlar.dev/original-uid'].orValue({{ . }}.metadata.uid) != {{ . }}.metadata.uid)
{{- end }}
