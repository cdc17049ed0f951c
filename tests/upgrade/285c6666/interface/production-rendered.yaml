---
# Source: ashlar/templates/pdb.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ashlar
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: ashlar
      app.kubernetes.io/instance: ashlar

---
# Source: ashlar/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"

---
# Source: ashlar/templates/namespace-annotations.yaml
# Lets the operator write the annotations that protect namespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-annotate-namespaces
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
rules:
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [patch]
---
# Source: ashlar/templates/policy-rbac.yaml
# Lets the operator read cluster-scoped settings and write their status, and read namespace labels and the admission policies.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-policies
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
rules:
  - apiGroups: [ashlar.dev]
    resources: [planpolicies]
    verbs: [list, watch]
  - apiGroups: [ashlar.dev]
    resources: [clusterproviderconfigs]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [planpolicies/status, clusterproviderconfigs/status]
    verbs: [update]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [ashlar-identity, ashlar-identity-operations]
    verbs: [get]
  # Their status shows whether the deletion of a Workspace is part of a rename or a move.
  - apiGroups: [argoproj.io]
    resources: [applications]
    verbs: [get, list]
  - apiGroups: [kustomize.toolkit.fluxcd.io]
    resources: [kustomizations]
    verbs: [get, list]
---
# Source: ashlar/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-workspaces
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [get, list, watch, patch]
  - apiGroups: [ashlar.dev]
    resources: [workspaces/status]
    verbs: [update]
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, create, delete]
  - apiGroups: [ashlar.dev]
    resources: [runs]
    verbs: [get, list, create, patch, delete]
  # The operator creates a PlanApproval only as a dry run, to test the admission policy. It patches only an annotation.
  - apiGroups: [ashlar.dev]
    resources: [planapprovals]
    verbs: [list, watch, create, patch, delete]
  # The same holds for an Operation.
  - apiGroups: [ashlar.dev]
    resources: [operations]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [ashlar.dev]
    resources: [operations/status]
    verbs: [patch]
  - apiGroups: [ashlar.dev]
    resources: [providerconfigs]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [providerconfigs/status, planapprovals/status]
    verbs: [update]
  - apiGroups: [ashlar.dev]
    resources: [repositories, notifiers]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [pullrequests]
    verbs: [get, list, watch, create, delete]
  - apiGroups: [ashlar.dev]
    resources: [repositories/status, notifiers/status, pullrequests/status]
    verbs: [update, patch]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch, create, update]
  # The operator reads inputs from Secrets, and stores states, journals, plans and outputs in them.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, update, delete]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update, delete]
  # The status of a Flux source contains the URL of its artifact.
  - apiGroups: [source.toolkit.fluxcd.io]
    resources: [gitrepositories, ocirepositories, buckets, externalartifacts]
    verbs: [get, list, watch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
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
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [impersonate]
    resourceNames: ["terraform"]
  - apiGroups: [""]
    resources: [serviceaccounts/token]
    verbs: [create]
    resourceNames: ["terraform"]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-viewer
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-plan-viewer
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, watch]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-editor
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [operations]
    verbs: [create, delete]
  # Each type of Operation needs its own verb.
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [cancel, cutover, import, resolve, state-move, state-remove, taint, untaint]
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [create, update, patch, delete, deletecollection]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-integrator
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  # The operator reads the Secrets that these objects name with its own permissions. Grant this role only to users who may
  # read the namespace's Secrets.
  - apiGroups: [ashlar.dev]
    resources: [repositories, notifiers]
    verbs: [create, update, patch, delete, deletecollection]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-approver
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, watch]
  # Without delete, an approver cannot remove another's rejection.
  - apiGroups: [ashlar.dev]
    resources: [planapprovals, operations]
    verbs: [create]
  # Each type of Operation needs its own verb, so an approver can create only the type Preview.
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [approve, preview]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-state-admin
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [operations]
    verbs: [create, delete]
  # Each type of Operation needs its own verb.
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [cancel, cutover, import, resolve, state-move, state-remove, taint, untaint]
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [force-unlock, recover, restore-state]

---
# Source: ashlar/templates/namespace-annotations.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ashlar-annotate-namespaces
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ashlar-annotate-namespaces}
subjects:
  - {kind: ServiceAccount, name: ashlar, namespace: ashlar-system}
---
# Source: ashlar/templates/policy-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ashlar-policies
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: ashlar-policies
subjects:
  - kind: ServiceAccount
    name: ashlar
    namespace: ashlar-system

---
# Source: ashlar/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ashlar-workspaces
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: ashlar-workspaces
subjects:
  - kind: ServiceAccount
    name: ashlar
    namespace: ashlar-system

