{{- $values := include "ashlar.values" . | fromJson }}
{{- $isRendered := and $values.rbac.create (dig "uninstallHook" true $values) (int $values.replicaCount) }}
{{- if $isRendered }}
{{- /* Only with a cluster does this return a list. `helm template` must omit the hook, because kubectl would run it immediately. */}}
{{- $isRendered = lookup "apps/v1" "Deployment" .Release.Namespace "" }}
{{- end }}
{{- if $isRendered }}
{{- $name := include "ashlar.fullname" . | trunc 53 | trimSuffix "-" | printf "%s-uninstall" }}
{{- $account := ternary $name (include "ashlar.serviceAccount" .) $values.serviceAccount.create }}
{{- $hook := dict "helm.sh/hook" "pre-delete" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $metadata := dict "name" $name "namespace" .Release.Namespace "labels" (include "ashlar.labels" . | fromYaml) "annotations" $hook }}
{{- $selector := include "ashlar.selector" . | replace ": " "=" | replace "\n" "," }}
{{- /* Selectors for the operator's Pods must not match the hook's. Their anti-affinity could otherwise exclude every node. */}}
{{- $ownLabels := dict "app.kubernetes.io/name" $name }}
{{- $podLabels := ($values.affinity | default dict).podAntiAffinity | empty | ternary ($values.podLabels | default dict) dict }}
{{- with include "ashlar.networkPolicies" (list . $metadata $ownLabels) }}
{{- . }}
---
{{- end }}
{{- if $values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata: {{ toJson $metadata }}
---
{{- end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{ toJson $metadata }}
rules:
  - {apiGroups: [apps], resources: [deployments/scale], resourceNames: [{{ include "ashlar.fullname" . | quote }}], verbs: [patch]}
  - {apiGroups: [""], resources: [pods], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{ toJson $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $account }}, namespace: {{ quote .Release.Namespace }}}
---
# Stops the operator, so that an apply can record its changes before Helm deletes the operator's permissions.
apiVersion: batch/v1
kind: Job
{{- $_ := set $hook "helm.sh/hook-weight" "1" }}
metadata: {{ toJson $metadata }}
spec:
  backoffLimit: 2
  activeDeadlineSeconds: {{ add $values.terminationGracePeriodSeconds 300 }}
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      # A proxy sidecar would never exit.
      labels: {{ merge (dict "sidecar.istio.io/inject" "false") $ownLabels $podLabels | toJson }}
      annotations: {{ merge (dict "linkerd.io/inject" "disabled") ($values.podAnnotations | default dict) | toJson }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $account }}
      securityContext: {{ toJson $values.podSecurityContext }}
      affinity: {{ pick ($values.affinity | default dict) "nodeAffinity" | toJson }}
      {{- range $field, $value := pick $values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" "runtimeClassName" }}
      {{- if $value }}
      {{ $field }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
      containers:
        - name: stop-operator
          image: {{ include "ashlar.image" . | quote }}
          imagePullPolicy: {{ $values.image.pullPolicy }}
          args:
            - stop-operator
            - --namespace={{ .Release.Namespace }}
            - --deployment={{ include "ashlar.fullname" . }}
            - --selector={{ $selector }}
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext: {{ toJson $values.securityContext }}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {cpu: 100m, memory: 128Mi}
{{- end }}
