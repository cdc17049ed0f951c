{{- /* Without a cluster, Helm lists no kinds. `helm template` must omit these Pods, because kubectl would run them. */}}
{{- if .Capabilities.APIVersions.Has "apps/v1/Deployment" }}
{{- $values := include "ashlar.values" . | fromJson }}
{{- $jobMode := include "ashlar.jobMode" . }}
{{- $tests := dict }}

{{- $onlySidecars := and $values.sidecars (not (or $values.providerMirrors $values.providers.installation $values.providers.secret)) }}
{{- $startsProviders := and (ne $jobMode "required") (not $onlySidecars) }}
{{- $args := list }}
{{- if and $values.requireFence $startsProviders }}
{{- $args = append $args "--require-fence" }}
{{- end }}
{{- /* In a Job, local-exec needs no sandbox. */}}
{{- if and $values.allowLocalExec (has $jobMode (list "disabled" "optional")) }}
{{- $args = append $args "--allow-local-exec" }}
{{- end }}
{{- $_ := set $tests "operator" (dict "placement" $values "args" $args) }}

{{- if ne $jobMode "disabled" }}
{{- $args := list }}
{{- range $values.jobs.extraEnv }}
{{- if eq .name "ASHLAR_REQUIRE_FENCE" }}
{{- $args = ternary (list "--require-fence") list (eq (toString .value) "true") }}
{{- end }}
{{- end }}
{{- $_ := set $tests "jobs" (dict "placement" $values.jobs "args" $args) }}
{{- end }}

{{- range $subject, $test := $tests }}
{{- $name := printf "%s-test-%s" (include "ashlar.fullname" $ | trunc 49 | trimSuffix "-") $subject }}
---
# Checks one of the nodes that these Pods can run on.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  # Selectors for the operator's Pods must not match, and a proxy sidecar would never exit.
  {{- $labels := dict "app.kubernetes.io/name" $name "sidecar.istio.io/inject" "false" }}
  {{- $isRepelled := ($test.placement.affinity | default dict).podAntiAffinity }}
  labels: {{ merge $labels (empty $isRepelled | ternary ($test.placement.podLabels | default dict) dict) | toJson }}
  # The Pod remains, so that `helm test --logs` can read its log.
  {{- $annotations := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" "linkerd.io/inject" "disabled" }}
  annotations: {{ merge $annotations ($test.placement.podAnnotations | default dict) | toJson }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "ashlar.serviceAccount" $ }}
  automountServiceAccountToken: false
  securityContext: {{ toJson $values.podSecurityContext }}
  imagePullSecrets: {{ $values.imagePullSecrets | default list | toJson }}
  affinity: {{ pick ($test.placement.affinity | default dict) "nodeAffinity" | toJson }}
  {{- range $field, $value := pick $test.placement "nodeSelector" "tolerations" "priorityClassName" "runtimeClassName" }}
  {{- if $value }}
  {{ $field }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  containers:
    - name: check-node
      image: {{ include "ashlar.image" $ | quote }}
      imagePullPolicy: {{ $values.image.pullPolicy }}
      args: {{ prepend $test.args "check-node" | toJson }}
      terminationMessagePolicy: FallbackToLogsOnError
      securityContext: {{ toJson $values.securityContext }}
      resources:
        requests: {cpu: 100m, memory: 128Mi}
        limits: {cpu: 100m, memory: 128Mi}
{{- end }}
{{- end }}