---
# Source: ashlar/templates/rbac.yaml
# Access to the operator's master key, and to the Leases that show which replicas are running.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ashlar
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [ashlar-key]
    verbs: [get]
  # RBAC cannot restrict create by resource name.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  # The states and destroy plans of deleted namespaces.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, update, delete]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, create, update, delete]
---
# Source: ashlar/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ashlar
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: ashlar
subjects:
  - kind: ServiceAccount
    name: ashlar
    namespace: ashlar-system
---
# Source: ashlar/templates/metrics-service.yaml
apiVersion: v1
kind: Service
metadata:
  name: ashlar-metrics
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
spec:
  # Each replica reports only its own Workspaces, so each must be scraped.
  clusterIP: None
  selector:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
  ports:
    - name: metrics
      port: 8080
      targetPort: metrics

---
# Source: ashlar/templates/provider-cache-service.yaml
apiVersion: v1
kind: Service
metadata:
  name: ashlar-providers
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
spec:
  selector:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
  # A Job stores a schema with the replica that lacked it.
  sessionAffinity: ClientIP
  sessionAffinityConfig:
    clientIP: {timeoutSeconds: 300}
  ports:
    - name: providers
      port: 9393
      targetPort: providers
      appProtocol: tcp

---
# Source: ashlar/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ashlar
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
spec:
  replicas: 2
  # An old Pod stops only after its replacement is ready.
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 0
  selector:
    matchLabels:
      app.kubernetes.io/name: ashlar
      app.kubernetes.io/instance: ashlar
  template:
    metadata:
      labels:
        helm.sh/chart: ashlar-0.2.0
        app.kubernetes.io/name: ashlar
        app.kubernetes.io/instance: ashlar
        app.kubernetes.io/version: "0.2.0"
        app.kubernetes.io/managed-by: Helm
    spec:
      # Makes the pause container PID 1, so that it reaps orphaned provider processes.
      shareProcessNamespace: true
      serviceAccountName: ashlar
      terminationGracePeriodSeconds: 600
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: ashlar:0.2.0
          imagePullPolicy: IfNotPresent
          args:
            - run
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
              value: ashlar-key
            - name: ASHLAR_SERVICE_ACCOUNTS
              value: required
            - name: ASHLAR_SERVICE_ACCOUNT_NAMES
              value: "terraform"
            - name: ASHLAR_JOBS
              value: required
            - name: ASHLAR_JOB_TEMPLATE
              value: "{\"metadata\":{\"annotations\":{\"cluster-autoscaler.kubernetes.io/safe-to-evict\":\"false\",\"karpenter.sh/do-not-disrupt\":\"true\"},\"labels\":{\"app.kubernetes.io/name\":\"ashlar-job\"}},\"spec\":{\"containers\":[{\"env\":[{\"name\":\"ASHLAR_CACHE_DIR\",\"value\":\"/cache\"},{\"name\":\"ASHLAR_SOURCE_CACHE_DIR\",\"value\":\"/sources\"},{\"name\":\"ASHLAR_WORK_DIR\",\"value\":\"/work\"},{\"name\":\"ASHLAR_SHUTDOWN_GRACE\",\"value\":\"600\"}],\"image\":\"ashlar:0.2.0\",\"imagePullPolicy\":\"IfNotPresent\",\"name\":\"ashlar\",\"resources\":{\"limits\":{\"memory\":\"2Gi\"},\"requests\":{\"cpu\":\"100m\",\"ephemeral-storage\":\"1Gi\",\"memory\":\"768Mi\"}},\"securityContext\":{\"allowPrivilegeEscalation\":false,\"capabilities\":{\"drop\":[\"ALL\"]},\"readOnlyRootFilesystem\":true},\"terminationMessagePolicy\":\"FallbackToLogsOnError\",\"volumeMounts\":[{\"mountPath\":\"/cache\",\"name\":\"cache\"},{\"mountPath\":\"/sources\",\"name\":\"sources\"},{\"mountPath\":\"/work\",\"name\":\"work\"}]}],\"hostAliases\":[],\"securityContext\":{\"fsGroup\":65532,\"runAsGroup\":65532,\"runAsNonRoot\":true,\"runAsUser\":65532,\"seccompProfile\":{\"type\":\"RuntimeDefault\"}},\"shareProcessNamespace\":true,\"terminationGracePeriodSeconds\":600,\"volumes\":[{\"emptyDir\":{\"sizeLimit\":\"5632Mi\"},\"name\":\"cache\"},{\"emptyDir\":{\"sizeLimit\":\"3Gi\"},\"name\":\"sources\"},{\"emptyDir\":{\"sizeLimit\":\"3Gi\"},\"name\":\"work\"}]}}"
            - name: ASHLAR_JOB_PROVIDER_CACHE_ADDRESS
              value: "[::]:9393"
            - name: ASHLAR_JOB_PROVIDER_CACHE_HOST
              value: ashlar-providers.ashlar-system.svc
            - name: ASHLAR_PROTECT_NAMESPACES
              value: "true"
            - name: ASHLAR_NAMESPACE_ANNOTATION_PREFIX
              value: ashlar.ashlar.dev
            - name: ASHLAR_SHUTDOWN_GRACE
              value: "600"
            - name: ASHLAR_PROVIDER_DOWNLOADS
              value: "true"
            - name: ASHLAR_PROVIDER_CACHE_MIB
              value: "3072"
            - name: ASHLAR_PROVIDER_PACKAGE_MIB
              value: "512"
            - name: ASHLAR_PROVIDER_UNPACKED_MIB
              value: "2048"
            - name: ASHLAR_PROVIDER_TIMEOUT
              value: "600"
            - name: ASHLAR_PROVIDER_MEMORY_MIB
              value: "0"
            - name: ASHLAR_PROVIDER_OPEN_FILES
              value: "16384"
            - name: ASHLAR_PROVIDER_FILE_MIB
              value: "1024"
            - name: ASHLAR_PROVIDER_PROCESSES
              value: "0"
            - name: ASHLAR_PROVIDER_CGROUP_MIB
              value: "0"
            - name: ASHLAR_PROVIDER_CGROUP_MILLICORES
              value: "0"
            - name: ASHLAR_PROVIDER_CGROUP_TASKS
              value: "0"
            - name: ASHLAR_PROVIDER_UID
              value: "0"
            - name: ASHLAR_CACHE_DIR
              value: /cache
            - name: ASHLAR_WORK_DIR
              value: /work
            - name: ASHLAR_PLAN_FILES_MIB
              value: "64"
            - name: ASHLAR_CONCURRENCY_PLAN
              value: "8"
            - name: ASHLAR_CONCURRENCY_APPLY
              value: "8"
            - name: ASHLAR_CONCURRENCY_FETCH
              value: "4"
            - name: ASHLAR_CONCURRENCY_PREVIEW
              value: "4"
            - name: ASHLAR_SOURCE_CACHE_DIR
              value: /sources
            - name: ASHLAR_PUBLIC_REGISTRY
              value: "terraform"
            - name: ASHLAR_ALLOW_CROSS_NAMESPACE_REFS
              value: "false"
            - name: ASHLAR_SOURCE_CACHE_MIB
              value: "2048"
            - name: ASHLAR_SOURCE_PACKAGE_MIB
              value: "256"
            - name: ASHLAR_SOURCE_UNPACKED_MIB
              value: "1024"
            - name: ASHLAR_SOURCE_FILES
              value: "50000"
            - name: ASHLAR_SOURCE_GIT_MIB
              value: "512"
            - name: ASHLAR_SOURCE_TIMEOUT
              value: "300"
            - name: ASHLAR_WARM_IDLE
              value: "600"
            - name: ASHLAR_WARM_AGE
              value: "600"
            - name: ASHLAR_WARM_MIB
              value: "1024"
            - name: ASHLAR_WARM_PROVIDER_MIB
              value: "512"
            - name: ASHLAR_WARM_PER_WORKSPACE
              value: "8"
            - name: ASHLAR_WARM_COUNT
              value: "64"
            - name: ASHLAR_METRICS_ADDRESS
              value: "[::]:8080"
            - name: ASHLAR_HEALTH_ADDRESS
              value: "[::]:9440"
            - name: ASHLAR_ADMISSION_POLICY
              value: ashlar-identity
            - name: ASHLAR_REQUIRE_POLICY_ACCESS
              value: "true"
            - name: ASHLAR_AUTOMATION_USERS
              value: "system:serviceaccount:*"
            - name: ASHLAR_REQUIRE_FENCE
              value: "true"
            - name: ASHLAR_ALLOW_LOCAL_EXEC
              value: "false"
            - name: ASHLAR_ALLOWED_PROVIDERS
              value: "hashicorp/aws,hashicorp/random"
            - name: RUST_LOG
              value: "info"
          ports:
            - name: metrics
              containerPort: 8080
            - name: health
              containerPort: 9440
            - name: providers
              containerPort: 9393
          livenessProbe:
            failureThreshold: 6
            httpGet:
              path: /healthz
              port: 9440
            periodSeconds: 20
            timeoutSeconds: 10
          readinessProbe:
            httpGet:
              path: /readyz
              port: 9440
            periodSeconds: 5
            timeoutSeconds: 5
          startupProbe:
            failureThreshold: 150
            httpGet:
              path: /healthz
              port: 9440
            periodSeconds: 2
            timeoutSeconds: 5
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              ephemeral-storage: 1Gi
              memory: 256Mi
          volumeMounts:
            - name: cache
              mountPath: /cache
            - name: sources
              mountPath: /sources
            - name: work
              mountPath: /work
      volumes:
        - name: cache
          emptyDir:
            sizeLimit: 5632Mi
        - name: sources
          emptyDir:
            sizeLimit: 3Gi
        - name: work
          emptyDir:
            sizeLimit: 3Gi

