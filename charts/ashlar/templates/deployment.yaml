{{- $values := include "ashlar.values" . | fromJson -}}
{{- $healthPort := int $values.health.port -}}
{{- $webhooks := include "ashlar.webhooks" . | fromJson -}}
{{- $providerCache := include "ashlar.providerCache" . | fromJson -}}
{{- $checks := include "ashlar.checks" . | fromJson -}}
{{- $network := include "ashlar.network" $values | fromYaml -}}
{{- $extra := dict "env" .Values.extraEnv "volumeMounts" .Values.extraVolumeMounts -}}
{{- include "ashlar.addNetwork" (list $extra $network) -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "ashlar.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ashlar.labels" . | nindent 4 }}
spec:
  {{- $remote := false }}
  {{- range $provider, $sidecar := .Values.sidecars }}
  {{- if $sidecar.remote }}
  {{- $remote = true }}
  {{- if gt (int $.Values.replicaCount) 1 }}
  {{- fail (printf "replicas cannot share the remote sidecar %s: set replicaCount to 1, or run the sidecar in each Pod" $provider) }}
  {{- end }}
  {{- end }}
  {{- end }}
  replicas: {{ .Values.replicaCount }}
  {{- if $remote }}
  # A new Pod would reconfigure the remote sidecar while the old Pod is still using it.
  strategy:
    type: Recreate
  {{- else }}
  # An old Pod stops only after its replacement is ready.
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 0
  {{- end }}
  selector:
    matchLabels:
      {{- include "ashlar.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "ashlar.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      # Makes the pause container PID 1, so that it reaps orphaned provider processes.
      shareProcessNamespace: true
      serviceAccountName: {{ include "ashlar.serviceAccount" . }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- with .Values.runtimeClassName }}
      runtimeClassName: {{ . }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.hostAliases }}
      hostAliases:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $values.podSecurityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: operator
          image: {{ include "ashlar.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - run
            {{- range .Values.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          env:
            - name: ASHLAR_OPERATOR_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: ASHLAR_REPLICA_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: ASHLAR_KEY_SECRET
              value: {{ include "ashlar.keySecret" . }}
            - name: ASHLAR_SERVICE_ACCOUNTS
              value: {{ include "ashlar.serviceAccountMode" . }}
            {{- with (.Values.identity | default dict).allowedNames }}
            - name: ASHLAR_SERVICE_ACCOUNT_NAMES
              value: {{ join "," . | quote }}
            {{- end }}
            {{- if ne (include "ashlar.jobMode" .) "disabled" }}
            - name: ASHLAR_JOBS
              value: {{ .Values.jobs.mode }}
            - name: ASHLAR_JOB_TEMPLATE
              value: {{ include "ashlar.jobTemplate" . | fromYaml | toJson | replace "$" "$$" | quote }}
            {{- with .Values.jobs.allowedImages }}
            - name: ASHLAR_JOB_ALLOWED_IMAGES
              value: {{ join "," . | quote }}
            {{- end }}
            {{- if .Values.jobs.reuse }}
            - name: ASHLAR_JOB_REUSE
              value: "true"
            {{- end }}
            {{- if .Values.jobs.shareProviderSecret }}
            - name: ASHLAR_JOB_SHARE_PROVIDER_SECRET
              value: "true"
            {{- end }}
            {{- if $providerCache.enabled }}
            - name: ASHLAR_JOB_PROVIDER_CACHE_ADDRESS
              value: {{ printf "[::]:%d" (int $providerCache.port) | quote }}
            - name: ASHLAR_JOB_PROVIDER_CACHE_HOST
              value: {{ $providerCache.service }}.{{ .Release.Namespace }}.svc
            {{- end }}
            {{- if $network.volumes }}
            - name: ASHLAR_JOB_CA_FILE
              value: /etc/ssl/ashlar/ca.crt
            {{- end }}
            {{- end }}
            {{- if $checks.namespace }}
            - name: ASHLAR_CHECKS_NAMESPACE
              value: {{ quote $checks.namespace }}
            - name: ASHLAR_CHECKS_ADDRESS
              value: {{ printf "[::]:%d" (int $checks.port) | quote }}
            - name: ASHLAR_CHECKS_URL
              value: http://{{ $checks.service }}.{{ .Release.Namespace }}.svc:{{ int $checks.port }}
            - name: ASHLAR_CHECKS_IMAGE
              value: {{ include "ashlar.image" . | quote }}
            - name: ASHLAR_CHECKS_MAX_CONCURRENT
              value: {{ int $checks.maxConcurrent | quote }}
            - name: ASHLAR_CHECKS_POD
              value: {{ include "ashlar.checksPod" . | quote }}
            {{- end }}
            {{- if include "ashlar.protectsNamespaces" . }}
            - name: ASHLAR_PROTECT_NAMESPACES
              value: "true"
            - name: ASHLAR_NAMESPACE_ANNOTATION_PREFIX
              value: {{ include "ashlar.annotationPrefix" . }}
            {{- if .Values.watchNamespaces }}
            - name: ASHLAR_RESCUE_BINDING
              value: {{ include "ashlar.clusterName" . }}-rescue
            {{- end }}
            {{- end }}
            - name: ASHLAR_SHUTDOWN_GRACE
              value: {{ int .Values.terminationGracePeriodSeconds | quote }}
            {{- with .Values.watchLabelSelector }}
            - name: ASHLAR_WATCH_LABEL_SELECTOR
              value: {{ quote . }}
            {{- end }}
            {{- with .Values.watchNamespaces }}
            - name: ASHLAR_NAMESPACES
              value: {{ join "," . | quote }}
            {{- end }}
            {{- with .Values.providerMirrors }}
            - name: ASHLAR_PLUGIN_MIRROR
              value: {{ join ":" . | quote }}
            {{- end }}
            - name: ASHLAR_PROVIDER_DOWNLOADS
              value: {{ $values.providers.downloads | quote }}
            {{- with .Values.providers.installation }}
            - name: ASHLAR_PROVIDER_INSTALLATION
              value: {{ ternary . (toJson .) (kindIs "string" .) | quote }}
            {{- end }}
            {{- if .Values.providers.secret }}
            - name: ASHLAR_PROVIDER_SECRET_DIR
              value: /etc/ashlar/providers
            {{- end }}
            {{- with .Values.providers.limits }}
            - name: ASHLAR_PROVIDER_CACHE_MIB
              value: {{ int .cacheMiB | quote }}
            - name: ASHLAR_PROVIDER_PACKAGE_MIB
              value: {{ int .packageMiB | quote }}
            - name: ASHLAR_PROVIDER_UNPACKED_MIB
              value: {{ int .unpackedMiB | quote }}
            - name: ASHLAR_PROVIDER_TIMEOUT
              value: {{ int .timeoutSeconds | quote }}
            {{- if and .processes (not $.Values.providers.uid) }}
            {{- fail "providers.limits.processes is enforced per user ID: set providers.uid, or set the limit to 0" }}
            {{- end }}
            - name: ASHLAR_PROVIDER_MEMORY_MIB
              value: {{ int64 .memoryMiB | quote }}
            - name: ASHLAR_PROVIDER_OPEN_FILES
              value: {{ int64 .openFiles | quote }}
            - name: ASHLAR_PROVIDER_FILE_MIB
              value: {{ int64 .fileMiB | quote }}
            - name: ASHLAR_PROVIDER_PROCESSES
              value: {{ int64 .processes | quote }}
            {{- end }}
            {{- with .Values.providers.cgroup }}
            - name: ASHLAR_PROVIDER_CGROUP_MIB
              value: {{ int64 .memoryMiB | quote }}
            - name: ASHLAR_PROVIDER_CGROUP_MILLICORES
              value: {{ int64 .millicores | quote }}
            - name: ASHLAR_PROVIDER_CGROUP_TASKS
              value: {{ int64 .tasks | quote }}
            {{- end }}
            - name: ASHLAR_PROVIDER_UID
              value: {{ int64 .Values.providers.uid | quote }}
            {{- with .Values.readOnlyFolders }}
            - name: ASHLAR_READ_ONLY
              value: {{ join ":" . | quote }}
            {{- end }}
            {{- with .Values.writableFolders }}
            - name: ASHLAR_WRITABLE
              value: {{ join ":" . | quote }}
            {{- end }}
            - name: ASHLAR_CACHE_DIR
              value: /cache
            - name: ASHLAR_WORK_DIR
              value: /work
            - name: ASHLAR_PLAN_FILES_MIB
              value: {{ int64 $values.work.planFilesMiB | quote }}
            - name: ASHLAR_CONCURRENCY_PLAN
              value: {{ .Values.concurrency.plan | quote }}
            {{- if and (hasKey .Values.concurrency "check") (ge (int .Values.concurrency.check) 0) }}
            - name: ASHLAR_CONCURRENCY_CHECK
              value: {{ int .Values.concurrency.check | quote }}
            {{- end }}
            - name: ASHLAR_CONCURRENCY_APPLY
              value: {{ .Values.concurrency.apply | quote }}
            - name: ASHLAR_CONCURRENCY_FETCH
              value: {{ .Values.concurrency.fetch | quote }}
            - name: ASHLAR_CONCURRENCY_PREVIEW
              value: {{ .Values.concurrency.preview | default 4 | quote }}
            {{- with $values.previews }}
            {{- if .requireOwnIdentity }}
            - name: ASHLAR_PREVIEWS_REQUIRE_IDENTITY
              value: "true"
            {{- end }}
            {{- if .requireJobs }}
            {{- if eq (include "ashlar.jobMode" $) "disabled" }}
            {{- fail "previews.requireJobs needs Jobs: set jobs.mode to optional, default or required" }}
            {{- end }}
            - name: ASHLAR_PREVIEWS_REQUIRE_JOBS
              value: "true"
            {{- end }}
            {{- end }}
            {{- with .Values.evaluation }}
            {{- with .maxInstances }}
            - name: ASHLAR_MAX_INSTANCES
              value: {{ int64 . | quote }}
            {{- end }}
            {{- with .maxPlannedMiB }}
            - name: ASHLAR_MAX_PLANNED_MIB
              value: {{ int64 . | quote }}
            {{- end }}
            {{- with .maxMemoryMiB }}
            - name: ASHLAR_MAX_EVALUATION_MIB
              value: {{ int64 . | quote }}
            {{- end }}
            {{- with .maxValueDepth }}
            - name: ASHLAR_MAX_VALUE_DEPTH
              value: {{ int64 . | quote }}
            {{- end }}
            {{- with .maxSeconds }}
            - name: ASHLAR_MAX_EVALUATION_SECONDS
              value: {{ int64 . | quote }}
            {{- end }}
            {{- end }}
            - name: ASHLAR_SOURCE_CACHE_DIR
              value: /sources
            {{- with .Values.sources.permittedNetworks }}
            - name: ASHLAR_PERMIT_NETWORKS
              value: {{ join "," . | quote }}
            {{- end }}
            - name: ASHLAR_PUBLIC_REGISTRY
              value: {{ .Values.sources.publicRegistry | default "terraform" | quote }}
            - name: ASHLAR_ALLOW_CROSS_NAMESPACE_REFS
              value: {{ .Values.sources.allowCrossNamespaceRefs | quote }}
            {{- with .Values.sources.limits }}
            - name: ASHLAR_SOURCE_CACHE_MIB
              value: {{ int .cacheMiB | quote }}
            - name: ASHLAR_SOURCE_PACKAGE_MIB
              value: {{ int .packageMiB | quote }}
            - name: ASHLAR_SOURCE_UNPACKED_MIB
              value: {{ int .unpackedMiB | quote }}
            - name: ASHLAR_SOURCE_FILES
              value: {{ int .files | quote }}
            - name: ASHLAR_SOURCE_GIT_MIB
              value: {{ int .gitMiB | quote }}
            - name: ASHLAR_SOURCE_TIMEOUT
              value: {{ int .timeoutSeconds | quote }}
            {{- end }}
            {{- with .Values.sidecars }}
            - name: ASHLAR_SIDECARS
              value: {{ toJson . | quote }}
            {{- end }}
            {{- with .Values.warmProviders }}
            - name: ASHLAR_WARM_IDLE
              value: {{ int .idleSeconds | quote }}
            - name: ASHLAR_WARM_AGE
              value: {{ int .ageSeconds | quote }}
            - name: ASHLAR_WARM_MIB
              value: {{ int .memoryMiB | quote }}
            - name: ASHLAR_WARM_PROVIDER_MIB
              value: {{ int .providerMiB | quote }}
            - name: ASHLAR_WARM_PER_WORKSPACE
              value: {{ int .perWorkspace | quote }}
            - name: ASHLAR_WARM_COUNT
              value: {{ int .count | quote }}
            {{- if .shareForChecks }}
            {{- if not (int .idleSeconds) }}
            {{- fail "warmProviders.shareForChecks needs process reuse: set warmProviders.idleSeconds above 0" }}
            {{- end }}
            - name: ASHLAR_WARM_SHARE_FOR_CHECKS
              value: "true"
            {{- end }}
            {{- end }}
            {{- if .Values.metrics.port }}
            - name: ASHLAR_METRICS_ADDRESS
              value: {{ printf "[::]:%d" (int .Values.metrics.port) | quote }}
            {{- end }}
            {{- with ($values.otel | default dict).endpoint }}
            - name: ASHLAR_OTLP_ENDPOINT
              value: {{ quote . }}
            {{- end }}
            {{- with ($values.notifications | default dict).address }}
            - name: ASHLAR_EVENTS_ADDRESS
              value: {{ quote . }}
            {{- end }}
            {{- if $healthPort }}
            - name: ASHLAR_HEALTH_ADDRESS
              value: {{ printf "[::]:%d" $healthPort | quote }}
            {{- end }}
            {{- if $webhooks.enabled }}
            - name: ASHLAR_WEBHOOK_ADDRESS
              value: {{ printf "[::]:%d" (int $webhooks.port) | quote }}
            {{- end }}
            {{- with ($values.console | default dict).url }}
            - name: ASHLAR_CONSOLE_URL
              value: {{ quote . }}
            {{- end }}
            - name: ASHLAR_ADMISSION_POLICY
              value: {{ include "ashlar.clusterName" . }}-identity
            - name: ASHLAR_REQUIRE_POLICY_ACCESS
              value: {{ and .Values.rbac.create $values.clusterResources | quote }}
            {{- if $values.approvals.restrictSpec }}
            - name: ASHLAR_RESTRICTED_SPEC
              value: "true"
            {{- end }}
            {{- if $values.approvals.recordAuthor }}
            - name: ASHLAR_AUTOMATION_USERS
              value: {{ prepend $values.approvals.automationUsers "system:serviceaccount:*" | join "\n" | quote }}
            {{- end }}
            - name: ASHLAR_REQUIRE_FENCE
              value: {{ .Values.requireFence | quote }}
            - name: ASHLAR_ALLOW_LOCAL_EXEC
              value: {{ .Values.allowLocalExec | quote }}
            {{- with $values.providers.allowed }}
            - name: ASHLAR_ALLOWED_PROVIDERS
              value: {{ join "," . | quote }}
            {{- end }}
            - name: RUST_LOG
              value: {{ .Values.log.filter | quote }}
            {{- with $extra.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- if or .Values.metrics.port $healthPort $webhooks.enabled $providerCache.enabled $checks.namespace }}
          ports:
            {{- if .Values.metrics.port }}
            - name: metrics
              containerPort: {{ int .Values.metrics.port }}
            {{- end }}
            {{- if and $healthPort (ne $healthPort (int .Values.metrics.port)) }}
            - name: health
              containerPort: {{ $healthPort }}
            {{- end }}
            {{- if $webhooks.enabled }}
            - name: webhooks
              containerPort: {{ int $webhooks.port }}
            {{- end }}
            {{- if $providerCache.enabled }}
            - name: providers
              containerPort: {{ int $providerCache.port }}
            {{- end }}
            {{- if $checks.namespace }}
            - name: checks
              containerPort: {{ int $checks.port }}
            {{- end }}
          {{- end }}
          {{- with include "ashlar.probes" $values | trim }}
          {{- . | nindent 10 }}
          {{- end }}
          securityContext:
            {{- include "ashlar.securityContext" $values | nindent 12 }}
          resources:
            {{- include "ashlar.resources" (list "resources" $values.resources) | fromJson | toYaml | nindent 12 }}
          volumeMounts:
            - name: cache
              mountPath: /cache
            - name: sources
              mountPath: /sources
            - name: work
              mountPath: /work
            {{- if .Values.providers.secret }}
            - name: provider-secret
              mountPath: /etc/ashlar/providers
              readOnly: true
            {{- end }}
            {{- with $extra.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- range $values.extraContainers }}
        {{- include "ashlar.addNetwork" (list . $network) }}
        {{- list . | toYaml | nindent 8 }}
        {{- end }}
      volumes:
        - name: cache
          {{- if .Values.cache.existingClaim }}
          persistentVolumeClaim:
            claimName: {{ .Values.cache.existingClaim }}
          {{- else }}
          emptyDir:
            sizeLimit: {{ .Values.cache.sizeLimit }}
          {{- end }}
        - name: sources
          {{- if .Values.sources.cache.existingClaim }}
          persistentVolumeClaim:
            claimName: {{ .Values.sources.cache.existingClaim }}
          {{- else }}
          emptyDir:
            sizeLimit: {{ .Values.sources.cache.sizeLimit }}
          {{- end }}
        - name: work
          emptyDir:
            sizeLimit: {{ .Values.work.sizeLimit }}
        {{- if .Values.providers.secret }}
        - name: provider-secret
          secret:
            secretName: {{ .Values.providers.secret }}
        {{- end }}
        {{- with $network.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
