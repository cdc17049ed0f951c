---
# Source: ashlar/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm

---
# Source: ashlar/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-workspaces
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [get, list, watch, patch]
  - apiGroups: [ashlar.dev]
    resources: [workspaces/status]
    verbs: [update]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch]
  # Inputs are read; state, journal, plans and outputs are kept.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, update, delete]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update, delete]
  # Sources of Flux, where it is installed: their artifacts are fetched by their addresses.
  - apiGroups: [source.toolkit.fluxcd.io]
    resources: [gitrepositories, ocirepositories, buckets, externalartifacts]
    verbs: [get, list, watch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
---
# Source: ashlar/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ashlar-workspaces
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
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
# In the operator's own namespace: its key and the presence of its replicas.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ashlar
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [ashlar-key]
    verbs: [get]
  # A right to create cannot be kept to a name.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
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
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: ashlar
subjects:
  - kind: ServiceAccount
    name: ashlar
    namespace: ashlar-system
---
# Source: ashlar/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ashlar
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: ashlar
      app.kubernetes.io/instance: ashlar
  template:
    metadata:
      labels:
        helm.sh/chart: ashlar-0.1.0
        app.kubernetes.io/name: ashlar
        app.kubernetes.io/instance: ashlar
        app.kubernetes.io/version: "0.1.0"
        app.kubernetes.io/managed-by: Helm
    spec:
      # The pause container is the first process then, and takes care of what providers leave behind.
      shareProcessNamespace: true
      serviceAccountName: ashlar
      terminationGracePeriodSeconds: 600
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: ashlar:0.1.0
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
            - name: ASHLAR_CONCURRENCY_PLAN
              value: "8"
            - name: ASHLAR_CONCURRENCY_APPLY
              value: "8"
            - name: ASHLAR_CONCURRENCY_FETCH
              value: "4"
            - name: ASHLAR_SOURCE_CACHE_DIR
              value: /sources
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
            - name: ASHLAR_REQUIRE_FENCE
              value: "true"
            - name: ASHLAR_ALLOW_LOCAL_EXEC
              value: "false"
            - name: RUST_LOG
              value: "info"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 100m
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