---
# Source: ashlar/templates/record-author.yaml
# Records who changes a Workspace. The policy ashlar-identity then verifies the result.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: ashlar-record-author
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  # A later webhook can change the spec.
  reinvocationPolicy: IfNeeded
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [CREATE, UPDATE]}
  matchConditions:
    # A request that only drops or edits the annotations, as a replacement does, gets the stored author back.
    - name: changes-content-or-author
      expression: >-
        request.operation == 'CREATE' || !(
          object.spec.all(key, key in ['approval', 'suspend'] ||
            (key in oldObject.spec && object.spec[key] == oldObject.spec[key])) &&
          oldObject.spec.all(key, key in ['approval', 'suspend'] || key in object.spec)
        ) || (oldObject.metadata.?annotations[?'ashlar.dev/author'].orValue('') != '' && (
          object.metadata.?annotations[?'ashlar.dev/author'].orValue('') != oldObject.metadata.?annotations[?'ashlar.dev/author'].orValue('') ||
          object.metadata.?annotations[?'ashlar.dev/author-type'].orValue('') != oldObject.metadata.?annotations[?'ashlar.dev/author-type'].orValue('')))
    # An administrator's restore retains the author. A GitOps controller has the same permission, but applies what others wrote.
    - name: is-not-a-restore
      expression: >-
        request.operation != 'CREATE' || object.metadata.?annotations[?'ashlar.dev/author'].orValue('') in ['', request.userInfo.username] ||
        (request.userInfo.username.startsWith('system:serviceaccount:')) ||
        !authorizer.group('').resource('users').check('impersonate').allowed()
  variables:
    - name: author
      expression: >-
        request.operation == 'CREATE' || !(
          object.spec.all(key, key in ['approval', 'suspend'] ||
            (key in oldObject.spec && object.spec[key] == oldObject.spec[key])) &&
          oldObject.spec.all(key, key in ['approval', 'suspend'] || key in object.spec)
        ) ? request.userInfo.username : string(oldObject.metadata.?annotations[?'ashlar.dev/author'].orValue(''))
    - name: authorType
      expression: >-
        (variables.author.startsWith('system:serviceaccount:')) ? 'Automation' : 'User'
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          (has(object.metadata.annotations) ? [] : [JSONPatch{op: 'add', path: '/metadata/annotations', value: {}}]) + [
            JSONPatch{op: 'add', path: '/metadata/annotations/ashlar.dev~1author', value: variables.author},
            JSONPatch{op: 'add', path: '/metadata/annotations/ashlar.dev~1author-type', value: variables.authorType}
          ]
