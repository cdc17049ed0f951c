{{- $values := include "ashlar.values" . | fromJson }}
{{- $console := include "ashlar.console" . | fromJson }}
{{- if $console.enabled }}
{{- $name := include "ashlar.consoleName" . }}
{{- $oidc := $console.oidc }}
{{- $host := urlParse $console.url | pluck "hostname" | first }}
{{- $network := include "ashlar.network" (omit $values "extraEnv") | fromYaml }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "ashlar.consoleMetadata" . | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "ashlar.consoleMetadata" . | nindent 2 }}
spec:
  replicas: {{ int $console.replicaCount }}
  selector:
    matchLabels:
      {{- include "ashlar.consoleSelector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "ashlar.consoleLabels" . | fromYaml) ($console.podLabels | default dict) | toYaml | nindent 8 }}
      {{- with $console.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: {{ $console.readOnly | default false }}
      securityContext: {{ toJson $values.podSecurityContext }}
      {{- range $field, $value := pick $values "imagePullSecrets" "nodeSelector" "tolerations" "hostAliases" }}
      {{- if $value }}
      {{ $field }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
      {{- with ($values.affinity | default dict).nodeAffinity }}
      affinity: {{ dict "nodeAffinity" . | toJson }}
      {{- end }}
      containers:
        - name: console
          image: {{ include "ashlar.image" . | quote }}
          imagePullPolicy: {{ $values.image.pullPolicy }}
          args:
            - serve-console
            {{- $flags := dict "url" $console.url "issuer" $oidc.issuer "client-id" $oidc.clientID "scopes" (join "," $oidc.scopes) }}
            {{- with $values.watchNamespaces }}
            {{- $_ := set $flags "namespaces" (join "," .) }}
            {{- end }}
            {{- if $oidc.secretName }}
            {{- $_ := set $flags "secret-dir" "/etc/ashlar/console" }}
            {{- end }}
            {{- if $console.readOnly }}
            - --read-only
            {{- $flags = merge $flags (dict "username-claim" $oidc.usernameClaim "username-prefix" $oidc.usernamePrefix "groups-claim" $oidc.groupsClaim "groups-prefix" $oidc.groupsPrefix) }}
            {{- end }}
            {{- range $flag, $value := $flags }}
            - {{ printf "--%s=%s" $flag ($value | default "") | quote }}
            {{- end }}
          {{- with $network.env }}
          env: {{ toJson . }}
          {{- end }}
          ports:
            - {name: http, containerPort: 8470}
          readinessProbe:
            httpGet: {path: /healthz, port: http}
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext: {{ toJson $values.securityContext }}
          resources: {{ toJson $console.resources }}
          {{- $mounts := $network.volumeMounts | default list }}
          {{- $volumes := $network.volumes | default list }}
          {{- with $oidc.secretName }}
          {{- $mounts = append $mounts (dict "name" "oidc" "mountPath" "/etc/ashlar/console" "readOnly" true) }}
          {{- $secret := dict "secretName" . }}
          {{- if gt (int $console.replicaCount) 1 }}
          {{- /* The Pod does not start if the key is missing. */}}
          {{- $required := dict "secretName" . "items" (list (dict "key" "cookieKey" "path" "cookieKey")) }}
          {{- $mounts = append $mounts (dict "name" "cookie-key" "mountPath" "/etc/ashlar/required" "readOnly" true) }}
          {{- $volumes = append $volumes (dict "name" "cookie-key" "secret" $required) }}
          {{- end }}
          {{- $volumes = append $volumes (dict "name" "oidc" "secret" $secret) }}
          {{- end }}
          {{- if not $console.readOnly }}
          {{- /* The usual files of a ServiceAccount, without its token. */}}
          {{- $sources := list (dict "configMap" (dict "name" "kube-root-ca.crt")) (dict "downwardAPI" (dict "items" (list (dict "path" "namespace" "fieldRef" (dict "fieldPath" "metadata.namespace"))))) }}
          {{- $mounts = append $mounts (dict "name" "api-server" "mountPath" "/var/run/secrets/kubernetes.io/serviceaccount" "readOnly" true) }}
          {{- $volumes = append $volumes (dict "name" "api-server" "projected" (dict "sources" $sources)) }}
          {{- end }}
          volumeMounts:
            {{- toYaml $mounts | nindent 12 }}
      volumes:
        {{- toYaml $volumes | nindent 8 }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "ashlar.consoleMetadata" . | nindent 2 }}
spec:
  selector:
    {{- include "ashlar.consoleSelector" . | nindent 4 }}
  ports:
    - {name: http, port: 8470, targetPort: http}
{{- if $console.ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "ashlar.consoleMetadata" . | nindent 2 }}
  {{- with $console.ingress.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $console.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $console.ingress.tlsSecretName }}
  tls:
    - {secretName: {{ quote . }}, hosts: [{{ quote $host }}]}
  {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: {{ $name }}, port: {name: http}}
{{- end }}
{{- if $console.httpRoute.enabled }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  {{- include "ashlar.consoleMetadata" . | nindent 2 }}
spec:
  parentRefs: {{ toJson $console.httpRoute.parentRefs }}
  hostnames: [{{ quote $host }}]
  rules:
    - backendRefs: [{name: {{ $name }}, port: 8470}]
{{- end }}
{{- end }}
