{{- define "ashlar.jobMode" -}}
{{- $jobs := .Values.jobs | default dict }}
{{- $mode := $jobs.mode | default "disabled" }}
{{- if and $jobs.reuse (eq $mode "disabled") }}
{{- fail "jobs.reuse needs Jobs: set jobs.mode to optional, default or required" }}
{{- end }}
{{- $mode }}
{{- end }}

{{- /* The `jobs.providerCache` values and the name of the Service, as JSON. Values from an older chart lack the defaults. */ -}}
{{- define "ashlar.providerCache" -}}
{{- $values := include "ashlar.values" . | fromJson }}
{{- $service := include "ashlar.fullname" . | trunc 53 | trimSuffix "-" | printf "%s-providers" }}
{{- $cache := mergeOverwrite (dict "port" 9393 "service" $service) (dig "jobs" "providerCache" dict $values) }}
{{- if $cache.enabled }}
{{- if eq (include "ashlar.jobMode" .) "disabled" }}
{{- fail "jobs.providerCache needs Jobs: set jobs.mode to optional, default or required" }}
{{- end }}
{{- $webhooks := include "ashlar.webhooks" . | fromJson }}
{{- range $name, $port := dict "health" $values.health.port "metrics" $values.metrics.port "webhooks" (and $webhooks.enabled $webhooks.port) }}
{{- if eq (int $port) (int $cache.port) }}
{{- fail (printf "jobs.providerCache.port and %s.port are both %d: set them to different ports" $name (int $port)) }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $cache }}
{{- end }}

{{- /* The Pod template of Jobs. The operator adds each Workspace's settings to it. */ -}}
{{- define "ashlar.jobTemplate" -}}
{{- $values := include "ashlar.values" . | fromJson }}
{{- $jobs := $values.jobs }}
{{- $noEviction := dict "cluster-autoscaler.kubernetes.io/safe-to-evict" "false" "karpenter.sh/do-not-disrupt" "true" }}
metadata:
  labels: {{ merge (dict "app.kubernetes.io/name" "ashlar-job") ($jobs.podLabels | default dict) | toJson }}
  annotations: {{ mergeOverwrite $noEviction ($jobs.podAnnotations | default dict) | toJson }}
spec:
  shareProcessNamespace: true
  terminationGracePeriodSeconds: {{ int $values.terminationGracePeriodSeconds }}
  hostAliases: {{ $values.hostAliases | default list | toJson }}
  securityContext: {{ toJson $values.podSecurityContext }}
  {{- range $field, $value := pick $jobs "imagePullSecrets" "nodeSelector" "tolerations" "affinity" "priorityClassName" "runtimeClassName" }}
  {{- if $value }}
  {{ $field }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  containers:
    - name: ashlar
      image: {{ include "ashlar.image" . | quote }}
      imagePullPolicy: {{ $values.image.pullPolicy }}
      terminationMessagePolicy: FallbackToLogsOnError
      securityContext: {{ toJson $values.securityContext }}
      resources: {{ include "ashlar.resources" (list "jobs.resources" $jobs.resources) }}
      env:
        - {name: ASHLAR_CACHE_DIR, value: /cache}
        - {name: ASHLAR_SOURCE_CACHE_DIR, value: /sources}
        - {name: ASHLAR_WORK_DIR, value: /work}
        - {name: ASHLAR_SHUTDOWN_GRACE, value: {{ int $values.terminationGracePeriodSeconds | quote }}}
        {{- range $jobs.extraEnv }}
        {{- /* `helm --set` turns `true` into a Boolean, but Kubernetes needs a string. */}}
        - {{ ternary (merge (dict "value" (toString .value)) .) . (kindIs "bool" .value) | toJson }}
        {{- end }}
      volumeMounts:
        - {name: cache, mountPath: /cache}
        - {name: sources, mountPath: /sources}
        - {name: work, mountPath: /work}
        {{- range $jobs.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
  volumes:
    - {name: cache, emptyDir: {sizeLimit: {{ toJson $values.cache.sizeLimit }}}}
    - {name: sources, emptyDir: {sizeLimit: {{ toJson $values.sources.cache.sizeLimit }}}}
    - {name: work, emptyDir: {sizeLimit: {{ toJson $values.work.sizeLimit }}}}
    {{- range $jobs.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
{{- end }}

{{- /* The additional permissions that Jobs need in each namespace with Workspaces. */ -}}
{{- define "ashlar.jobRules" -}}
- apiGroups: [batch]
  resources: [jobs]
  verbs: [create]
- apiGroups: [""]
  resources: [pods]
  verbs: [list]
# A Job's ephemeral storage must be within the bounds of its namespace.
- apiGroups: [""]
  resources: [limitranges]
  verbs: [list]
# A run that waits for quota starts as soon as there is capacity.
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [list, watch]
# Only an Event shows why a Job cannot create its Pod.
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [list]
- apiGroups: [""]
  resources: [secrets]
  verbs: [patch]
# The account with which Jobs store states and plans. Its Role can grant only permissions that the operator has.
- apiGroups: [""]
  resources: [serviceaccounts]
  resourceNames: [ashlar-job]
  verbs: [create, patch]
- apiGroups: [""]
  resources: [serviceaccounts/token]
  resourceNames: [ashlar-job]
  verbs: [create]
- apiGroups: [rbac.authorization.k8s.io]
  resources: [roles, rolebindings]
  resourceNames: [ashlar-job]
  verbs: [create, patch]
{{- end }}