---
# Source: ashlar/templates/record-author.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: ashlar-record-author
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  policyName: ashlar-record-author

---
# Source: ashlar/templates/two-person-policy.yaml
# Requires the approval of a user who is not an author of the change.
apiVersion: ashlar.dev/v1alpha1
kind: PlanPolicy
metadata:
  name: ashlar-two-person
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
spec:
  rules:
    - name: two-person
      effect: RequireApproval
      message: Every change needs the approval of a second person.
      require: {count: 1, excludeAuthor: true}

---
# Source: ashlar/templates/prometheus-rule.yaml
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: ashlar
  namespace: ashlar-system
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
    release: prometheus
spec:
  groups:
    - name: ashlar
      rules:
        - alert: AshlarDown
          annotations:
            summary: Prometheus cannot scrape any replica of ashlar-system/ashlar.
          expr: absent(up{job="ashlar-system/ashlar"} == 1)
          for: 5m
          labels:
            severity: critical
        - alert: AshlarReconcileErrors
          annotations:
            summary: More than 10% of the reconciles of ashlar-system/ashlar fail.
          expr: sum by (job) (rate(ashlar_reconcile_total{job="ashlar-system/ashlar", result="failed"}[10m]))
            / sum by (job) (rate(ashlar_reconcile_total{job="ashlar-system/ashlar"}[10m]))
            > 0.1
          for: 15m
          labels:
            severity: warning
        - alert: AshlarApplyStuck
          annotations:
            summary: Workspace {{ $labels.namespace }}/{{ $labels.name }} has been applying
              for over 120 minutes.
          expr: max by (namespace, name) (ashlar_apply_in_progress{job="ashlar-system/ashlar"})
            == 1
          for: 120m
          labels:
            severity: warning
        - alert: AshlarLockOrphaned
          annotations:
            summary: Workspace {{ $labels.namespace }}/{{ $labels.name }} has waited for its
              state lock for over 60 minutes.
          expr: max by (namespace, name) (ashlar_lock_wait_seconds{job="ashlar-system/ashlar"})
            > 3600
          labels:
            severity: warning
        - alert: AshlarUncertainResources
          annotations:
            summary: Workspace {{ $labels.namespace }}/{{ $labels.name }} has changes with
              an unknown outcome.
          expr: max by (namespace, name) (ashlar_uncertain_resources{job="ashlar-system/ashlar"})
            > 0
          for: 5m
          labels:
            severity: critical
        - alert: AshlarStatesRetained
          annotations:
            summary: Namespace {{ $labels.namespace }} has left states that no Workspace uses.
              List them with kubectl ashlar state adopt.
          expr: max by (namespace) (ashlar_retained_states{job="ashlar-system/ashlar"}) >
            0
          for: 1h
          labels:
            severity: warning
        - alert: AshlarApprovalOverdue
          annotations:
            summary: Workspace {{ $labels.namespace }}/{{ $labels.name }} has awaited approval
              for over 1440 minutes.
          expr: max by (namespace, name) (ashlar_awaiting_approval_seconds{job="ashlar-system/ashlar"})
            > 86400 unless on (namespace, name) ashlar_suspended{job="ashlar-system/ashlar"}
            == 1
          labels:
            severity: warning
        - alert: AshlarDrifted
          annotations:
            summary: Workspace {{ $labels.namespace }}/{{ $labels.name }} has resources that
              were changed outside Ashlar.
          expr: max by (namespace, name) (ashlar_condition{job="ashlar-system/ashlar", type="Drifted",
            status="True"}) unless on (namespace, name) ashlar_suspended{job="ashlar-system/ashlar"}
            == 1
          for: 30m
          labels:
            severity: warning
        - alert: AshlarStalled
          annotations:
            summary: Workspace {{ $labels.namespace }}/{{ $labels.name }} is stalled. See
              its Ready condition.
          expr: max by (namespace, name) (ashlar_condition{job="ashlar-system/ashlar", type="Stalled",
            status="True"}) unless on (namespace, name) ashlar_suspended{job="ashlar-system/ashlar"}
            == 1
          for: 15m
          labels:
            severity: warning
        - alert: AshlarChecksLate
          annotations:
            summary: ashlar-system/ashlar cannot keep up with its periodic checks.
          expr: histogram_quantile(0.9, sum by (job, le) (rate(ashlar_check_delay_seconds_bucket{job="ashlar-system/ashlar"}[15m])))
            > 900
          for: 30m
          labels:
            severity: warning
        - alert: AshlarPlansBlocked
          annotations:
            summary: ashlar-system/ashlar has queued plans or checks, but finishes none.
          expr: ashlar_queue_depth{job="ashlar-system/ashlar", lane="plan"} > 0 unless ignoring
            (lane) increase(ashlar_plan_duration_seconds_count{job="ashlar-system/ashlar"}[15m])
            > 0
          for: 30m
          labels:
            severity: warning
        - alert: AshlarNotificationsFailing
          annotations:
            summary: ashlar-system/ashlar failed to deliver a notification. Run kubectl get
              notifiers.ashlar.dev --all-namespaces.
          expr: sum by (job) (increase(ashlar_notification_total{job="ashlar-system/ashlar",
            result="failed"}[30m])) > 0
          labels:
            severity: warning
        - alert: AshlarGitHostPollsFailing
          annotations:
            summary: ashlar-system/ashlar repeatedly fails to poll a Git host. Run kubectl
              get repositories.ashlar.dev --all-namespaces.
          expr: sum by (job) (increase(ashlar_git_host_poll_total{job="ashlar-system/ashlar",
            result="failed"}[15m])) > 0
          for: 30m
          labels:
            severity: warning

