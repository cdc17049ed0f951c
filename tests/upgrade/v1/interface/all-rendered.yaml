---
# Source: ashlar/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: account
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    example.test/role: operator

---
# Source: ashlar/templates/rbac.yaml
# In the operator's own namespace: its key and the presence of its replicas.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: full
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [full-key]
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
kind: Role
metadata:
  name: full-workspaces
  namespace: team-a
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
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
kind: Role
metadata:
  name: full-workspaces
  namespace: team-b
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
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
kind: RoleBinding
metadata:
  name: full
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: full
subjects:
  - kind: ServiceAccount
    name: account
    namespace: ashlar-system
---
# Source: ashlar/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: full-workspaces
  namespace: team-a
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: full-workspaces
subjects:
  - kind: ServiceAccount
    name: account
    namespace: ashlar-system
---
# Source: ashlar/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: full-workspaces
  namespace: team-b
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: full-workspaces
subjects:
  - kind: ServiceAccount
    name: account
    namespace: ashlar-system

---
# Source: ashlar/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: full
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: short
      app.kubernetes.io/instance: ashlar
  template:
    metadata:
      labels:
        helm.sh/chart: ashlar-0.1.0
        app.kubernetes.io/name: short
        app.kubernetes.io/instance: ashlar
        app.kubernetes.io/version: "0.1.0"
        app.kubernetes.io/managed-by: Helm
        example.test/team: platform
      annotations:
        example.test/note: annotated
    spec:
      # The pause container is the first process then, and takes care of what providers leave behind.
      shareProcessNamespace: true
      serviceAccountName: account
      imagePullSecrets:
        - name: pull
      terminationGracePeriodSeconds: 900
      runtimeClassName: sandboxed
      priorityClassName: important
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: registry.example.test/ashlar@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
          imagePullPolicy: Always
          args:
            - run
            - "--log-format"
            - "text"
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
              value: full-key
            - name: ASHLAR_NAMESPACES
              value: "team-a,team-b"
            - name: ASHLAR_PLUGIN_MIRROR
              value: "/providers:/more-providers"
            - name: ASHLAR_PROVIDER_INSTALLATION
              value: "[{\"network_mirror\":{\"include\":[\"example.test/*/*\"],\"url\":\"https://mirror.example.test/\"}},{\"direct\":{\"exclude\":[\"example.test/*/*\"]}}]"
            - name: ASHLAR_PROVIDER_SECRET_DIR
              value: /etc/ashlar/providers
            - name: ASHLAR_PROVIDER_CACHE_MIB
              value: "2001"
            - name: ASHLAR_PROVIDER_PACKAGE_MIB
              value: "202"
            - name: ASHLAR_PROVIDER_UNPACKED_MIB
              value: "1204"
            - name: ASHLAR_PROVIDER_TIMEOUT
              value: "203"
            - name: ASHLAR_PROVIDER_MEMORY_MIB
              value: "2005"
            - name: ASHLAR_PROVIDER_OPEN_FILES
              value: "2006"
            - name: ASHLAR_PROVIDER_FILE_MIB
              value: "207"
            - name: ASHLAR_PROVIDER_PROCESSES
              value: "2008"
            - name: ASHLAR_PROVIDER_CGROUP_MIB
              value: "3001"
            - name: ASHLAR_PROVIDER_CGROUP_MILLICORES
              value: "302"
            - name: ASHLAR_PROVIDER_CGROUP_TASKS
              value: "303"
            - name: ASHLAR_PROVIDER_UID
              value: "65533"
            - name: ASHLAR_WRITABLE
              value: "/shared"
            - name: ASHLAR_CACHE_DIR
              value: /cache
            - name: ASHLAR_WORK_DIR
              value: /work
            - name: ASHLAR_CONCURRENCY_PLAN
              value: "3"
            - name: ASHLAR_CONCURRENCY_APPLY
              value: "2"
            - name: ASHLAR_CONCURRENCY_FETCH
              value: "1"
            - name: ASHLAR_SOURCE_CACHE_DIR
              value: /sources
            - name: ASHLAR_PERMIT_NETWORKS
              value: "127.0.0.0/8"
            - name: ASHLAR_ALLOW_CROSS_NAMESPACE_REFS
              value: "true"
            - name: ASHLAR_SOURCE_CACHE_MIB
              value: "1001"
            - name: ASHLAR_SOURCE_PACKAGE_MIB
              value: "102"
            - name: ASHLAR_SOURCE_UNPACKED_MIB
              value: "503"
            - name: ASHLAR_SOURCE_FILES
              value: "1004"
            - name: ASHLAR_SOURCE_GIT_MIB
              value: "105"
            - name: ASHLAR_SOURCE_TIMEOUT
              value: "106"
            - name: ASHLAR_SIDECARS
              value: "{\"registry.terraform.io/hashicorp/random\":{\"address\":\"/sidecars/random.sock\",\"namespaces\":[\"team-a\"],\"network\":\"unix\",\"protocol\":5,\"remote\":false,\"version\":\"3.9.0\"}}"
            - name: ASHLAR_WARM_IDLE
              value: "401"
            - name: ASHLAR_WARM_AGE
              value: "402"
            - name: ASHLAR_WARM_MIB
              value: "803"
            - name: ASHLAR_WARM_PROVIDER_MIB
              value: "404"
            - name: ASHLAR_WARM_PER_WORKSPACE
              value: "5"
            - name: ASHLAR_WARM_COUNT
              value: "46"
            - name: ASHLAR_METRICS_ADDRESS
              value: "0.0.0.0:9090"
            - name: ASHLAR_REQUIRE_FENCE
              value: "false"
            - name: ASHLAR_ALLOW_LOCAL_EXEC
              value: "true"
            - name: RUST_LOG
              value: "debug"
            - name: EXTRA
              value: extra
          ports:
            - name: metrics
              containerPort: 9090
          securityContext:
            # Nobody else can start programs as another user.
            runAsNonRoot: false
            runAsUser: 0
            runAsGroup: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [CHOWN, DAC_OVERRIDE, KILL, SETGID, SETUID]
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: 200m
              memory: 512Mi
          volumeMounts:
            - name: cache
              mountPath: /cache
            - name: sources
              mountPath: /sources
            - name: work
              mountPath: /work
            - name: provider-secret
              mountPath: /etc/ashlar/providers
              readOnly: true
            - mountPath: /shared
              name: shared
        - image: registry.example.test/random
          name: random
      volumes:
        - name: cache
          persistentVolumeClaim:
            claimName: providers
        - name: sources
          persistentVolumeClaim:
            claimName: sources
        - name: work
          emptyDir:
            sizeLimit: 1Gi
        - name: provider-secret
          secret:
            secretName: provider-settings
        - emptyDir: {}
          name: shared
      nodeSelector:
        kubernetes.io/os: linux
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: example.test/pool
                operator: Exists
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      tolerations:
        - key: dedicated
          operator: Exists