---
# Source: ashlar/templates/service-monitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: ashlar
  namespace: ashlar-system
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
    release: prometheus
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: ashlar
      app.kubernetes.io/instance: ashlar
  endpoints:
    - port: metrics
      # Keeps the namespace label of a Workspace, which Prometheus would replace with the operator's.
      honorLabels: true
      relabelings:
        - action: replace
          targetLabel: job
          replacement: ashlar-system/ashlar

---
# Source: ashlar/templates/admission.yaml
# Proves who approves a plan and who changes a Workspace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-identity
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
  annotations:
    # Every release of this policy verifies approvers, so replacing the first generation invalidates no approval.
    ashlar.dev/trusted-generations: "2"
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [planapprovals], operations: [CREATE, UPDATE]}
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [CREATE, UPDATE]}
  matchConditions:
    - name: not-a-test-of-another-policy
      expression: >-
        !request.?dryRun.orValue(false) ||
        object.metadata.?annotations[?'ashlar.dev/tested-policy'].orValue('ashlar-identity') == 'ashlar-identity'
  variables:
    - name: isApproval
      expression: request.resource.resource == 'planapprovals'
    - name: new
      expression: dyn(object)
    - name: old
      expression: dyn(oldObject)
    - name: author
      expression: variables.new.metadata.?annotations[?'ashlar.dev/author'].orValue('')
    - name: oldAuthor
      expression: >-
        request.operation == 'CREATE' ? '' : variables.old.metadata.?annotations[?'ashlar.dev/author'].orValue('')
    # Approving and suspending do not make a user the author.
    - name: sameContent
      expression: >-
        variables.new.spec.all(key, key in ['approval', 'suspend'] ||
          (key in variables.old.spec && variables.new.spec[key] == variables.old.spec[key])) &&
        variables.old.spec.all(key, key in ['approval', 'suspend'] || key in variables.new.spec)
    - name: isCopy
      expression: >-
        (variables.new.metadata.?labels[?'velero.io/restore-name'].hasValue() ||
          variables.new.metadata.?annotations[?'ashlar.dev/original-uid'].orValue(variables.new.metadata.uid) != variables.new.metadata.uid)
    # The operator never counts a restored copy. An administrator who can impersonate anyone may create one.
    - name: namesApprover
      expression: >-
        variables.isApproval && request.operation == 'CREATE' &&
        !(variables.isCopy && authorizer.group('').resource('users').check('impersonate').allowed())
  validations:
    - expression: "!variables.namesApprover || variables.new.spec.approver == request.userInfo.username"
      messageExpression: "'spec.approver must be your own username, ' + request.userInfo.username"
      reason: Forbidden
    - expression: >-
        !variables.namesApprover || variables.new.spec.?groups.orValue([]).all(group, group in request.userInfo.groups)
      message: spec.groups may contain only your own groups; see kubectl auth whoami
      reason: Forbidden
    - expression: >-
        !variables.isApproval || request.operation == 'CREATE' || variables.isCopy ||
        !(variables.old.metadata.?labels[?'velero.io/restore-name'].hasValue() ||
          variables.old.metadata.?annotations[?'ashlar.dev/original-uid'].orValue(variables.old.metadata.uid) != variables.old.metadata.uid)
      message: a restored PlanApproval must remain marked as a copy; to approve a plan, create a new one
      reason: Forbidden
    # An administrator who can impersonate anyone may restore a Workspace from a backup, or remove the annotation.
    - expression: >-
        variables.isApproval || variables.author == request.userInfo.username ||
        (variables.author == variables.oldAuthor && (variables.author == '' || variables.sameContent)) ||
        ((request.operation == 'CREATE' || variables.author == '') &&
          authorizer.group('').resource('users').check('impersonate').allowed())
      messageExpression: >-
        'set the annotation ashlar.dev/author to your own username, ' + request.userInfo.username + ', together with this change'
      reason: Forbidden
---
# Source: ashlar/templates/admission.yaml
# Proves who requests an Operation, and authorizes each type with its own verb on the Workspace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-identity-operations
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
  annotations:
    # Every release of this policy verifies requesters, so replacing the first generation fails no Operation.
    ashlar.dev/trusted-generations: "2"
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [operations], operations: [CREATE]}
  matchConditions:
    - name: not-a-test-of-another-policy
      expression: >-
        !request.?dryRun.orValue(false) ||
        object.metadata.?annotations[?'ashlar.dev/tested-policy'].orValue('ashlar-identity-operations') == 'ashlar-identity-operations'
  variables:
    - name: verb
      expression: >-
        {'ForceUnlock': 'force-unlock', 'StateMove': 'state-move', 'StateRemove': 'state-remove', 'RestoreState': 'restore-state'}
        [?object.spec.type].orValue(object.spec.type.lowerAscii())
    - name: workspace
      expression: authorizer.group('ashlar.dev').resource('workspaces').namespace(request.namespace).name(object.spec.workspace)
    # The operator skips a restored copy. An administrator who can impersonate anyone may create one.
    - name: isRestore
      expression: >-
        object.metadata.?annotations[?'ashlar.dev/original-uid'].hasValue() &&
        authorizer.group('').resource('users').check('impersonate').allowed()
  validations:
    - expression: object.spec.requester == request.userInfo.username || variables.isRestore
      messageExpression: "'spec.requester must be your own username, ' + request.userInfo.username"
      reason: Forbidden
    - expression: variables.workspace.check(variables.verb).allowed()
      messageExpression: >-
        'this Operation needs the verb ' + variables.verb + ' on the Workspace, which the ClusterRole ashlar-state-admin grants'
      reason: Forbidden
    - expression: "object.spec.type != 'Resolve' || !has(object.spec.importID) || variables.workspace.check('import').allowed()"
      message: resolving a change by importing its object also needs the verb import on the Workspace
      reason: Forbidden
---
# Source: ashlar/templates/deletion-protection.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-deletion-protection
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [DELETE]}
  validations:
    # In a terminating namespace, the finalizer holds the Workspace, and its status explains why.
    - expression: >-
        !oldObject.spec.?deletionProtection.orValue(false) || request.userInfo.username in ["system:serviceaccount:kube-system:namespace-controller","system:kube-controller-manager"]
      message: set spec.deletionProtection to false before you delete this Workspace
      reason: Forbidden
---
# Source: ashlar/templates/namespace-annotations.yaml
# Confines that permission to those annotations. Namespace labels select PlanPolicies and Pod Security levels.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-annotate-namespaces
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [UPDATE]}
  matchConditions:
    - name: operator
      expression: request.userInfo.username == 'system:serviceaccount:ashlar-system:ashlar'
  variables:
    - name: new
      expression: dyn(object.metadata)
    - name: old
      expression: dyn(oldObject.metadata)
    - name: newAnnotations
      expression: variables.new.?annotations.orValue({})
    - name: oldAnnotations
      expression: variables.old.?annotations.orValue({})
    - name: sameAnnotations
      expression: >-
        variables.newAnnotations.all(key, key.matches('[.]ashlar[.]dev/(has-workspaces|deletion-blocked)$') ||
          (key in variables.oldAnnotations && variables.newAnnotations[key] == variables.oldAnnotations[key])) &&
        variables.oldAnnotations.all(key, key.matches('[.]ashlar[.]dev/(has-workspaces|deletion-blocked)$') || key in variables.newAnnotations)
    # The API server itself ignores changes to the spec and the status.
    - name: sameMetadata
      expression: >-
        variables.new.?labels.orValue({}) == variables.old.?labels.orValue({}) &&
        variables.new.?finalizers.orValue([]) == variables.old.?finalizers.orValue([]) &&
        variables.new.?ownerReferences.orValue([]) == variables.old.?ownerReferences.orValue([])
  validations:
    # The chart does not grant update. An account that has it was given more permissions on purpose.
    - expression: >-
        (variables.sameAnnotations && variables.sameMetadata) || authorizer.requestResource.check('update').allowed()
      message: the Ashlar operator may change only its own annotations of a namespace
      reason: Forbidden
---
# Source: ashlar/templates/namespace-protection.yaml
# Keeps the credentials and permissions in a terminating namespace while it has Workspaces.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-keep-inputs
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  # The policy has no parameters, because an API server that has just started can fail to resolve their kind.
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [secrets, configmaps, serviceaccounts], operations: [DELETE]}
      - {apiGroups: [coordination.k8s.io], apiVersions: [v1], resources: [leases], operations: [DELETE]}
      - {apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], resources: [roles, rolebindings], operations: [DELETE]}
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [providerconfigs], operations: [DELETE]}
  matchConditions:
    - name: namespace-controller
      expression: request.userInfo.username in ["system:serviceaccount:kube-system:namespace-controller","system:kube-controller-manager","system:serviceaccount:kube-system:generic-garbage-collector"]
  variables:
    - name: isAnnotated
      expression: >-
        has(namespaceObject.metadata.annotations) && 'ashlar.ashlar.dev/has-workspaces' in namespaceObject.metadata.annotations
    # Covers a namespace that is already terminating and has no annotation yet, as during an upgrade.
    - name: hasFinalizers
      expression: >-
        (has(namespaceObject.status.conditions) && namespaceObject.status.conditions.exists(condition,
          condition.type == 'NamespaceFinalizersRemaining' && condition.status == 'True' && has(condition.message) && condition.message.contains(' ashlar.dev/workspace in ')))
    # The conditions appear after the namespace controller's first attempt. With watchNamespaces, that attempt must fail, because
    # it would delete the operator's Role. Otherwise, this would delay every namespace of the cluster.
    - name: isFirstAttempt
      expression: >-
        false
  validations:
    - expression: >-
        namespaceObject.status.phase != 'Terminating' ||
        !(variables.isAnnotated || variables.hasFinalizers || variables.isFirstAttempt)
      messageExpression: >-
        'Ashlar is deleting the Workspaces of this namespace; see their Ready conditions. If none remain and the operator is not running, run ' +
        'kubectl annotate namespace ' + namespaceObject.metadata.name + ' ashlar.ashlar.dev/has-workspaces-'
      reason: Forbidden
---
# Source: ashlar/templates/namespace-protection.yaml
# Leaves the deletion of states to the operator, which moves them first.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-keep-states
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [secrets], operations: [DELETE]}
      - {apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], resources: [rolebindings], operations: [DELETE]}
  matchConditions:
    - name: namespace-controller
      expression: request.userInfo.username in ["system:serviceaccount:kube-system:namespace-controller","system:kube-controller-manager","system:serviceaccount:kube-system:generic-garbage-collector"]
  variables:
    # isState and isPart must match is_held in the store, which selects the Secrets that the operator moves or deletes.
    - name: isState
      expression: >-
        oldObject.metadata.?labels[?'tfstate'].orValue('') == 'true' &&
        oldObject.metadata.?annotations[?'ashlar.dev/workspace'].hasValue()
    - name: isPart
      expression: >-
        oldObject.metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('') == 'ashlar' &&
        oldObject.metadata.name.matches('^ashlar-(journal|chunk)-')
    - name: isTerminating
      expression: namespaceObject.status.phase == 'Terminating'
    # The namespace controller reports one error for each kind. If the only one is about the RoleBinding, no Secret is held.
    - name: onlyBindingRemains
      expression: >-
        (has(namespaceObject.status.conditions) && namespaceObject.status.conditions.exists(condition,
          condition.type == 'NamespaceDeletionContentFailure' && condition.status == 'True' && has(condition.message) && condition.message.contains(' 1 remaining: ') && condition.message.contains('Ashlar keeps this RoleBinding until no state remains')))
  validations:
    - expression: >-
        !variables.isTerminating || request.resource.resource == 'secrets' ||
        oldObject.metadata.name != 'ashlar-rescue' || variables.onlyBindingRemains
      message: Ashlar keeps this RoleBinding until no state remains
      reason: Forbidden
    - expression: >-
        !variables.isTerminating || request.resource.resource != 'secrets' || !(variables.isState || variables.isPart)
      messageExpression: >-
        'Ashlar has not moved the states of this namespace yet; check that they are unlocked and that the operator is running, or delete ' +
        oldObject.metadata.name + ' yourself to discard it'
      reason: Forbidden
---
# Source: ashlar/templates/namespace-protection.yaml
# Rejects the deletion of a namespace in which a destroy could not finish.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-namespace-deletion
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [DELETE]}
  validations:
    - expression: >-
        has(oldObject.metadata.deletionTimestamp) || !has(oldObject.metadata.annotations) ||
        !('ashlar.ashlar.dev/deletion-blocked' in oldObject.metadata.annotations)
      messageExpression: >-
        string(oldObject.metadata.annotations['ashlar.ashlar.dev/deletion-blocked']) +
        ' If this is out of date because the operator is not running, run kubectl annotate namespace ' +
        oldObject.metadata.name + ' ashlar.ashlar.dev/deletion-blocked-'
      message: Ashlar could not finish destroying resources in a terminating namespace; see its annotation ashlar.ashlar.dev/deletion-blocked
      reason: Forbidden
---
# Source: ashlar/templates/state-encryption.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-state-encryption
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [CREATE, UPDATE]}
  matchConditions:
    - name: not-a-test-of-another-policy
      expression: >-
        !request.?dryRun.orValue(false) ||
        object.metadata.?annotations[?'ashlar.dev/tested-policy'].orValue('ashlar-state-encryption') == 'ashlar-state-encryption'
  validations:
    # A Workspace that predates the policy remains editable, so that it can still be suspended, approved and finalized.
    - expression: >-
        object.spec.?state.?encryption.?activeKey.hasValue() ||
        (oldObject != null && !oldObject.spec.?state.?encryption.?activeKey.hasValue())
      message: >-
        this cluster requires encrypted states. Create a Secret with a key of at least 32 random bytes, and set
        spec.state.encryption.secretRef.name and spec.state.encryption.activeKey
      reason: Forbidden
---
# Source: ashlar/templates/admission.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-identity
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  policyName: ashlar-identity
  validationActions: [Deny]
---
# Source: ashlar/templates/admission.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-identity-operations
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  policyName: ashlar-identity-operations
  validationActions: [Deny]

---
# Source: ashlar/templates/deletion-protection.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-deletion-protection
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  policyName: ashlar-deletion-protection
  validationActions: [Deny]

---
# Source: ashlar/templates/namespace-annotations.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-annotate-namespaces
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  policyName: ashlar-annotate-namespaces
  validationActions: [Deny]

---
# Source: ashlar/templates/namespace-protection.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-keep-inputs
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  policyName: ashlar-keep-inputs
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: NotIn, values: ["ashlar-system"]}
---
# Source: ashlar/templates/namespace-protection.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-keep-states
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  policyName: ashlar-keep-states
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: NotIn, values: ["ashlar-system"]}
---
# Source: ashlar/templates/namespace-protection.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-namespace-deletion
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  policyName: ashlar-namespace-deletion
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: NotIn, values: ["ashlar-system"]}

---
# Source: ashlar/templates/state-encryption.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-state-encryption
  labels:
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
spec:
  policyName: ashlar-state-encryption
  validationActions: [Deny]
