apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: workspaces.ashlar.dev
spec:
  group: ashlar.dev
  names:
    categories:
    - ashlar
    - iac
    kind: Workspace
    plural: workspaces
    shortNames:
    - asw
    singular: workspace
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - description: Resources to create (+), update (~) and destroy (-)
      jsonPath: .status.pendingChanges
      name: Plan
      type: string
    - jsonPath: .status.approval.state
      name: Approval
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: >-
          A Workspace is a Terraform root module that Ashlar plans, applies after
          approval, and checks for drift.
        properties:
          spec:
            description: "Desired configuration of the Workspace: the root module, its inputs, and how plans are approved."
            properties:
              applyIdentity:
                description: >-
                  Credentials that only the apply of an approved plan receives. Everything else
                  uses `spec.serviceAccountName`, which can then be read-only. It needs Jobs,
                  Landlock, and a PlanPolicy rule that covers every plan and excludes authors.
                properties:
                  credentialFiles:
                    description: >-
                      Files for the apply's providers. They replace those of the same name in
                      `spec.credentialFiles` and in provider configurations. The apply inherits the others,
                      and all of its tokens are those of `serviceAccountName`.
                    items:
                      description: Each entry sets exactly one of `serviceAccountToken` and `valueFrom`.
                      properties:
                        env:
                          description: >-
                            Environment variable to set to the file's path, such as
                            `AWS_WEB_IDENTITY_TOKEN_FILE`.
                          maxLength: 253
                          minLength: 1
                          pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                          type: string
                        name:
                          description: >-
                            Name of the file. In another file of the same list that comes from a ConfigMap,
                            `@CREDENTIALS_DIR@/NAME` is replaced with its path. For a Workspace's own files,
                            that is `credentials/NAMESPACE/WORKSPACE/NAME` below the work directory.
                          maxLength: 63
                          minLength: 1
                          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]*$
                          type: string
                        serviceAccountToken:
                          description: >-
                            Short-lived token of `spec.serviceAccountName`. It is renewed during a run, and
                            is not an input of the plan.
                          properties:
                            audience:
                              description: >-
                                Audience of the token, such as `sts.amazonaws.com`. Defaults to the Kubernetes
                                API server.
                              maxLength: 1024
                              minLength: 1
                              type: string
                            env:
                              description: >-
                                Environment variable to set to the token itself, for a provider that cannot
                                read it from the file. An example is `TERRAFORM_VAULT_AUTH_JWT`. Each run gets a new
                                token, but the variable is not renewed during a run.
                              maxLength: 253
                              minLength: 1
                              pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                              type: string
                            expirationSeconds:
                              description: >-
                                Requested lifetime in seconds, from 600 to 86400. Defaults to 3600. The token
                                is renewed after half of it.
                              format: int32
                              maximum: 86400.0
                              minimum: 600.0
                              type: integer
                          type: object
                        valueFrom:
                          description: >-
                            Secret or ConfigMap key with the content. Set exactly one of `secretKeyRef` and
                            `configMapKeyRef`.
                          properties:
                            configMapKeyRef:
                              description: Key of a ConfigMap in the same namespace.
                              properties:
                                key:
                                  description: Key to read. Its value must be UTF-8 text.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                name:
                                  description: Name of the Secret or ConfigMap.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                optional:
                                  description: >-
                                    If true, the entry is skipped when the object or key does not exist. By
                                    default, the Workspace waits for it.
                                  type: boolean
                              required:
                              - key
                              - name
                              type: object
                              x-kubernetes-validations:
                              - fieldPath: .name
                                message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                                optionalOldSelf: true
                                rule: "(oldSelf.hasValue() && oldSelf.value() == self) || (has(self.optional) && self.optional ? !self.name.contains('/') : self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
                            outputRef:
                              description: >-
                                Output of another Workspace, with its type and sensitivity. Allowed only in
                                `spec.variables`.
                              properties:
                                name:
                                  description: Name of the Workspace, which becomes a dependency.
                                  maxLength: 253
                                  minLength: 1
                                  pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                  type: string
                                namespace:
                                  description: >-
                                    Namespace of the dependency, if it is not your own. Its
                                    `spec.outputs.shareWith` must list your namespace.
                                  maxLength: 63
                                  minLength: 1
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  type: string
                                optional:
                                  description: >-
                                    If true, the entry is skipped when the output does not exist or is null. By
                                    default, the Workspace waits for it.
                                  type: boolean
                                output:
                                  description: Name of the root module's output.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              - output
                              type: object
                            secretKeyRef:
                              description: Key of a Secret in the same namespace.
                              properties:
                                key:
                                  description: Key to read. Its value must be UTF-8 text.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                name:
                                  description: Name of the Secret or ConfigMap.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                optional:
                                  description: >-
                                    If true, the entry is skipped when the object or key does not exist. By
                                    default, the Workspace waits for it.
                                  type: boolean
                              required:
                              - key
                              - name
                              type: object
                              x-kubernetes-validations:
                              - fieldPath: .name
                                message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                                optionalOldSelf: true
                                rule: "(oldSelf.hasValue() && oldSelf.value() == self) || (has(self.optional) && self.optional ? !self.name.contains('/') : self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
                          type: object
                          x-kubernetes-validations:
                          - message: set exactly one of secretKeyRef, configMapKeyRef and outputRef
                            rule: "(has(self.secretKeyRef) ? 1 : 0) + (has(self.configMapKeyRef) ? 1 : 0) + (has(self.outputRef) ? 1 : 0) == 1"
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: set exactly one of serviceAccountToken and valueFrom
                        rule: "(has(self.serviceAccountToken) ? 1 : 0) + (has(self.valueFrom) ? 1 : 0) == 1"
                      - message: >-
                          valueFrom.outputRef is allowed only in spec.variables; here, refer to the other
                          Workspace's outputs Secret
                        rule: "!has(self.valueFrom) || !has(self.valueFrom.outputRef)"
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  env:
                    description: >-
                      Environment variables for the apply's providers. They replace those of the same
                      name in `spec.env` and in provider configurations. The apply inherits the
                      others. Names cannot start with `TF_VAR_`.
                    items:
                      description: Each entry sets exactly one of `value` and `valueFrom`.
                      properties:
                        name:
                          description: Name of the environment variable.
                          maxLength: 253
                          minLength: 1
                          pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                          type: string
                        value:
                          description: >-
                            Literal value. Use a Secret for credentials, so that they are always redacted
                            from messages.
                          maxLength: 32768
                          type: string
                        valueFrom:
                          description: >-
                            Secret or ConfigMap key that contains the value. Set exactly one of
                            `secretKeyRef` and `configMapKeyRef`.
                          properties:
                            configMapKeyRef:
                              description: Key of a ConfigMap in the same namespace.
                              properties:
                                key:
                                  description: Key to read. Its value must be UTF-8 text.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                name:
                                  description: Name of the Secret or ConfigMap.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                optional:
                                  description: >-
                                    If true, the entry is skipped when the object or key does not exist. By
                                    default, the Workspace waits for it.
                                  type: boolean
                              required:
                              - key
                              - name
                              type: object
                              x-kubernetes-validations:
                              - fieldPath: .name
                                message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                                optionalOldSelf: true
                                rule: "(oldSelf.hasValue() && oldSelf.value() == self) || (has(self.optional) && self.optional ? !self.name.contains('/') : self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
                            outputRef:
                              description: >-
                                Output of another Workspace, with its type and sensitivity. Allowed only in
                                `spec.variables`.
                              properties:
                                name:
                                  description: Name of the Workspace, which becomes a dependency.
                                  maxLength: 253
                                  minLength: 1
                                  pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                  type: string
                                namespace:
                                  description: >-
                                    Namespace of the dependency, if it is not your own. Its
                                    `spec.outputs.shareWith` must list your namespace.
                                  maxLength: 63
                                  minLength: 1
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  type: string
                                optional:
                                  description: >-
                                    If true, the entry is skipped when the output does not exist or is null. By
                                    default, the Workspace waits for it.
                                  type: boolean
                                output:
                                  description: Name of the root module's output.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              - output
                              type: object
                            secretKeyRef:
                              description: Key of a Secret in the same namespace.
                              properties:
                                key:
                                  description: Key to read. Its value must be UTF-8 text.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                name:
                                  description: Name of the Secret or ConfigMap.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                optional:
                                  description: >-
                                    If true, the entry is skipped when the object or key does not exist. By
                                    default, the Workspace waits for it.
                                  type: boolean
                              required:
                              - key
                              - name
                              type: object
                              x-kubernetes-validations:
                              - fieldPath: .name
                                message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                                optionalOldSelf: true
                                rule: "(oldSelf.hasValue() && oldSelf.value() == self) || (has(self.optional) && self.optional ? !self.name.contains('/') : self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
                          type: object
                          x-kubernetes-validations:
                          - message: set exactly one of secretKeyRef, configMapKeyRef and outputRef
                            rule: "(has(self.secretKeyRef) ? 1 : 0) + (has(self.configMapKeyRef) ? 1 : 0) + (has(self.outputRef) ? 1 : 0) == 1"
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: set exactly one of value and valueFrom
                        rule: "(has(self.value) ? 1 : 0) + (has(self.valueFrom) ? 1 : 0) == 1"
                      - message: >-
                          valueFrom.outputRef is allowed only in spec.variables; here, refer to the other
                          Workspace's outputs Secret
                        rule: "!has(self.valueFrom) || !has(self.valueFrom.outputRef)"
                    maxItems: 32
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  serviceAccountName:
                    description: "ServiceAccount in the Workspace's namespace as which the apply's Pod runs. It reads the objects that `env` and `credentialFiles` refer to. It needs the annotation `ashlar.dev/allow-applies: \"true\"`, and must not have `ashlar.dev/allow-workspaces`."
                    maxLength: 253
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                      optionalOldSelf: true
                      rule: >-
                        (oldSelf.hasValue() && oldSelf.value() == self) ||
                        self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                required:
                - serviceAccountName
                type: object
              applyWindows:
                description: >-
                  Recurring periods in which applies may or may not start. If empty, they can
                  start at any time. The windows of a PlanPolicy apply in addition.
                items:
                  description: A recurring period in which applies may or may not start.
                  properties:
                    duration:
                      description: Length of the window, such as `8h`.
                      maxLength: 32
                      type: string
                      x-kubernetes-validations:
                      - message: >-
                          must be a duration from 1s to 8760h with the units ms, s, m or h, such as 10m
                          or 1h30m; write one day as 24h
                        rule: >-
                          self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') && duration(self) >=
                          duration('1s') && duration(self) <= duration('8760h')
                    kind:
                      description: "`Allow` or `Deny`. If the list has `Allow` windows, an apply starts only during one of them. No apply starts during a `Deny` window."
                      enum:
                      - Allow
                      - Deny
                      type: string
                    name:
                      description: Name of the window, which is unique in the list.
                      maxLength: 63
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    schedule:
                      description: Start times, as a cron expression with five fields, such as `0 9 * * MON-FRI`.
                      maxLength: 128
                      minLength: 1
                      type: string
                    timeZone:
                      description: IANA time zone of the schedule, such as `Europe/Berlin`. Defaults to `UTC`.
                      maxLength: 64
                      minLength: 1
                      type: string
                  required:
                  - duration
                  - kind
                  - name
                  - schedule
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              approval:
                default:
                  policy: Manual
                description: >-
                  Approval that a plan needs before it is applied. By default, every plan with
                  changes needs manual approval.
                properties:
                  approvedPlan:
                    description: >-
                      Digest of the plan to apply. Copy all of `status.plan.digest`, including
                      `sha256:`. The approval is valid for one apply of that plan. Ignored if the plan is
                      applied automatically, or if `require` or a PlanPolicy asks for PlanApprovals.
                    maxLength: 71
                    pattern: ^sha256:[0-9a-f]{64}$
                    type: string
                  autoWhen:
                    description: >-
                      CEL expressions that must all be true for `AutoWhen` to apply a plan, such as
                      `plan.deletes == 0`. Ignored with other policies.
                    items:
                      maxLength: 4096
                      minLength: 1
                      type: string
                    maxItems: 8
                    type: array
                  policy:
                    default: Manual
                    description: >-
                      Approval policy. `Manual` (the default) applies a plan only after it is
                      approved, with `approvedPlan` or a PlanApproval. `Auto` applies every plan, including
                      plans that destroy resources. `AutoWhen` applies a plan that satisfies `autoWhen`,
                      and treats any other as `Manual` does. PlanPolicies and `status.holds` take
                      precedence over all three.
                    enum:
                    - Manual
                    - Auto
                    - AutoWhen
                    type: string
                  pullRequestReviews:
                    description: >-
                      Lets the reviews of a merged pull request approve a plan, if the plan has the
                      same digest as the pull request's preview. Like `approvedPlan`, reviews satisfy
                      neither `require` nor a PlanPolicy. By default, they do not count.
                    properties:
                      count:
                        default: 1
                        description: Number of distinct users who must approve, from 1 to 10. Defaults to 1.
                        format: int32
                        maximum: 10.0
                        minimum: 1.0
                        type: integer
                      url:
                        description: >-
                          The `spec.url` of the Repository whose reviews count. It prevents an editor
                          from substituting another host.
                        maxLength: 512
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: >-
                            must be an https:// or http:// URL without a query, such as
                            https://github.com/example/infrastructure
                          rule: self.matches('^https?://[^/?# ]+(/[^?# ]*)?$')
                      users:
                        description: >-
                          Numeric IDs of the users whose reviews count. The author of the pull request
                          never counts.
                        items:
                          format: int64
                          type: integer
                        maxItems: 64
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: set
                    required:
                    - url
                    - users
                    type: object
                    x-kubernetes-validations:
                    - message: count must not exceed the number of users
                      rule: self.count <= size(self.users)
                  require:
                    description: >-
                      PlanApprovals that a plan needs whenever it is not applied automatically, for
                      any reason. Not allowed with `Auto`. If omitted, one PlanApproval or
                      `approvedPlan` is enough.
                    properties:
                      count:
                        default: 1
                        description: Number of distinct users who must approve, from 1 to 10. Defaults to 1.
                        format: int32
                        maximum: 10.0
                        minimum: 1.0
                        type: integer
                      excludeAuthor:
                        description: >-
                          If true, approvals from the authors of the change do not count. Authors
                          identify themselves in the Workspace's `ashlar.dev/author` annotation. If an author is
                          unknown, one more approval is needed, which a known author may give. Defaults to
                          false.
                        type: boolean
                      expireAfter:
                        description: >-
                          Time after its creation at which an approval stops counting, such as `8h`. By
                          default, approvals do not expire.
                        maxLength: 32
                        type: string
                        x-kubernetes-validations:
                        - message: >-
                            must be a duration from 1s to 8760h with the units ms, s, m or h, such as 10m
                            or 1h30m; write one day as 24h
                          rule: >-
                            self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') && duration(self) >=
                            duration('1s') && duration(self) <= duration('8760h')
                      groups:
                        description: >-
                          Kubernetes groups whose members may approve. If empty, anyone who can create a
                          PlanApproval may approve.
                        items:
                          maxLength: 256
                          minLength: 1
                          type: string
                        maxItems: 32
                        type: array
                    type: object
                  safeguards:
                    description: >-
                      With `Enabled` (the default), a plan needs approval under every policy if it
                      undoes a state edit, repeats cancelled changes, recreates objects that may be in
                      another account, splits a generated value, deletes an object that the state marks
                      as retained, destroys a state that is in use or that a GitOps tool still desires,
                      or has deletions that follow a missing object, a lost file, an unpreviewed merge,
                      a state adoption or a switch to a Flux source. `Disabled` leaves such plans to
                      `policy`. It does not affect rejections, recoveries, other writers or PlanPolicies.
                    enum:
                    - Enabled
                    - Disabled
                    type: string
                type: object
                x-kubernetes-validations:
                - message: >-
                    the policy AutoWhen needs at least one expression in autoWhen, such as
                    plan.deletes == 0
                  rule: self.policy != 'AutoWhen' || (has(self.autoWhen) && size(self.autoWhen) > 0)
                - message: require has no effect with the policy Auto; remove one of them
                  rule: self.policy != 'Auto' || !has(self.require)
              credentialFiles:
                description: >-
                  Files that only this Workspace's providers and provisioners can read, and only
                  during a run.
                items:
                  description: Each entry sets exactly one of `serviceAccountToken` and `valueFrom`.
                  properties:
                    env:
                      description: >-
                        Environment variable to set to the file's path, such as
                        `AWS_WEB_IDENTITY_TOKEN_FILE`.
                      maxLength: 253
                      minLength: 1
                      pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                      type: string
                    name:
                      description: >-
                        Name of the file. In another file of the same list that comes from a ConfigMap,
                        `@CREDENTIALS_DIR@/NAME` is replaced with its path. For a Workspace's own files,
                        that is `credentials/NAMESPACE/WORKSPACE/NAME` below the work directory.
                      maxLength: 63
                      minLength: 1
                      pattern: ^[A-Za-z0-9][A-Za-z0-9._-]*$
                      type: string
                    serviceAccountToken:
                      description: >-
                        Short-lived token of `spec.serviceAccountName`. It is renewed during a run, and
                        is not an input of the plan.
                      properties:
                        audience:
                          description: >-
                            Audience of the token, such as `sts.amazonaws.com`. Defaults to the Kubernetes
                            API server.
                          maxLength: 1024
                          minLength: 1
                          type: string
                        env:
                          description: >-
                            Environment variable to set to the token itself, for a provider that cannot
                            read it from the file. An example is `TERRAFORM_VAULT_AUTH_JWT`. Each run gets a new
                            token, but the variable is not renewed during a run.
                          maxLength: 253
                          minLength: 1
                          pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                          type: string
                        expirationSeconds:
                          description: >-
                            Requested lifetime in seconds, from 600 to 86400. Defaults to 3600. The token
                            is renewed after half of it.
                          format: int32
                          maximum: 86400.0
                          minimum: 600.0
                          type: integer
                      type: object
                    valueFrom:
                      description: >-
                        Secret or ConfigMap key with the content. Set exactly one of `secretKeyRef` and
                        `configMapKeyRef`.
                      properties:
                        configMapKeyRef:
                          description: Key of a ConfigMap in the same namespace.
                          properties:
                            key:
                              description: Key to read. Its value must be UTF-8 text.
                              maxLength: 253
                              minLength: 1
                              type: string
                            name:
                              description: Name of the Secret or ConfigMap.
                              maxLength: 253
                              minLength: 1
                              type: string
                            optional:
                              description: >-
                                If true, the entry is skipped when the object or key does not exist. By
                                default, the Workspace waits for it.
                              type: boolean
                          required:
                          - key
                          - name
                          type: object
                          x-kubernetes-validations:
                          - fieldPath: .name
                            message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                            optionalOldSelf: true
                            rule: "(oldSelf.hasValue() && oldSelf.value() == self) || (has(self.optional) && self.optional ? !self.name.contains('/') : self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
                        outputRef:
                          description: >-
                            Output of another Workspace, with its type and sensitivity. Allowed only in
                            `spec.variables`.
                          properties:
                            name:
                              description: Name of the Workspace, which becomes a dependency.
                              maxLength: 253
                              minLength: 1
                              pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              type: string
                            namespace:
                              description: >-
                                Namespace of the dependency, if it is not your own. Its
                                `spec.outputs.shareWith` must list your namespace.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              type: string
                            optional:
                              description: >-
                                If true, the entry is skipped when the output does not exist or is null. By
                                default, the Workspace waits for it.
                              type: boolean
                            output:
                              description: Name of the root module's output.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          - output
                          type: object
                        secretKeyRef:
                          description: Key of a Secret in the same namespace.
                          properties:
                            key:
                              description: Key to read. Its value must be UTF-8 text.
                              maxLength: 253
                              minLength: 1
                              type: string
                            name:
                              description: Name of the Secret or ConfigMap.
                              maxLength: 253
                              minLength: 1
                              type: string
                            optional:
                              description: >-
                                If true, the entry is skipped when the object or key does not exist. By
                                default, the Workspace waits for it.
                              type: boolean
                          required:
                          - key
                          - name
                          type: object
                          x-kubernetes-validations:
                          - fieldPath: .name
                            message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                            optionalOldSelf: true
                            rule: "(oldSelf.hasValue() && oldSelf.value() == self) || (has(self.optional) && self.optional ? !self.name.contains('/') : self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
                      type: object
                      x-kubernetes-validations:
                      - message: set exactly one of secretKeyRef, configMapKeyRef and outputRef
                        rule: "(has(self.secretKeyRef) ? 1 : 0) + (has(self.configMapKeyRef) ? 1 : 0) + (has(self.outputRef) ? 1 : 0) == 1"
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: set exactly one of serviceAccountToken and valueFrom
                    rule: "(has(self.serviceAccountToken) ? 1 : 0) + (has(self.valueFrom) ? 1 : 0) == 1"
                  - message: >-
                      valueFrom.outputRef is allowed only in spec.variables; here, refer to the other
                      Workspace's outputs Secret
                    rule: "!has(self.valueFrom) || !has(self.valueFrom.outputRef)"
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              deletionPolicy:
                default: Retain
                description: >-
                  Effect of deleting the Workspace. `Retain` (the default) leaves the resources
                  and the state Secret in place. `Destroy` first destroys the resources, with a plan
                  that is subject to `spec.approval`. The modes `PlanOnly` and `Observe` always
                  retain resources.
                enum:
                - Retain
                - Destroy
                type: string
              deletionProtection:
                description: >-
                  If true, the Workspace cannot be deleted, and nothing is destroyed when its
                  namespace is deleted. Defaults to false.
                type: boolean
              dependsOn:
                description: >-
                  Workspaces that must be ready before this one plans or applies changes, and
                  that are destroyed after it.
                items:
                  description: Reference to another Workspace.
                  properties:
                    name:
                      description: Name of the Workspace.
                      maxLength: 253
                      minLength: 1
                      pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                      type: string
                    namespace:
                      description: >-
                        Namespace of the dependency, if it is not your own. Its
                        `spec.outputs.shareWith` must list your namespace.
                      maxLength: 63
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                  required:
                  - name
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              dialect:
                default: Terraform
                description: >-
                  Language dialect of the configuration. `Terraform` (the default) follows
                  Terraform 1.17. `OpenTofu` follows OpenTofu 1.13 and also loads `.tofu` files.
                enum:
                - Terraform
                - OpenTofu
                type: string
              driftDetection:
                description: >-
                  Response to changes that were made outside Ashlar. By default, they are
                  corrected like any other change.
                properties:
                  ignore:
                    description: >-
                      Drift and recurring changes that are not reported, and that a plan without an
                      edit leaves alone.
                    items:
                      description: Selects drift to ignore.
                      properties:
                        address:
                          description: >-
                            Address of a resource instance, a resource or a module. A final `*` matches any
                            text, as in `aws_instance.*`.
                          maxLength: 1024
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: >-
                              must be an address such as module.a, aws_instance.a or aws_instance.a["key"],
                              with * only at the end
                            rule: self.matches(r'^([^*"\[\]]|\[([0-9]+|"([^"\\]|\\.)*")\])*(\[?\*|\["[^"]*\*)?$')
                        attributes:
                          description: >-
                            Attributes to ignore, named as in `status.plan.drift`. Nested attributes are
                            ignored too. An empty list ignores all drift, even a deletion.
                          items:
                            maxLength: 256
                            minLength: 1
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-validations:
                          - message: attribute paths have no keys, indexes or wildcards; write tags for the whole map
                            rule: self.all(path, !path.contains('[') && !path.contains('*'))
                        preserve:
                          description: >-
                            If true, no plan updates these attributes, as with `lifecycle.ignore_changes`.
                            By default, a plan that applies an edit reverts their drift, with a warning.
                          type: boolean
                      required:
                      - address
                      type: object
                    maxItems: 64
                    type: array
                  mode:
                    default: Correct
                    description: "`Correct` (the default) plans at each `interval`, and applies corrections subject to `spec.approval`. `Report` also plans, but a plan that only corrects drift or repeats recurring changes always needs a user's approval, and the Workspace stays ready. `Disabled` creates no periodic plans."
                    enum:
                    - Correct
                    - Report
                    - Disabled
                    type: string
                type: object
              env:
                description: >-
                  Environment variables for provider processes, such as cloud credentials.
                  `TF_VAR_NAME` also sets the input variable `NAME`. Providers that run as sidecars do
                  not receive these variables.
                items:
                  description: Each entry sets exactly one of `value` and `valueFrom`.
                  properties:
                    name:
                      description: Name of the environment variable.
                      maxLength: 253
                      minLength: 1
                      pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                      type: string
                    value:
                      description: >-
                        Literal value. Use a Secret for credentials, so that they are always redacted
                        from messages.
                      maxLength: 32768
                      type: string
                    valueFrom:
                      description: >-
                        Secret or ConfigMap key that contains the value. Set exactly one of
                        `secretKeyRef` and `configMapKeyRef`.
                      properties:
                        configMapKeyRef:
                          description: Key of a ConfigMap in the same namespace.
                          properties:
                            key:
                              description: Key to read. Its value must be UTF-8 text.
                              maxLength: 253
                              minLength: 1
                              type: string
                            name:
                              description: Name of the Secret or ConfigMap.
                              maxLength: 253
                              minLength: 1
                              type: string
                            optional:
                              description: >-
                                If true, the entry is skipped when the object or key does not exist. By
                                default, the Workspace waits for it.
                              type: boolean
                          required:
                          - key
                          - name
                          type: object
                          x-kubernetes-validations:
                          - fieldPath: .name
                            message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                            optionalOldSelf: true
                            rule: "(oldSelf.hasValue() && oldSelf.value() == self) || (has(self.optional) && self.optional ? !self.name.contains('/') : self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
                        outputRef:
                          description: >-
                            Output of another Workspace, with its type and sensitivity. Allowed only in
                            `spec.variables`.
                          properties:
                            name:
                              description: Name of the Workspace, which becomes a dependency.
                              maxLength: 253
                              minLength: 1
                              pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              type: string
                            namespace:
                              description: >-
                                Namespace of the dependency, if it is not your own. Its
                                `spec.outputs.shareWith` must list your namespace.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              type: string
                            optional:
                              description: >-
                                If true, the entry is skipped when the output does not exist or is null. By
                                default, the Workspace waits for it.
                              type: boolean
                            output:
                              description: Name of the root module's output.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          - output
                          type: object
                        secretKeyRef:
                          description: Key of a Secret in the same namespace.
                          properties:
                            key:
                              description: Key to read. Its value must be UTF-8 text.
                              maxLength: 253
                              minLength: 1
                              type: string
                            name:
                              description: Name of the Secret or ConfigMap.
                              maxLength: 253
                              minLength: 1
                              type: string
                            optional:
                              description: >-
                                If true, the entry is skipped when the object or key does not exist. By
                                default, the Workspace waits for it.
                              type: boolean
                          required:
                          - key
                          - name
                          type: object
                          x-kubernetes-validations:
                          - fieldPath: .name
                            message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                            optionalOldSelf: true
                            rule: "(oldSelf.hasValue() && oldSelf.value() == self) || (has(self.optional) && self.optional ? !self.name.contains('/') : self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
                      type: object
                      x-kubernetes-validations:
                      - message: set exactly one of secretKeyRef, configMapKeyRef and outputRef
                        rule: "(has(self.secretKeyRef) ? 1 : 0) + (has(self.configMapKeyRef) ? 1 : 0) + (has(self.outputRef) ? 1 : 0) == 1"
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: set exactly one of value and valueFrom
                    rule: "(has(self.value) ? 1 : 0) + (has(self.valueFrom) ? 1 : 0) == 1"
                  - message: >-
                      valueFrom.outputRef is allowed only in spec.variables; here, refer to the other
                      Workspace's outputs Secret
                    rule: "!has(self.valueFrom) || !has(self.valueFrom.outputRef)"
                maxItems: 128
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              execution:
                description: "Where plans and applies execute: in the operator's Pod, or in Jobs."
                properties:
                  image:
                    description: >-
                      Image of the Job, with `ashlar` as its entrypoint. It must match the chart
                      value `jobs.allowedImages`. Defaults to the operator's image. A change needs a new
                      plan and approval.
                    maxLength: 512
                    minLength: 1
                    pattern: ^[A-Za-z0-9][A-Za-z0-9._/:@-]*$
                    type: string
                  mode:
                    description: "`InProcess` executes plans and applies in the operator's Pod. `Job` executes them in Jobs in the Workspace's namespace. The chart value `jobs.mode` determines which modes are available, and the default."
                    enum:
                    - InProcess
                    - Job
                    type: string
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: >-
                      Node labels that the Job's Pod requires, in addition to those in the chart
                      value `jobs.nodeSelector`.
                    type: object
                  priorityClassName:
                    description: >-
                      PriorityClass of the Job's Pod. Defaults to the chart value
                      `jobs.priorityClassName`.
                    maxLength: 253
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                      optionalOldSelf: true
                      rule: >-
                        (oldSelf.hasValue() && oldSelf.value() == self) ||
                        self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  resources:
                    description: >-
                      Resources of the Job's container. If set, they replace the chart value
                      `jobs.resources`. The chart's `ephemeral-storage` still applies unless it is set here.
                    properties:
                      limits:
                        additionalProperties:
                          description: >-
                            IntOrString is a type that can hold an int32 or a string.  When used in JSON or
                            YAML marshalling and unmarshalling, it produces or consumes the inner type. 
                            This allows you to have, for example, a JSON field that can accept a name or number.
                          x-kubernetes-int-or-string: true
                        description: >-
                          Quantities that the container cannot exceed. The default evaluation limits
                          depend on `memory`.
                        type: object
                      requests:
                        additionalProperties:
                          description: >-
                            IntOrString is a type that can hold an int32 or a string.  When used in JSON or
                            YAML marshalling and unmarshalling, it produces or consumes the inner type. 
                            This allows you to have, for example, a JSON field that can accept a name or number.
                          x-kubernetes-int-or-string: true
                        description: "Quantities that the Pod reserves, such as `{cpu: 500m, memory: 1Gi}`."
                        type: object
                    type: object
                  tolerations:
                    description: >-
                      Tolerations of the Job's Pod, in addition to those in the chart value
                      `jobs.tolerations`.
                    items:
                      description: >-
                        The pod this Toleration is attached to tolerates any taint that matches the
                        triple <key,value,effect> using the matching operator <operator>.
                      properties:
                        effect:
                          description: >-
                            Effect indicates the taint effect to match. Empty means match all taint
                            effects. When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                          type: string
                        key:
                          description: >-
                            Key is the taint key that the toleration applies to. Empty means match all
                            taint keys. If the key is empty, operator must be Exists; this combination means to
                            match all values and all keys.
                          type: string
                        operator:
                          description: >-
                            Operator represents a key's relationship to the value. Valid operators are
                            Exists, Equal, Lt, and Gt. Defaults to Equal. Exists is equivalent to wildcard for
                            value, so that a pod can tolerate all taints of a particular category. Lt and Gt
                            perform numeric comparisons (requires feature gate
                            TaintTolerationComparisonOperators).
                          type: string
                        tolerationSeconds:
                          description: >-
                            TolerationSeconds represents the period of time the toleration (which must be
                            of effect NoExecute, otherwise this field is ignored) tolerates the taint. By
                            default, it is not set, which means tolerate the taint forever (do not evict). Zero
                            and negative values will be treated as 0 (evict immediately) by the system.
                          format: int64
                          type: integer
                        value:
                          description: >-
                            Value is the taint value the toleration matches to. If the operator is Exists,
                            the value should be empty, otherwise just a regular string.
                          type: string
                      type: object
                    maxItems: 16
                    type: array
                type: object
              history:
                description: >-
                  Limits on the Plan objects, Run objects and earlier states that the operator
                  retains.
                properties:
                  appliedPlans:
                    description: "Number of the latest applies, including failed ones, whose diffs are retained even beyond the limit `plans`. The range is 0 to `runs`. Defaults to `runs`. With `plans: 0`, no diff is retained."
                    format: int32
                    maximum: 50.0
                    minimum: 0.0
                    type: integer
                  plans:
                    default: 3
                    description: >-
                      Number of the latest diffs to retain as Plan objects, from 0 to 20. Defaults to
                      3. With 0, no diff is published.
                    format: int32
                    maximum: 20.0
                    minimum: 0.0
                    type: integer
                  runs:
                    default: 10
                    description: >-
                      Number of Run objects to retain, from 1 to 50. Applies and plans are counted
                      separately. Defaults to 10.
                    format: int32
                    maximum: 50.0
                    minimum: 1.0
                    type: integer
                  states:
                    default: 3
                    description: >-
                      Number of earlier states to retain, from 0 to 20. The state is archived before
                      each apply. Defaults to 3.
                    format: int32
                    maximum: 20.0
                    minimum: 0.0
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: >-
                    appliedPlans cannot exceed runs, because a diff is found through its Run; raise
                    history.runs
                  rule: "!has(self.appliedPlans) || self.appliedPlans <= self.runs"
              interval:
                default: 10m
                description: >-
                  Time between drift checks, such as `10m` or `24h`. The units are `ms`, `s`, `m`
                  and `h`, and the range is `30s` to `8760h`. Defaults to `10m`. A plan that
                  awaits approval is checked at the same interval.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: >-
                    must be a duration from 30s to 8760h with the units ms, s, m or h, such as 10m
                    or 1h30m; write one day as 24h
                  rule: >-
                    self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') && duration(self) >=
                    duration('30s') && duration(self) <= duration('8760h')
              mode:
                default: Manage
                description: >-
                  Kind of plan that the operator creates, and whether it is applied. `Manage`
                  (the default) plans and applies changes. `PlanOnly` plans and never applies.
                  `Observe` creates refresh-only plans, which record drift in the state and do not modify
                  infrastructure. `Destroy` destroys all resources and keeps the Workspace. Every
                  apply is subject to `spec.approval`.
                enum:
                - Manage
                - PlanOnly
                - Observe
                - Destroy
                type: string
              moduleCredentials:
                description: Credentials for downloading child modules, listed by host.
                items:
                  description: >-
                    Each entry applies to one module registry, Git server, OCI registry or other
                    download host.
                  properties:
                    host:
                      description: >-
                        Lowercase host name without a scheme, such as `git.example.com`. Append `:PORT`
                        for a non-default port.
                      maxLength: 260
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?(:[0-9]{1,5})?$
                      type: string
                    secretRef:
                      description: >-
                        Secret with the host's credentials. Use the key `bearerToken` for a module
                        registry. Git servers and OCI registries use the same keys as
                        `spec.source.git.secretRef` and `spec.source.oci.secretRef`.
                      properties:
                        name:
                          description: Name of the Secret, in the same namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                            optionalOldSelf: true
                            rule: >-
                              (oldSelf.hasValue() && oldSelf.value() == self) ||
                              self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                      required:
                      - name
                      type: object
                  required:
                  - host
                  - secretRef
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - host
                x-kubernetes-list-type: map
              outputs:
                description: >-
                  Destination for the root module's outputs. If omitted, they appear only in the
                  state and `status.outputs`.
                properties:
                  configMapRef:
                    description: >-
                      ConfigMap that the operator creates in the same way, with only the outputs that
                      are not sensitive.
                    properties:
                      name:
                        description: Name of the ConfigMap, in the Workspace's namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                          optionalOldSelf: true
                          rule: >-
                            (oldSelf.hasValue() && oldSelf.value() == self) ||
                            self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    required:
                    - name
                    type: object
                  include:
                    description: >-
                      Outputs to write to the Secret and the ConfigMap, and their keys. If empty, all
                      are written.
                    items:
                      description: An output to publish.
                      properties:
                        key:
                          description: Key in the Secret or ConfigMap. Defaults to the output's name.
                          maxLength: 253
                          minLength: 1
                          type: string
                        name:
                          description: Name of the root module's output.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: key may contain only letters, digits, '-', '_' and '.'
                        rule: "!has(self.key) || self.key.matches('^[-._a-zA-Z0-9]+$')"
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: atomic
                  labels:
                    additionalProperties:
                      type: string
                    description: Labels of the Secret and the ConfigMap.
                    type: object
                  namespace:
                    description: >-
                      Namespace of the Secret and the ConfigMap, if it is not the Workspace's. They
                      must then exist, and `spec.serviceAccountName` must be permitted to get and update
                      them. They remain when the Workspace is deleted.
                    maxLength: 63
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: "must be a namespace name: lowercase letters, digits and '-', starting and ending with a letter or digit"
                      optionalOldSelf: true
                      rule: >-
                        (oldSelf.hasValue() && oldSelf.value() == self) ||
                        self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                  secretRef:
                    description: >-
                      Secret that the operator creates, with one key per output, including sensitive
                      outputs. Strings are stored unchanged and other types as JSON. The Secret is
                      deleted when the deletion of the Workspace ends, unless the state is handed over. An
                      existing Secret that the Workspace does not own is never overwritten.
                    properties:
                      name:
                        description: Name of the Secret, in the same namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                          optionalOldSelf: true
                          rule: >-
                            (oldSelf.hasValue() && oldSelf.value() == self) ||
                            self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    required:
                    - name
                    type: object
                  shareWith:
                    description: >-
                      Namespaces whose Workspaces may depend on this one and read all of its outputs,
                      including sensitive ones, with `outputRef` or `terraform_remote_state`.
                    items:
                      maxLength: 63
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  typeKeys:
                    description: >-
                      If true, each output that is not a string also gets the key `NAME__type`, which
                      tofu-controller needs to read it. Defaults to false.
                    type: boolean
                type: object
              plan:
                default:
                  parallelism: 10
                  refresh: true
                description: Planning options, equivalent to flags of `terraform plan`.
                properties:
                  allowDeferral:
                    description: >-
                      If true, changes that cannot be planned yet are deferred to a later plan
                      instead of causing an error, for example when `count` or `for_each` is unknown. The
                      next plan starts after the apply and needs its own approval. Defaults to false.
                    type: boolean
                  exclude:
                    description: >-
                      Addresses of modules, resources or instances to omit from plans, together with
                      their dependents, like OpenTofu's `-exclude`. Cannot be combined with `targets`.
                      Ignored when the Workspace is deleted.
                    items:
                      maxLength: 1024
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  invoke:
                    description: >-
                      Addresses of actions to invoke, like `-invoke`. Used in the modes `Manage` and
                      `PlanOnly`. A separate plan invokes the list once and changes no resources;
                      normal planning resumes afterwards. To invoke the same list again, clear it, wait for
                      the next plan, and set it again.
                    items:
                      maxLength: 1024
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  minimalRefresh:
                    description: >-
                      If true, the plan for an edit, a commit or a pull request reads only the
                      objects that it changes or deletes, and those that they refer to. If one of them is
                      missing or has drifted, the plan reads all objects. Drift checks and other plans
                      always read all objects. Requires `refresh` and drift detection. Defaults to false.
                    type: boolean
                  parallelism:
                    default: 10
                    description: >-
                      Maximum number of concurrent provider operations in one run, from 1 to 256.
                      Defaults to 10.
                    format: int32
                    maximum: 256.0
                    minimum: 1.0
                    type: integer
                  refresh:
                    default: true
                    description: >-
                      Whether each plan first reads existing resources from their providers. Defaults
                      to true. If false, drift is not detected. `Observe` mode always refreshes.
                    type: boolean
                  replace:
                    description: >-
                      Addresses of resource instances to replace, like `-replace`. Used in the modes
                      `Manage` and `PlanOnly`. Each entry is consumed by one apply, even if that apply
                      fails. To replace an instance again, remove its entry, wait for the next plan,
                      and add it again.
                    items:
                      maxLength: 1024
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  targets:
                    description: >-
                      Addresses of modules, resources or instances to plan, together with their
                      dependencies, like `-target`. If empty, everything is planned. Cannot be combined with
                      `exclude`. Ignored when the Workspace is deleted.
                    items:
                      maxLength: 1024
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                type: object
                x-kubernetes-validations:
                - message: set at most one of targets and exclude
                  rule: "!has(self.targets) || size(self.targets) == 0 || !has(self.exclude) || size(self.exclude) == 0"
                - message: "minimalRefresh cannot be combined with refresh: false, which reads no objects; remove one of them"
                  rule: "!has(self.minimalRefresh) || !self.minimalRefresh || !has(self.refresh) || self.refresh"
              providers:
                description: Provider settings for this Workspace.
                properties:
                  configRefs:
                    description: >-
                      ProviderConfigs and ClusterProviderConfigs whose environment and files the
                      providers receive, at most one per provider.
                    items:
                      description: Each entry refers to one ProviderConfig or ClusterProviderConfig.
                      properties:
                        kind:
                          default: ProviderConfig
                          description: "`ProviderConfig` (the default), in the Workspace's namespace, or `ClusterProviderConfig`."
                          enum:
                          - ProviderConfig
                          - ClusterProviderConfig
                          type: string
                        name:
                          description: Name of the object.
                          maxLength: 253
                          minLength: 1
                          pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  kubeconfig:
                    description: >-
                      Whether `KUBE_CONFIG_PATH` names a kubeconfig for this cluster and
                      `spec.serviceAccountName`, for the `kubernetes` and `helm` providers. Defaults to true if
                      there is a ServiceAccount and `spec.env` has no `KUBE_` variable. A provider block
                      that names a host or a kubeconfig receives the variable only if this field is
                      explicitly true.
                    type: boolean
                  sidecars:
                    description: >-
                      Source addresses of the providers to use as sidecars, such as
                      `hashicorp/random`. The chart value `sidecars` must make each one available to this namespace. If
                      omitted, all available sidecars are used. An empty list uses none. The operator
                      starts all other providers itself.
                    items:
                      maxLength: 255
                      minLength: 1
                      pattern: ^[^/\s]+(/[^/\s]+){0,2}$
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                type: object
              pullRequests:
                description: >-
                  Plans the pull requests that change this Workspace's files. Everyone who can
                  push a branch can then use the previews' credentials and read the state. If
                  omitted, only manifests that CI submits for a pull request are previewed.
                properties:
                  configRefs:
                    description: >-
                      ProviderConfigs and ClusterProviderConfigs for previews, at most one per
                      provider. If the Workspace has a ServiceAccount, also set `serviceAccountName`.
                    items:
                      description: Each entry refers to one ProviderConfig or ClusterProviderConfig.
                      properties:
                        kind:
                          default: ProviderConfig
                          description: "`ProviderConfig` (the default), in the Workspace's namespace, or `ClusterProviderConfig`."
                          enum:
                          - ProviderConfig
                          - ClusterProviderConfig
                          type: string
                        name:
                          description: Name of the object.
                          maxLength: 253
                          minLength: 1
                          pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  executionMode:
                    description: "`InProcess` executes plans and applies in the operator's Pod. `Job` executes them in Jobs in the Workspace's namespace. The chart value `jobs.mode` determines which modes are available, and the default."
                    enum:
                    - InProcess
                    - Job
                    type: string
                  repositoryRef:
                    description: Repository whose pull requests are previewed.
                    properties:
                      name:
                        description: Name of the Repository, in the Workspace's namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                          optionalOldSelf: true
                          rule: >-
                            (oldSelf.hasValue() && oldSelf.value() == self) ||
                            self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    required:
                    - name
                    type: object
                  serviceAccountName:
                    description: >-
                      ServiceAccount for previews. It reads the Secrets and ConfigMaps of variables,
                      and is the identity of providers. If this field or `configRefs` is set, previews
                      do not get the Workspace's `credentialFiles`, provider configurations or
                      ServiceAccount. From its `env`, they get only the `TF_VAR_` entries.
                    maxLength: 253
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                      optionalOldSelf: true
                      rule: >-
                        (oldSelf.hasValue() && oldSelf.value() == self) ||
                        self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  upstreamOutputs:
                    description: >-
                      Values of `outputRef` variables in previews. `Current` (default) reads them
                      from the state. `Planned` takes them from the dependency's preview of the same pull
                      request, so a branch chooses the values that this Workspace's providers receive.
                      It applies to dependencies with the same namespace and Repository.
                    enum:
                    - Current
                    - Planned
                    type: string
                  variables:
                    description: >-
                      Values that replace those of `spec.variables` in previews, for variables that
                      hold credentials. Unless such a variable is ephemeral, the plan after the merge
                      has a different digest, so an approval of the preview does not count for it.
                    items:
                      description: "Each entry sets exactly one of `value`, `hcl` and `valueFrom`. To pass null, use `hcl: \"null\"`."
                      oneOf:
                      - required:
                        - value
                      - required:
                        - hcl
                      - required:
                        - valueFrom
                      properties:
                        hcl:
                          description: >-
                            Value as a constant HCL expression, as in a `.tfvars` file. It cannot contain
                            references or function calls.
                          maxLength: 65536
                          type: string
                        name:
                          description: Name of an input variable that the root module declares.
                          maxLength: 253
                          minLength: 1
                          pattern: ^[\p{L}_][\p{L}\p{N}_-]*$
                          type: string
                        sensitive:
                          description: >-
                            If true, the value is sensitive even if the variable is not declared
                            `sensitive`. A literal value remains visible in the spec, so store secrets in a Secret.
                            Defaults to false.
                          type: boolean
                        value:
                          description: "Literal value: a string, number, boolean, list or map. Kubernetes treats `value: null` as a missing field, so use `hcl: \"null\"` to pass null. To use the variable's default, remove the entry."
                          x-kubernetes-preserve-unknown-fields: true
                        valueFrom:
                          description: "Source of the value. Set exactly one of `secretKeyRef`, `configMapKeyRef` and `outputRef`. The text of a key is parsed like a `-var` argument: literally for primitive types, and as HCL for collections. A value from a Secret is always sensitive."
                          properties:
                            configMapKeyRef:
                              description: Key of a ConfigMap in the same namespace.
                              properties:
                                key:
                                  description: Key to read. Its value must be UTF-8 text.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                name:
                                  description: Name of the Secret or ConfigMap.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                optional:
                                  description: >-
                                    If true, the entry is skipped when the object or key does not exist. By
                                    default, the Workspace waits for it.
                                  type: boolean
                              required:
                              - key
                              - name
                              type: object
                              x-kubernetes-validations:
                              - fieldPath: .name
                                message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                                optionalOldSelf: true
                                rule: "(oldSelf.hasValue() && oldSelf.value() == self) || (has(self.optional) && self.optional ? !self.name.contains('/') : self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
                            outputRef:
                              description: >-
                                Output of another Workspace, with its type and sensitivity. Allowed only in
                                `spec.variables`.
                              properties:
                                name:
                                  description: Name of the Workspace, which becomes a dependency.
                                  maxLength: 253
                                  minLength: 1
                                  pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                  type: string
                                namespace:
                                  description: >-
                                    Namespace of the dependency, if it is not your own. Its
                                    `spec.outputs.shareWith` must list your namespace.
                                  maxLength: 63
                                  minLength: 1
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  type: string
                                optional:
                                  description: >-
                                    If true, the entry is skipped when the output does not exist or is null. By
                                    default, the Workspace waits for it.
                                  type: boolean
                                output:
                                  description: Name of the root module's output.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              - output
                              type: object
                            secretKeyRef:
                              description: Key of a Secret in the same namespace.
                              properties:
                                key:
                                  description: Key to read. Its value must be UTF-8 text.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                name:
                                  description: Name of the Secret or ConfigMap.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                optional:
                                  description: >-
                                    If true, the entry is skipped when the object or key does not exist. By
                                    default, the Workspace waits for it.
                                  type: boolean
                              required:
                              - key
                              - name
                              type: object
                              x-kubernetes-validations:
                              - fieldPath: .name
                                message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                                optionalOldSelf: true
                                rule: "(oldSelf.hasValue() && oldSelf.value() == self) || (has(self.optional) && self.optional ? !self.name.contains('/') : self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
                          type: object
                          x-kubernetes-validations:
                          - message: set exactly one of secretKeyRef, configMapKeyRef and outputRef
                            rule: "(has(self.secretKeyRef) ? 1 : 0) + (has(self.configMapKeyRef) ? 1 : 0) + (has(self.outputRef) ? 1 : 0) == 1"
                      required:
                      - name
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                required:
                - repositoryRef
                type: object
              requiredVersion:
                description: >-
                  Effect of a `required_version` constraint that excludes every release that the
                  dialect implements. With `Enforce` (the default), the configuration is invalid.
                  With `Warn`, the plan has a warning instead.
                enum:
                - Enforce
                - Warn
                type: string
              retryInterval:
                default: 1m
                description: >-
                  Delay before a failed run is retried. It doubles with each consecutive failure,
                  up to one hour. A value above one hour does not double. The units are `ms`, `s`,
                  `m` and `h`, and the range is `1s` to `8760h`. Defaults to `1m`.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: >-
                    must be a duration from 1s to 8760h with the units ms, s, m or h, such as 10m
                    or 1h30m; write one day as 24h
                  rule: >-
                    self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') && duration(self) >=
                    duration('1s') && duration(self) <= duration('8760h')
              serviceAccountName:
                description: "ServiceAccount in the Workspace's namespace that reads referenced objects, writes the outputs Secret, and identifies providers. It needs the annotation `ashlar.dev/allow-workspaces: \"true\"`. If omitted, the operator reads and writes with its own permissions, and providers have no identity."
                maxLength: 253
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                  optionalOldSelf: true
                  rule: >-
                    (oldSelf.hasValue() && oldSelf.value() == self) ||
                    self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
              source:
                description: >-
                  Location of the root module. Set exactly one of `inline`, `configMapRef`,
                  `sourceRef`, `git` and `oci`.
                properties:
                  configMapRef:
                    description: >-
                      ConfigMap that contains the module files. Each key of `data` and `binaryData`
                      is a file name.
                    properties:
                      name:
                        description: Name of the ConfigMap, in the Workspace's namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                          optionalOldSelf: true
                          rule: >-
                            (oldSelf.hasValue() && oldSelf.value() == self) ||
                            self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    required:
                    - name
                    type: object
                  extraFiles:
                    additionalProperties:
                      description: Content of the file.
                      maxLength: 262144
                      type: string
                    description: "Files to add to a `git`, `oci` or `sourceRef` source, such as those that Terragrunt generates: up to 32 files of at most 262,144 characters each. The keys are paths relative to the root module. A file replaces the source's file with the same path."
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        file names must be relative paths of letters, digits, '.', '_' and '-', such as
                        modules/vpc/main.tf; a path segment cannot be '.' or start with '..'
                      rule: >-
                        self.all(name,
                        name.matches('^[.]?[A-Za-z0-9_-][A-Za-z0-9_.-]*(/[.]?[A-Za-z0-9_-][A-Za-z0-9_.-]*)*$'))
                  git:
                    description: Git repository that contains the module. The operator fetches it without Flux.
                    properties:
                      interval:
                        default: 5m
                        description: >-
                          Time between checks for a new commit. The units are `ms`, `s`, `m` and `h`, and
                          the range is `30s` to `8760h`. Defaults to `5m`.
                        maxLength: 32
                        type: string
                        x-kubernetes-validations:
                        - message: >-
                            must be a duration from 30s to 8760h with the units ms, s, m or h, such as 10m
                            or 1h30m; write one day as 24h
                          rule: >-
                            self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') && duration(self) >=
                            duration('30s') && duration(self) <= duration('8760h')
                      recurseSubmodules:
                        description: >-
                          Whether to fetch the repository's submodules. Those on the same server use
                          `secretRef`. Defaults to false, which leaves their directories out.
                        type: boolean
                      ref:
                        description: >-
                          Revision to fetch. Set at most one of `branch`, `tag`, `semver` and `commit`.
                          Defaults to the repository's default branch.
                        properties:
                          branch:
                            description: Branch whose latest commit is fetched.
                            maxLength: 255
                            minLength: 1
                            type: string
                          commit:
                            description: Full 40-character SHA-1 of the commit to fetch, in lowercase.
                            maxLength: 40
                            pattern: ^[0-9a-f]{40}$
                            type: string
                          semver:
                            description: >-
                              Semantic version range, such as `>=1.2.0 <2.0.0`. The highest matching tag is
                              fetched.
                            maxLength: 255
                            minLength: 1
                            type: string
                          tag:
                            description: Tag to fetch.
                            maxLength: 255
                            minLength: 1
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: set at most one of branch, tag, semver and commit
                          rule: "(has(self.branch) ? 1 : 0) + (has(self.tag) ? 1 : 0) + (has(self.semver) ? 1 : 0) + (has(self.commit) ? 1 : 0) <= 1"
                      secretRef:
                        description: >-
                          Secret with the repository's credentials. For HTTPS, use the keys `username`
                          and `password`, or `bearerToken`, and `ca.crt` for a private CA. For SSH, use
                          `identity` and `known_hosts`, and `password` if the key has a passphrase. For a GitHub
                          App, use `githubAppID`, `githubAppPrivateKey`, and `githubAppInstallationID` or
                          `githubAppInstallationOwner`. If omitted, access is anonymous.
                        properties:
                          name:
                            description: Name of the Secret, in the same namespace.
                            maxLength: 253
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                              optionalOldSelf: true
                              rule: >-
                                (oldSelf.hasValue() && oldSelf.value() == self) ||
                                self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                        required:
                        - name
                        type: object
                      url:
                        description: >-
                          Repository URL, starting with `https://`, `http://` or `ssh://`. Write
                          `git@host:org/repo` as `ssh://git@host/org/repo`. Put credentials in `secretRef`.
                        maxLength: 2048
                        minLength: 1
                        pattern: ^(https?|ssh)://[^/]+.*$
                        type: string
                        x-kubernetes-validations:
                        - message: >-
                            must not contain credentials; put the user and password in the Secret named by
                            secretRef
                          rule: "!self.matches('^https?://[^/]*@')"
                    required:
                    - url
                    type: object
                  inline:
                    description: Module files embedded in the Workspace.
                    properties:
                      files:
                        additionalProperties:
                          description: Content of the file.
                          maxLength: 262144
                          type: string
                        description: "File contents by relative path: 1 to 64 files of at most 262,144 characters each. Top-level configuration files, such as `main.tf`, form the root module. Other files can be local modules or input to functions such as `templatefile`."
                        maxProperties: 64
                        minProperties: 1
                        type: object
                    required:
                    - files
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        file names must be relative paths of letters, digits, '.', '_' and '-', such as
                        modules/vpc/main.tf; a path segment cannot be '.' or start with '..'
                      rule: >-
                        self.files.all(name,
                        name.matches('^[.]?[A-Za-z0-9_-][A-Za-z0-9_.-]*(/[.]?[A-Za-z0-9_-][A-Za-z0-9_.-]*)*$'))
                  oci:
                    description: "OCI artifact that contains the module: an OpenTofu module package, or the result of `flux push artifact` or `oras push`. The operator fetches it without Flux."
                    properties:
                      interval:
                        default: 5m
                        description: >-
                          Time between checks for a new artifact. The units are `ms`, `s`, `m` and `h`,
                          and the range is `30s` to `8760h`. Defaults to `5m`.
                        maxLength: 32
                        type: string
                        x-kubernetes-validations:
                        - message: >-
                            must be a duration from 30s to 8760h with the units ms, s, m or h, such as 10m
                            or 1h30m; write one day as 24h
                          rule: >-
                            self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') && duration(self) >=
                            duration('30s') && duration(self) <= duration('8760h')
                      ref:
                        description: >-
                          Version to fetch. Set at most one of `tag`, `semver` and `digest`. Defaults to
                          the tag `latest`.
                        properties:
                          digest:
                            description: "Digest of the manifest to fetch: `sha256:` followed by 64 hexadecimal digits."
                            maxLength: 71
                            pattern: ^sha256:[0-9a-f]{64}$
                            type: string
                          semver:
                            description: >-
                              Semantic version range, such as `>=1.2.0 <2.0.0`. The highest matching tag is
                              fetched.
                            maxLength: 255
                            minLength: 1
                            type: string
                          tag:
                            description: Tag to fetch.
                            maxLength: 128
                            pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*$
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: set at most one of tag, semver and digest
                          rule: "(has(self.tag) ? 1 : 0) + (has(self.semver) ? 1 : 0) + (has(self.digest) ? 1 : 0) <= 1"
                      secretRef:
                        description: "Secret with the registry's credentials: the key `.dockerconfigjson`, or `username` and `password`. Add `ca.crt` for a private CA. If omitted, access is anonymous."
                        properties:
                          name:
                            description: Name of the Secret, in the same namespace.
                            maxLength: 253
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                              optionalOldSelf: true
                              rule: >-
                                (oldSelf.hasValue() && oldSelf.value() == self) ||
                                self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                        required:
                        - name
                        type: object
                      url:
                        description: >-
                          Repository URL in the form `oci://HOST/REPOSITORY`. Put the tag or digest in
                          `ref`.
                        maxLength: 2048
                        minLength: 1
                        pattern: ^oci://[^/@?#]+/[^:@?#]+$
                        type: string
                    required:
                    - url
                    type: object
                  path:
                    description: >-
                      Directory of the root module, relative to the root of a `git`, `oci` or
                      `sourceRef` source. Defaults to that root. A new revision triggers a plan only if it
                      changes this directory, a module that it calls, or another path that the
                      configuration names.
                    maxLength: 1024
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: must be a relative path without '..', such as ./network
                      rule: "!self.matches('(^/|(^|/)[.][.](/|$))')"
                  sourceRef:
                    description: >-
                      Flux source whose latest artifact contains the module. Requires Flux's
                      source-controller.
                    properties:
                      kind:
                        description: "Kind of the Flux source: `GitRepository`, `OCIRepository`, `Bucket` or `ExternalArtifact`."
                        enum:
                        - GitRepository
                        - OCIRepository
                        - Bucket
                        - ExternalArtifact
                        type: string
                      name:
                        description: Name of the Flux source.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                          optionalOldSelf: true
                          rule: >-
                            (oldSelf.hasValue() && oldSelf.value() == self) ||
                            self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                      namespace:
                        description: >-
                          Namespace of the Flux source. Defaults to the Workspace's namespace. Another
                          namespace requires the chart value `sources.allowCrossNamespaceRefs`.
                        maxLength: 63
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: "must be a namespace name: lowercase letters, digits and '-', starting and ending with a letter or digit"
                          optionalOldSelf: true
                          rule: >-
                            (oldSelf.hasValue() && oldSelf.value() == self) ||
                            self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                    required:
                    - kind
                    - name
                    type: object
                type: object
                x-kubernetes-validations:
                - message: set exactly one of inline, configMapRef, sourceRef, git and oci
                  rule: "(has(self.inline) ? 1 : 0) + (has(self.configMapRef) ? 1 : 0) + (has(self.sourceRef) ? 1 : 0) + (has(self.git) ? 1 : 0) + (has(self.oci) ? 1 : 0) == 1"
                - message: >-
                    path requires a sourceRef, git or oci source; remove it for inline and
                    configMapRef
                  rule: "!has(self.path) || has(self.sourceRef) || has(self.git) || has(self.oci)"
                - message: >-
                    extraFiles requires a sourceRef, git or oci source; add the files to
                    inline.files or to the ConfigMap instead
                  rule: "!has(self.extraFiles) || has(self.sourceRef) || has(self.git) || has(self.oci)"
              state:
                description: >-
                  Settings for the Terraform state, which is stored in a Secret in the
                  Workspace's namespace.
                properties:
                  backend:
                    description: >-
                      Gives access to the state in the root module's `backend` block; `{}` suffices
                      for a complete block. Until the state Secret has a state, `PlanOnly` plans against
                      the backend's state without locking or writing it, and other modes wait for
                      `kubectl ashlar cutover`.
                    properties:
                      config:
                        additionalProperties:
                          type: string
                        description: >-
                          Backend arguments, like `-backend-config=NAME=VALUE`. They take precedence over
                          `configFiles`. Credentials belong in `spec.env`.
                        type: object
                      configFiles:
                        description: >-
                          Files with backend arguments, relative to the root module, like
                          `-backend-config=FILE`. Later entries take precedence.
                        items:
                          maxLength: 1024
                          minLength: 1
                          type: string
                        maxItems: 16
                        type: array
                        x-kubernetes-list-type: atomic
                      type:
                        description: "Backend type, for a root module without a `backend` block: `s3`, `gcs`, `azurerm`, `http`, `kubernetes` or `remote`. If the module has a block, the types must be equal."
                        enum:
                        - s3
                        - gcs
                        - azurerm
                        - http
                        - kubernetes
                        - remote
                        type: string
                    type: object
                  encryption:
                    description: >-
                      Encrypts the state, its journal and its history. Terraform cannot read an
                      encrypted state. If omitted, they are stored unencrypted, and an encrypted state is an
                      error.
                    properties:
                      activeKey:
                        description: Entry of the Secret that encrypts. Change it to rotate the key.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[-._a-zA-Z0-9]+$
                        type: string
                      decrypt:
                        description: >-
                          If true, the state is decrypted and stored unencrypted. Set it instead of
                          `activeKey`. Defaults to false.
                        type: boolean
                      secretRef:
                        description: >-
                          Secret in which each entry is a key of at least 32 random bytes. Any entry can
                          decrypt.
                        properties:
                          name:
                            description: Name of the Secret, in the same namespace.
                            maxLength: 253
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                              optionalOldSelf: true
                              rule: >-
                                (oldSelf.hasValue() && oldSelf.value() == self) ||
                                self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                        required:
                        - name
                        type: object
                    required:
                    - secretRef
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        set activeKey to the Secret entry that encrypts the state, or set decrypt to
                        true, but not both
                      rule: has(self.activeKey) != (has(self.decrypt) && self.decrypt)
                  ignoreExternal:
                    description: "If true, the first apply may start from an empty state even if the operator finds evidence of a state elsewhere: a `backend` or `cloud` block, a state file in the source, another state Secret for this name or these settings, or the annotation `ashlar.dev/has-state` from a backup. Set it only if the resources do not exist yet. Defaults to false."
                    type: boolean
                  replica:
                    description: >-
                      Writes each saved state to object storage in Terraform's format, except in
                      `PlanOnly` mode. `{}` selects the location of the module's backend. Applies wait
                      while that location has another writer's state or lock.
                    properties:
                      allowPlaintext:
                        description: >-
                          If true, the replica is written even if the state is encrypted with
                          `spec.state.encryption` or OpenTofu's state encryption. The replica itself is not encrypted
                          by either. Defaults to false.
                        type: boolean
                      config:
                        additionalProperties:
                          type: string
                        description: >-
                          Backend arguments of the replica, like `-backend-config=NAME=VALUE`. Without
                          `type`, they override the arguments of the module's backend. Credentials belong in
                          `spec.env`.
                        type: object
                      type:
                        description: "Backend type of the replica: `s3`, `gcs` or `azurerm`. If set, only `config` describes the location. If omitted, the module's backend is used."
                        enum:
                        - s3
                        - gcs
                        - azurerm
                        type: string
                    type: object
                  secretSuffix:
                    description: >-
                      Suffix of the state Secret's name, `tfstate-<terraformWorkspace>-<suffix>`,
                      like `secret_suffix` in Terraform's `kubernetes` backend. Set it to adopt an
                      existing state. Defaults to the Workspace's name, with a hash appended if the name ends
                      in `-NUMBER` or exceeds 63 characters. Immutable.
                    maxLength: 63
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                    type: string
                type: object
              suspend:
                description: "If true, the operator starts no fetch, plan or apply, including the destroy for `deletionPolicy: Destroy`. A run in progress continues, and Operations are still carried out. A GitOps tool's sync cannot end a suspension that the plugin, the console or an Argo CD action has set. Defaults to false."
                type: boolean
              terraformWorkspace:
                default: default
                description: >-
                  Value of `terraform.workspace`, which also selects the state. It can have
                  letters, digits and `-_.~$&+=:@`. If it is not a lowercase DNS name of at most 63
                  characters, the state Secret's name includes a hash of it. Defaults to `default`.
                  Immutable.
                maxLength: 255
                minLength: 1
                pattern: ^[.]*[-A-Za-z0-9_~$&+=:@][-A-Za-z0-9_.~$&+=:@]*$
                type: string
                x-kubernetes-validations:
                - message: >-
                    terraformWorkspace is immutable because it selects the state Secret; create a
                    new Workspace to change it
                  rule: self == oldSelf
              timeout:
                default: 1h
                description: >-
                  Time limit for one fetch, plan or apply. The units are `ms`, `s`, `m` and `h`,
                  and the range is `10s` to `8760h`. Defaults to `1h`. After the limit, an apply
                  starts no new operations and saves the results of those in progress. A provider
                  that is still busy five minutes later is killed, and its changes are listed in
                  `status.run.uncertain`.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: >-
                    must be a duration from 10s to 8760h with the units ms, s, m or h, such as 10m
                    or 1h30m; write one day as 24h
                  rule: >-
                    self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') && duration(self) >=
                    duration('10s') && duration(self) <= duration('8760h')
              variableFiles:
                description: >-
                  Variable files in the source, relative to the root module, like `-var-file`.
                  Later entries take precedence. They rank below `variablesFrom`, and above
                  `terraform.tfvars` and `*.auto.tfvars`.
                items:
                  maxLength: 1024
                  minLength: 1
                  type: string
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              variables:
                description: >-
                  Values of the root module's input variables. They take precedence over
                  `variablesFrom`, `.tfvars` files in the source, and `TF_VAR_` entries in `env`.
                items:
                  description: "Each entry sets exactly one of `value`, `hcl` and `valueFrom`. To pass null, use `hcl: \"null\"`."
                  oneOf:
                  - required:
                    - value
                  - required:
                    - hcl
                  - required:
                    - valueFrom
                  properties:
                    hcl:
                      description: >-
                        Value as a constant HCL expression, as in a `.tfvars` file. It cannot contain
                        references or function calls.
                      maxLength: 65536
                      type: string
                    name:
                      description: Name of an input variable that the root module declares.
                      maxLength: 253
                      minLength: 1
                      pattern: ^[\p{L}_][\p{L}\p{N}_-]*$
                      type: string
                    sensitive:
                      description: >-
                        If true, the value is sensitive even if the variable is not declared
                        `sensitive`. A literal value remains visible in the spec, so store secrets in a Secret.
                        Defaults to false.
                      type: boolean
                    value:
                      description: "Literal value: a string, number, boolean, list or map. Kubernetes treats `value: null` as a missing field, so use `hcl: \"null\"` to pass null. To use the variable's default, remove the entry."
                      x-kubernetes-preserve-unknown-fields: true
                    valueFrom:
                      description: "Source of the value. Set exactly one of `secretKeyRef`, `configMapKeyRef` and `outputRef`. The text of a key is parsed like a `-var` argument: literally for primitive types, and as HCL for collections. A value from a Secret is always sensitive."
                      properties:
                        configMapKeyRef:
                          description: Key of a ConfigMap in the same namespace.
                          properties:
                            key:
                              description: Key to read. Its value must be UTF-8 text.
                              maxLength: 253
                              minLength: 1
                              type: string
                            name:
                              description: Name of the Secret or ConfigMap.
                              maxLength: 253
                              minLength: 1
                              type: string
                            optional:
                              description: >-
                                If true, the entry is skipped when the object or key does not exist. By
                                default, the Workspace waits for it.
                              type: boolean
                          required:
                          - key
                          - name
                          type: object
                          x-kubernetes-validations:
                          - fieldPath: .name
                            message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                            optionalOldSelf: true
                            rule: "(oldSelf.hasValue() && oldSelf.value() == self) || (has(self.optional) && self.optional ? !self.name.contains('/') : self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
                        outputRef:
                          description: >-
                            Output of another Workspace, with its type and sensitivity. Allowed only in
                            `spec.variables`.
                          properties:
                            name:
                              description: Name of the Workspace, which becomes a dependency.
                              maxLength: 253
                              minLength: 1
                              pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              type: string
                            namespace:
                              description: >-
                                Namespace of the dependency, if it is not your own. Its
                                `spec.outputs.shareWith` must list your namespace.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              type: string
                            optional:
                              description: >-
                                If true, the entry is skipped when the output does not exist or is null. By
                                default, the Workspace waits for it.
                              type: boolean
                            output:
                              description: Name of the root module's output.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          - output
                          type: object
                        secretKeyRef:
                          description: Key of a Secret in the same namespace.
                          properties:
                            key:
                              description: Key to read. Its value must be UTF-8 text.
                              maxLength: 253
                              minLength: 1
                              type: string
                            name:
                              description: Name of the Secret or ConfigMap.
                              maxLength: 253
                              minLength: 1
                              type: string
                            optional:
                              description: >-
                                If true, the entry is skipped when the object or key does not exist. By
                                default, the Workspace waits for it.
                              type: boolean
                          required:
                          - key
                          - name
                          type: object
                          x-kubernetes-validations:
                          - fieldPath: .name
                            message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                            optionalOldSelf: true
                            rule: "(oldSelf.hasValue() && oldSelf.value() == self) || (has(self.optional) && self.optional ? !self.name.contains('/') : self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
                      type: object
                      x-kubernetes-validations:
                      - message: set exactly one of secretKeyRef, configMapKeyRef and outputRef
                        rule: "(has(self.secretKeyRef) ? 1 : 0) + (has(self.configMapKeyRef) ? 1 : 0) + (has(self.outputRef) ? 1 : 0) == 1"
                  required:
                  - name
                  type: object
                maxItems: 256
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              variablesFrom:
                description: >-
                  Secrets and ConfigMaps that supply variable values. Later entries take
                  precedence. Values for variables that the root module does not declare are ignored, with
                  a warning if `key` selected them.
                items:
                  description: Each entry refers to one Secret or ConfigMap.
                  properties:
                    format:
                      default: Keys
                      description: >-
                        Format of the data. With `Keys` (the default), each key is a variable name.
                        With `TFVars`, `key` selects a `.tfvars` file. With `JSON`, `key` selects a JSON
                        object with one property per variable. The format is not inferred from the key's
                        extension.
                      enum:
                      - Keys
                      - TFVars
                      - JSON
                      type: string
                    key:
                      description: >-
                        Key to read. Required if `format` is `TFVars` or `JSON`. If omitted, all keys
                        are read.
                      maxLength: 253
                      minLength: 1
                      type: string
                    kind:
                      description: "Kind of the object: `Secret` or `ConfigMap`. Values from a Secret are always sensitive."
                      enum:
                      - Secret
                      - ConfigMap
                      type: string
                    name:
                      description: Name of the object, in the Workspace's namespace.
                      maxLength: 253
                      minLength: 1
                      type: string
                    optional:
                      description: >-
                        If true, the entry is skipped when the object or key does not exist. By
                        default, the Workspace waits for it.
                      type: boolean
                  required:
                  - kind
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: key is required when format is TFVars or JSON
                    rule: self.format == 'Keys' || has(self.key)
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
                x-kubernetes-validations:
                - messageExpression: "\"name '%s' must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit\".format([self.filter(item, !(has(item.optional) && item.optional ? !item.name.contains('/') : item.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')))[0].name])"
                  optionalOldSelf: true
                  rule: "(oldSelf.hasValue() && oldSelf.value() == self) || self.all(item, (has(item.optional) && item.optional ? !item.name.contains('/') : item.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')))"
            required:
            - source
            type: object
            x-kubernetes-validations:
            - message: >-
                applyIdentity needs serviceAccountName for plans, and the two ServiceAccounts
                must differ
              rule: "!has(self.applyIdentity) || (has(self.serviceAccountName) && self.serviceAccountName != self.applyIdentity.serviceAccountName)"
            - message: >-
                state.secretSuffix is immutable because it selects the state Secret; create a
                new Workspace to change it
              rule: "(has(self.state) && has(self.state.secretSuffix) ? self.state.secretSuffix : '') == (has(oldSelf.state) && has(oldSelf.state.secretSuffix) ? oldSelf.state.secretSuffix : '')"
            - message: >-
                plan.minimalRefresh relies on periodic checks to read the other objects; remove
                it, or set driftDetection.mode to Correct or Report
              rule: "!has(self.plan) || !has(self.plan.minimalRefresh) || !self.plan.minimalRefresh || !has(self.driftDetection) || !has(self.driftDetection.mode) || self.driftDetection.mode != 'Disabled'"
            - message: pullRequests needs source.git, or a source.sourceRef with the kind GitRepository
              rule: "!has(self.pullRequests) || has(self.source.git) || (has(self.source.sourceRef) && self.source.sourceRef.kind == 'GitRepository')"
            - message: >-
                pullRequests.configRefs replaces all of the Workspace's credentials; also set
                pullRequests.serviceAccountName
              rule: "!has(self.serviceAccountName) || !has(self.pullRequests) || has(self.pullRequests.serviceAccountName) || !has(self.pullRequests.configRefs) || size(self.pullRequests.configRefs) == 0"
            - message: >-
                approval.pullRequestReviews needs pullRequests, because reviews count only for
                a preview
              rule: "!has(self.approval) || !has(self.approval.pullRequestReviews) || has(self.pullRequests)"
          status:
            default:
              observedGeneration: -1
            description: Most recently observed status of the Workspace. It contains no sensitive values.
            properties:
              approval:
                description: Approval status of the latest plan.
                properties:
                  approvers:
                    description: First 20 approvals that count.
                    items:
                      description: A user's decision on a plan.
                      properties:
                        comment:
                          description: First 200 characters of the user's comments on this decision.
                          type: string
                        message:
                          description: >-
                            Why the approval counts towards only some of the plan's requirements, if that
                            is so.
                          type: string
                        planApproval:
                          description: Name of the PlanApproval.
                          type: string
                        time:
                          description: Time of the decision.
                          format: date-time
                          type: string
                        username:
                          description: Username that the API server authenticated.
                          type: string
                      required:
                      - planApproval
                      - time
                      - username
                      type: object
                    maxItems: 20
                    type: array
                  ignored:
                    description: First 20 approvals of this plan that do not count.
                    items:
                      description: An approval that does not count.
                      properties:
                        message:
                          description: Why the approval does not count.
                          type: string
                        planApproval:
                          description: Name of the PlanApproval.
                          type: string
                        username:
                          description: Username in the PlanApproval.
                          type: string
                      required:
                      - message
                      - planApproval
                      - username
                      type: object
                    maxItems: 20
                    type: array
                  refused:
                    description: Value of `spec.approval.approvedPlan` that did not match the plan's digest.
                    type: string
                  rejectedBy:
                    description: First 20 rejections that block the plan.
                    items:
                      description: A user's decision on a plan.
                      properties:
                        comment:
                          description: First 200 characters of the user's comments on this decision.
                          type: string
                        message:
                          description: >-
                            Why the approval counts towards only some of the plan's requirements, if that
                            is so.
                          type: string
                        planApproval:
                          description: Name of the PlanApproval.
                          type: string
                        time:
                          description: Time of the decision.
                          format: date-time
                          type: string
                        username:
                          description: Username that the API server authenticated.
                          type: string
                      required:
                      - planApproval
                      - time
                      - username
                      type: object
                    maxItems: 20
                    type: array
                  state:
                    description: "Approval state: `NotRequired` (the plan has no changes, the mode is `PlanOnly`, or the plan is applied automatically), `Pending` (waiting for approval), `Approved` (this remains after the apply, until the next plan), `Rejected` (by an approver), `Denied` (by a PlanPolicy), `Refused` (`approvedPlan` does not match the plan's digest) or `Superseded` (the plan is out of date and is being replaced)."
                    enum:
                    - NotRequired
                    - Pending
                    - Approved
                    - Refused
                    - Superseded
                    - Rejected
                    - Denied
                    type: string
                required:
                - state
                type: object
              authorship:
                description: >-
                  Authors of the pending changes, for `excludeAuthor`. Absent without the
                  `ashlar.dev/author` annotation.
                properties:
                  attributedPlan:
                    description: Digest of the last pending plan whose authors were all known. For internal use.
                    type: string
                  authors:
                    description: >-
                      Values that the `ashlar.dev/author` annotation had since the infrastructure was
                      last up to date.
                    items:
                      type: string
                    maxItems: 32
                    type: array
                  incomplete:
                    description: >-
                      True if there is also an unknown author. For example, a source, Secret or
                      ConfigMap changed, the annotation was added after a change, or the operator missed a
                      spec edit.
                    type: boolean
                  inputs:
                    description: >-
                      Digest of the inputs when they were first read after the last spec edit. For
                      internal use.
                    type: string
                  specHash:
                    description: Keyed hash of the spec that the last author wrote. For internal use.
                    type: string
                required:
                - authors
                - specHash
                type: object
              backend:
                description: >-
                  State in the module's backend that the latest plan used. Present only in
                  `PlanOnly` mode, until the cut-over.
                properties:
                  lineage:
                    description: Unique ID that was assigned when the state was created.
                    type: string
                  location:
                    description: Location of the state, such as `s3://bucket/key`.
                    type: string
                  resourceCount:
                    description: Number of resource instances in the state.
                    format: int64
                    type: integer
                  serial:
                    description: Version number of the state.
                    format: int64
                    type: integer
                required:
                - lineage
                - location
                - resourceCount
                - serial
                type: object
              cancellation:
                description: "`Cancel` Operation that is stopping the run. Deleting the Operation does not withdraw it."
                properties:
                  name:
                    description: Name of the Operation.
                    type: string
                  requester:
                    description: User who requested it, and who counts as the author of its plan.
                    type: string
                required:
                - name
                - requester
                type: object
              checks:
                description: >-
                  Progress and results of the checks in `plan.rules.checks`. They remain until
                  the next plan with changes, so compare their `digest` with the plan's.
                items:
                  description: The progress or result of one rule's check.
                  properties:
                    attempts:
                      default: 0
                      description: Number of attempts that have ended.
                      format: int32
                      type: integer
                    digest:
                      description: Digest of the plan.
                      type: string
                    effect:
                      description: "Effect of the rule: `Deny`, `RequireApproval` or `Warn`."
                      enum:
                      - Deny
                      - RequireApproval
                      - Warn
                      type: string
                    masked:
                      description: Changed attributes that the check could not see.
                      properties:
                        attributes:
                          description: The first 10 attributes, such as `aws_s3_bucket_acl.logs.acl`.
                          items:
                            type: string
                          type: array
                        count:
                          description: Number of attributes.
                          format: int64
                          type: integer
                      required:
                      - attributes
                      - count
                      type: object
                    message:
                      description: Describes the phase. It never contains the check's output.
                      type: string
                    output:
                      description: >-
                        The Plan object with the check's redacted output. Absent if there is none, or
                        if `spec.history.plans` is 0.
                      properties:
                        checksum:
                          description: SHA-256 checksum of their content. `kubectl ashlar plan` verifies it.
                          type: string
                        name:
                          description: Name of the Plan. Any further parts are named `NAME-2`, `NAME-3` and so on.
                          type: string
                        parts:
                          description: Number of Plan objects.
                          format: int32
                          type: integer
                      required:
                      - checksum
                      - name
                      - parts
                      type: object
                    phase:
                      description: "`Pending` (queued or in its first attempt), `Passed`, `Matched` or `Inconclusive` (until a retry has a result)."
                      enum:
                      - Pending
                      - Passed
                      - Matched
                      - Inconclusive
                      type: string
                    retryAt:
                      description: Time from which an inconclusive check is tried again. Absent during the retry.
                      format: date-time
                      type: string
                    rule:
                      description: The rule, as `POLICY/RULE`.
                      type: string
                    seal:
                      description: "Authentication code over the result, the plan, and the rule with its files and variables. For internal use: if it does not match, the operator checks again."
                      type: string
                  required:
                  - digest
                  - message
                  - phase
                  - rule
                  - seal
                  type: object
                type: array
              conditions:
                description: >-
                  Current conditions. `Ready` summarizes the Workspace. `Reconciling` (working or
                  retrying), `Stalled` (needs a fix from you) and `AwaitingApproval` are present
                  only while true. `SourceReady`, `Planned` and `Applied` report the result of each
                  stage, `Drifted` that of the last drift check, and `Replicated` that of writing
                  the replica. `StillDesired` is present while a GitOps tool may still desire a
                  deleted Workspace, and `AwaitingPrune` while the Workspace cannot be ready until its
                  own Argo CD Application prunes the owner of a state. `Suspended` is true during a
                  suspension that a sync cannot end, and says who requested it and why.
                  `ActionsUnsafe` is present while an Argo CD action could change a variable, and
                  `OutdatedCRD` while the installed CRD drops status fields.
                items:
                  description: >-
                    Condition contains details for one aspect of the current state of this API
                    Resource.
                  properties:
                    lastTransitionTime:
                      description: >-
                        lastTransitionTime is the last time the condition transitioned from one status
                        to another. This should be when the underlying condition changed.  If that is not
                        known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: >-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      type: string
                    observedGeneration:
                      description: >-
                        observedGeneration represents the .metadata.generation that the condition was
                        set based upon. For instance, if .metadata.generation is currently 12, but the
                        .status.conditions[x].observedGeneration is 9, the condition is out of date with
                        respect to the current state of the instance.
                      format: int64
                      type: integer
                    reason:
                      description: >-
                        reason contains a programmatic identifier indicating the reason for the
                        condition's last transition. Producers of specific condition types may define expected
                        values and meanings for this field, and whether the values are considered a
                        guaranteed API. The value should be a CamelCase string. This field may not be empty.
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              continuation:
                description: Interrupted apply that can continue without a new approval.
                properties:
                  inputs:
                    description: >-
                      Input digest of the plans in `plans`. Empty if their own digests already cover
                      the provider inputs.
                    type: string
                  mac:
                    description: Authentication code over these fields. For internal use.
                    type: string
                  plans:
                    description: Digests of the interrupted plan, and of the earlier plans that it continued.
                    items:
                      type: string
                    maxItems: 5
                    type: array
                  remainder:
                    description: >-
                      Digest of the pending plan, if all of its changes were approved with the
                      interrupted one.
                    type: string
                  serial:
                    description: Serial number of the state after the interruption.
                    format: int64
                    type: integer
                required:
                - inputs
                - mac
                - plans
                - serial
                type: object
              delays:
                description: >-
                  What delays the apply of the pending plan even after an approval, such as a
                  freeze or a closed window.
                items:
                  type: string
                maxItems: 8
                type: array
              dependencies:
                description: >-
                  Workspaces that the resources may depend on, directly or indirectly, as
                  `NAMESPACE/NAME`. Their destroys wait for this Workspace. An entry is removed when a
                  plan that no longer uses the dependency is applied or has no changes.
                items:
                  type: string
                type: array
              edits:
                description: >-
                  Edits that are not applied yet, from which `plan.attribution.authors` is
                  derived. For internal use.
                properties:
                  generation:
                    description: Generation that the hashes describe.
                    format: int64
                    type: integer
                  otherHash:
                    description: Keyed hash of the other fields, except `approval` and `suspend`.
                    type: string
                  pending:
                    description: Last edit by each of up to 10 users.
                    items:
                      description: An edit of the spec fields that determine a plan.
                      properties:
                        generation:
                          description: Generation in which the operator saw the edit.
                          format: int64
                          type: integer
                        partiallyApplied:
                          description: >-
                            True if a plan with targets or exclusions has covered the edit. Later plans
                            list the user as an author only if they have no targets or exclusions.
                          type: boolean
                        user:
                          description: Value of the `ashlar.dev/author` annotation.
                          type: string
                      required:
                      - generation
                      - user
                      type: object
                    type: array
                  planHash:
                    description: Keyed hash of the spec fields that determine a plan.
                    type: string
                required:
                - generation
                - otherHash
                - planHash
                type: object
              failures:
                description: >-
                  Number of consecutive failed runs, which determines the retry delay. Absent if
                  zero.
                format: int32
                type: integer
              fallbackPlan:
                description: >-
                  Digest of the stored plan that a destroy uses if the inputs are gone and no
                  apply has succeeded yet.
                type: string
              holds:
                description: >-
                  Changes that need approval under every policy. A hold ends when its change is
                  applied, or when a refreshed and complete plan in `Manage` mode no longer has the
                  change. Such a plan does not end the hold of a rejected preview.
                items:
                  description: Changes that are not applied without approval, whichever plan contains them.
                  properties:
                    changes:
                      additionalProperties:
                        items:
                          type: string
                        type: array
                      description: "Held addresses by action: `create`, `update`, `delete`, `forget`, `import`, `move`, `invoke` or `refresh`. A replacement is both `create` and `delete`. A final `*` matches any text."
                      type: object
                    earlierRequests:
                      description: >-
                        For internal use. For a cancellation, hashes of the reconcile requests that
                        preceded it; a new reconcile request ends the hold. For a rejected preview, the
                        names of its PullRequest and PlanApproval.
                      items:
                        type: string
                      type: array
                    reason:
                      description: "Origin of the hold: `ApprovalRejected`, `Cancelled`, `StateEdited`, `StateAdopted`, `StateRecovered`, `ObjectsMissing`, `FollowsMissingObject`, `GeneratedValueSplit`, `ObjectsRetained`, `FilesLost`, `BackendChanged` or `DeletionNotPreviewed`."
                      type: string
                    since:
                      description: Time at which the hold began.
                      format: date-time
                      type: string
                    user:
                      description: User who rejected the plan or requested the Operation, if there is one.
                      type: string
                  required:
                  - changes
                  - reason
                  - since
                  type: object
                maxItems: 16
                type: array
              holdsVersion:
                description: >-
                  Version number of `holds`, which is compared with that of the copy in the
                  state. For internal use.
                format: int32
                type: integer
              inputs:
                description: >-
                  Hashes of the inputs that the operator last read. A change to the inputs
                  triggers a new plan.
                properties:
                  digest:
                    description: >-
                      Keyed hash of the files, variables, environment and plan settings. It reveals
                      nothing without the operator's key.
                    type: string
                  observed:
                    description: "First 100 objects that were read: Secrets, ConfigMaps, and Workspaces with the same source whose outputs are used."
                    items:
                      description: An object that the Workspace refers to.
                      properties:
                        hash:
                          description: >-
                            Keyed hash of the object's data. For a Workspace, the serial of the state that
                            was read.
                          type: string
                        kind:
                          description: "Kind of the object: `Secret`, `ConfigMap` or `Workspace`."
                          type: string
                        name:
                          description: Name of the object. For a Workspace, `NAMESPACE/NAME`.
                          type: string
                      required:
                      - hash
                      - kind
                      - name
                      type: object
                    maxItems: 100
                    type: array
                required:
                - digest
                type: object
              internal:
                description: >-
                  Facts that the operator records for its own later use. The format has a
                  version, and can change in any release.
                x-kubernetes-preserve-unknown-fields: true
              invoked:
                description: >-
                  The `spec.plan.invoke` list whose apply last started. The same list is not
                  invoked again.
                items:
                  type: string
                maxItems: 64
                type: array
              lastAppliedPlan:
                description: Digest of the last plan that was applied successfully.
                type: string
              lastFailure:
                description: Error of the last run. Cleared by the next successful plan or apply.
                properties:
                  inputs:
                    description: >-
                      Digest of the inputs of the failed run. If the inputs change, the operator
                      retries immediately.
                    type: string
                  message:
                    description: Error message.
                    type: string
                  reason:
                    description: >-
                      Condition reason of the failure, such as `InvalidConfiguration`, `PlanFailed`,
                      `ApplyFailed` or `Interrupted`.
                    type: string
                required:
                - inputs
                - message
                - reason
                type: object
              lastFullRefreshAt:
                description: >-
                  Time at which the last plan or check that read every object ended. Absent after
                  a plan that has targets, exclusions or deferred changes, only invokes actions,
                  or does not refresh.
                format: date-time
                type: string
              lastHandledProviderUpgrade:
                description: Last value of the `ashlar.dev/upgradeProviders` annotation that was handled.
                type: string
              lastHandledReconcileAt:
                description: >-
                  Last value of the `ashlar.dev/requestedAt` or `reconcile.fluxcd.io/requestedAt`
                  annotation that a plan handled.
                type: string
              lastHandledSettled:
                description: >-
                  Last value of the `ashlar.dev/settled` annotation that the operator handled.
                  Only a different value has an effect.
                type: string
              lastJob:
                description: Name of the last Job whose result is in this status.
                type: string
              lock:
                description: Holder of the state lock, while a run holds the lock or waits for it.
                properties:
                  acquiredAt:
                    description: Time at which the lock was acquired.
                    type: string
                  holder:
                    description: Operator replica or CLI user that holds the lock.
                    type: string
                  id:
                    description: Lock ID, as used by `kubectl ashlar force-unlock` and `terraform force-unlock`.
                    type: string
                  operation:
                    description: Operation that acquired the lock, such as `OperationTypeApply`.
                    type: string
                required:
                - acquiredAt
                - holder
                - id
                - operation
                type: object
              nextRunAt:
                description: Time of the next drift check or retry. Absent if drift detection is disabled.
                format: date-time
                type: string
              observedGeneration:
                default: -1
                description: >-
                  The `metadata.generation` that this status describes, or -1 before the first
                  reconciliation.
                format: int64
                type: integer
              obstacles:
                description: >-
                  Everything that keeps the Workspace from planning, applying or being deleted,
                  with the remedies. The first entry is the one that `Ready` reports. Absent during
                  a plan or apply, other than a periodic check.
                items:
                  description: One reason for which a plan is not applied.
                  properties:
                    approvals:
                      description: The approvals that would remove the obstacle.
                      properties:
                        excludedUsers:
                          description: Authors of the change whose approvals would not count now.
                          items:
                            type: string
                          type: array
                        groups:
                          description: Groups whose members may approve. If empty, every approver may.
                          items:
                            type: string
                          maxItems: 32
                          type: array
                        present:
                          description: Number of approvals that count.
                          format: int32
                          type: integer
                        required:
                          description: Number of approvals that are required.
                          format: int32
                          type: integer
                      required:
                      - present
                      - required
                      type: object
                    commands:
                      description: Shell commands for the remedy. None of them skips a review or a check.
                      items:
                        type: string
                      maxItems: 16
                      type: array
                    effect:
                      description: "`Deny` (no approval helps, so something must change), `NeedsApproval`, or `Delay` (the work continues when the obstacle ends)."
                      enum:
                      - Deny
                      - NeedsApproval
                      - Delay
                      type: string
                    message:
                      description: Description of the obstacle.
                      type: string
                    reason:
                      description: Condition reason, such as `PolicyDenied` or `AwaitingWindow`.
                      type: string
                    remedy:
                      description: What to do or to edit.
                      type: string
                    removedBy:
                      description: "Who can remove the obstacle: an `Editor` of the Workspace or its source, an `Approver`, a `StateAdmin`, a cluster `Administrator`, a `Dependency` by becoming ready, or the `Operator` if it ends without a person."
                      enum:
                      - Editor
                      - Approver
                      - StateAdmin
                      - Administrator
                      - Dependency
                      - Operator
                      type: string
                    until:
                      description: >-
                        Time at which the obstacle ends, or at which the operator tries again. Absent
                        if unknown.
                      format: date-time
                      type: string
                  required:
                  - effect
                  - message
                  - reason
                  - remedy
                  - removedBy
                  type: object
                maxItems: 24
                type: array
              otherHandledReconcileAt:
                description: >-
                  If both `requestedAt` annotations were set, the handled value that is not in
                  `lastHandledReconcileAt`.
                type: string
              outputs:
                description: First 200 outputs of the root module.
                items:
                  description: An output of the root module.
                  properties:
                    name:
                      description: Name of the output.
                      type: string
                    sensitive:
                      description: >-
                        True if the output is sensitive. To read its value, set
                        `spec.outputs.secretRef`.
                      type: boolean
                    type:
                      description: >-
                        Terraform type of the value. If the value is sensitive or withheld, the names
                        of its attributes are omitted.
                      type: string
                    value:
                      description: >-
                        Value as JSON. Omitted if it is sensitive or withheld, exceeds 1,000 bytes, or
                        would take the total of all values above 8,000 bytes.
                      type: string
                    withheld:
                      description: >-
                        True if the output is not declared sensitive but contains a copy of a sensitive
                        value. Its value is then written only to the outputs Secret.
                      type: boolean
                  required:
                  - name
                  - type
                  type: object
                maxItems: 200
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              pendingChanges:
                description: Value of `plan.summary.text`, unless that plan has been applied.
                type: string
              plan:
                description: Latest plan. It lists addresses and attribute names, and no attribute values.
                properties:
                  attribution:
                    description: Authors, commit and changed inputs, as far as they are known.
                    properties:
                      authors:
                        description: >-
                          Kubernetes users whose edits of the Workspace the plan applies, or the
                          requester of its Operation. Empty if no author is known, as for a drift correction, a
                          commit or a changed Secret.
                        items:
                          type: string
                        type: array
                      changedInputs:
                        description: >-
                          Names of the first 20 variables and provider settings that changed since the
                          last apply. Empty before the first apply.
                        items:
                          type: string
                        type: array
                      commit:
                        description: Value of the Workspace's `status.source.commit` when the plan was created.
                        properties:
                          alreadyApplied:
                            description: >-
                              True if a plan of this commit's files was applied or had no changes. The commit
                              is then not the cause of later plans.
                            type: boolean
                          author:
                            description: >-
                              Name of the author, which the committer can choose freely. Absent for Flux
                              sources.
                            type: string
                          changedFiles:
                            description: >-
                              True if this is known to be the only commit that changed the Workspace's files
                              since the previous apply. Otherwise, it was the newest commit when the files were
                              fetched, and may be unrelated to the plan.
                            type: boolean
                          id:
                            description: ID of the commit.
                            type: string
                          subject:
                            description: First line of the message, shortened to 200 characters. Absent for Flux sources.
                            type: string
                          url:
                            description: Link to the commit, derived from the repository's URL.
                            type: string
                        required:
                        - id
                        type: object
                      omittedInputs:
                        description: Number of names that `changedInputs` omits. Absent if zero.
                        format: int64
                        type: integer
                    type: object
                  basis:
                    description: >-
                      Inputs and state that the plan is based on. If they change, a new plan
                      supersedes this one.
                    properties:
                      begunPlan:
                        description: Digest of the last plan whose apply started on this state.
                        type: string
                      inputs:
                        description: Value of `status.inputs.digest` when the plan was created.
                        type: string
                      lineage:
                        description: Lineage of the state. Empty if no state exists yet.
                        type: string
                      references:
                        description: >-
                          Keyed hash of the provider settings and Secret references of a pending plan.
                          Absent for a plan of an earlier release, whose digest does not cover them.
                        type: string
                      serial:
                        description: Serial number of the state.
                        format: int64
                        type: integer
                    required:
                    - inputs
                    - lineage
                    - serial
                    type: object
                  cause:
                    description: "Why the plan was created: `Initial` (there was no plan), `InputsChanged`, `StateChanged`, `ModeChanged`, `PolicyChanged`, `Requested`, `DriftCheck`, `ActionsInvoked`, `ChangesDeferred`, `Operation` or `Deletion`."
                    type: string
                  changes:
                    description: First 50 resource changes.
                    items:
                      description: A planned change to one resource instance.
                      properties:
                        action:
                          description: "Planned action: `create`, `read`, `update`, `delete`, `replace`, `move`, `import` or `forget`. The plan of an Operation can also have `taint`, `untaint` and `restore`."
                          type: string
                        address:
                          description: Address of the resource instance.
                          type: string
                        cause:
                          description: "Why the change is planned: `Configuration` (including variables and data sources), `Drift`, `Missing` (an object was not found), `Request` (a tainted object, `spec.plan.replace` or a destroy) or `StateEdit`."
                          enum:
                          - Configuration
                          - Drift
                          - Missing
                          - Request
                          - StateEdit
                          type: string
                        imports:
                          description: True if the change imports an existing resource.
                          type: boolean
                        movedFrom:
                          description: Previous address, if the instance moves.
                          type: string
                        paths:
                          description: Paths of the first 8 attributes that change.
                          items:
                            type: string
                          maxItems: 20
                          type: array
                        reason:
                          description: Reason for the action, like `action_reason` in Terraform's JSON plan format.
                          type: string
                      required:
                      - action
                      - address
                      type: object
                    maxItems: 50
                    type: array
                  createdAt:
                    description: >-
                      Time at which the plan was created. Unchanged if planning again gives the same
                      digest.
                    format: date-time
                    type: string
                  deferred:
                    description: >-
                      First 50 changes that are deferred to a later plan. See
                      `spec.plan.allowDeferral`.
                    items:
                      description: A change that is deferred to a later plan.
                      properties:
                        address:
                          description: >-
                            Address of the resource instance. The key is `[*]` if the instances are not
                            known yet.
                          type: string
                        reason:
                          description: "Cause of the deferral: `instance_count_unknown`, `resource_config_unknown`, `provider_config_unknown`, `absent_prereq` (the provider is waiting for a prerequisite), `deferred_prereq` (a dependency is deferred) or `unknown`."
                          type: string
                      required:
                      - address
                      - reason
                      type: object
                    maxItems: 50
                    type: array
                  deferredAgain:
                    description: >-
                      True if the previously applied plan deferred the same changes. After this plan
                      is applied, the next one waits for `spec.interval`.
                    type: boolean
                  diff:
                    description: >-
                      Plan object with the full diff. Absent if there are no changes or the diff was
                      not published.
                    properties:
                      checksum:
                        description: SHA-256 checksum of their content. `kubectl ashlar plan` verifies it.
                        type: string
                      name:
                        description: Name of the Plan. Any further parts are named `NAME-2`, `NAME-3` and so on.
                        type: string
                      parts:
                        description: Number of Plan objects.
                        format: int32
                        type: integer
                    required:
                    - checksum
                    - name
                    - parts
                    type: object
                  digest:
                    description: >-
                      Identifier of the plan. Copy it to `spec.approval.approvedPlan` to approve the
                      plan.
                    type: string
                  drift:
                    description: Changes made outside Ashlar that the plan acts on. Absent if there are none.
                    properties:
                      accompaniesEdit:
                        description: >-
                          True if the plan also has a change that a user made or requested. A change
                          caused by a data source does not count.
                        type: boolean
                      count:
                        description: >-
                          Number of resource instances with drift that is not ignored. It is 0 if all
                          drift is ignored.
                        format: int64
                        type: integer
                      explainsPlan:
                        description: >-
                          True if the plan does nothing but revert the drift, and update what depends on
                          it.
                        type: boolean
                      ignoreHash:
                        description: "Hash of `spec.driftDetection.ignore`. For internal use: if it does not match, the operator plans again."
                        type: string
                      resources:
                        description: First 50 resource instances with drift that is not ignored.
                        items:
                          description: A resource instance that changed outside Ashlar.
                          properties:
                            address:
                              description: Address of the resource instance.
                              type: string
                            attributes:
                              description: Paths of the first 8 attributes that changed, without keys or indexes.
                              items:
                                type: string
                              maxItems: 8
                              type: array
                            deleted:
                              description: True if the object no longer exists.
                              type: boolean
                            renewal:
                              description: >-
                                True if nobody has changed the object, but its provider asks for a replacement,
                                as for a certificate that expires.
                              type: boolean
                            type:
                              description: Resource type.
                              type: string
                          required:
                          - address
                          - type
                          type: object
                        maxItems: 50
                        type: array
                      revertsIgnored:
                        description: True if the plan reverts drift that `spec.driftDetection.ignore` selects.
                        type: boolean
                    required:
                    - count
                    type: object
                  invokes:
                    description: >-
                      Actions from `spec.plan.invoke` that the plan invokes. If set, the plan changes
                      no resources.
                    items:
                      type: string
                    maxItems: 64
                    type: array
                  kind:
                    description: "Kind of plan: `Apply` (makes the infrastructure match the configuration), `Destroy` (destroys resources), `Refresh` (records drift in the state) or `Operation` (edits the state)."
                    enum:
                    - Apply
                    - Destroy
                    - Refresh
                    - Operation
                    type: string
                  minimalRefresh:
                    description: >-
                      True if the plan read only the objects that it changes or refers to, so others
                      may have drifted since `status.lastFullRefreshAt`. See `spec.plan.minimalRefresh`.
                    type: boolean
                  operation:
                    description: Operation that the plan carries out. Present only with the kind `Operation`.
                    properties:
                      name:
                        description: Name of the Operation.
                        type: string
                      requester:
                        description: User who requested it, and who counts as the author of its plan.
                        type: string
                    required:
                    - name
                    - requester
                    type: object
                  partial:
                    description: >-
                      True if `spec.plan.targets` or `spec.plan.exclude` limits the plan, so other
                      changes may remain.
                    type: boolean
                  recurring:
                    description: >-
                      Changes that return after every apply. `warnings` names them. Absent if there
                      are none.
                    properties:
                      count:
                        description: Number of resource instances and outputs with such a change, other than drift.
                        format: int64
                        type: integer
                      drifted:
                        default: 0
                        description: >-
                          Number of resource instances whose drift returns after each correction.
                          `status.plan.drift` counts them too.
                        format: int64
                        type: integer
                      explainsPlan:
                        description: >-
                          True if every change in the plan returns, reverts drift, or follows from a
                          change that does.
                        type: boolean
                      ignoreHash:
                        description: "Hash of `spec.driftDetection.ignore`. For internal use: if it does not match, the operator plans again."
                        type: string
                    required:
                    - count
                    - ignoreHash
                    type: object
                  replaced:
                    description: Entries of `spec.plan.replace` that this plan or an earlier one handles.
                    items:
                      type: string
                    maxItems: 64
                    type: array
                  rules:
                    description: >-
                      Results of PlanPolicy rules and `spec.approval.autoWhen`. Absent if there are
                      no such rules or no changes.
                    properties:
                      checks:
                        description: >-
                          Checks that the plan needs. Their results are in `status.checks`. Absent if
                          there are none.
                        properties:
                          masked:
                            description: Changed attributes that the checks cannot see.
                            properties:
                              attributes:
                                description: The first 10 attributes, such as `aws_s3_bucket_acl.logs.acl`.
                                items:
                                  type: string
                                type: array
                              count:
                                description: Number of attributes.
                                format: int64
                                type: integer
                            required:
                            - attributes
                            - count
                            type: object
                          rules:
                            description: Rules whose selector and expression matched, as `POLICY/RULE`.
                            items:
                              type: string
                            type: array
                        required:
                        - rules
                        type: object
                      results:
                        description: >-
                          Rules that matched or could not be evaluated, and `autoWhen` expressions that
                          were not true.
                        items:
                          description: A rule that matched or could not be evaluated.
                          properties:
                            effect:
                              description: "Effect of the rule: `Deny`, `RequireApproval` or `Warn`."
                              enum:
                              - Deny
                              - RequireApproval
                              - Warn
                              type: string
                            inconclusive:
                              description: True if the expression failed or needed an unknown or masked value.
                              type: boolean
                            message:
                              description: Describes the match or the error.
                              type: string
                            policy:
                              description: Name of the PlanPolicy. Absent for an expression in `spec.approval.autoWhen`.
                              type: string
                            rule:
                              description: Name of the rule.
                              type: string
                          required:
                          - effect
                          - message
                          - rule
                          type: object
                        type: array
                      seal:
                        description: "Authentication code over the plan, the rules and the results. For internal use: if it does not match, the operator plans again."
                        type: string
                    required:
                    - seal
                    type: object
                  standing:
                    description: "Phase of the plan: `Pending` (not yet applied), `Empty` (no changes) or `Applied`."
                    enum:
                    - Pending
                    - Empty
                    - Applied
                    type: string
                  summary:
                    description: Number of changes of each type.
                    properties:
                      actions:
                        default: 0
                        description: Number of actions to invoke.
                        format: int64
                        type: integer
                      creates:
                        description: Number of resource instances to create, excluding replacements.
                        format: int64
                        type: integer
                      deferred:
                        default: 0
                        description: Number of changes deferred to a later plan.
                        format: int64
                        type: integer
                      deletes:
                        description: Number of resource instances to destroy, excluding replacements.
                        format: int64
                        type: integer
                      drift:
                        description: Number of resource instances that changed outside Ashlar.
                        format: int64
                        type: integer
                      forgets:
                        default: 0
                        description: Number of resource instances to remove from the state without destroying them.
                        format: int64
                        type: integer
                      imports:
                        default: 0
                        description: Number of resource instances to import.
                        format: int64
                        type: integer
                      moves:
                        description: Number of resource instances that move to a new address.
                        format: int64
                        type: integer
                      outputs:
                        description: Number of root module outputs that change.
                        format: int64
                        type: integer
                      replaces:
                        description: Number of resource instances to replace.
                        format: int64
                        type: integer
                      text:
                        description: >-
                          One-line summary. `+1 ~2 -3` means 1 to create, 2 to update and 3 to destroy; a
                          replacement counts as both `+` and `-`. Other counts, such as imports, follow. A
                          refresh-only plan shows drift and output counts instead.
                        type: string
                      updates:
                        description: Number of resource instances to update in place.
                        format: int64
                        type: integer
                    required:
                    - creates
                    - deletes
                    - drift
                    - moves
                    - outputs
                    - replaces
                    - text
                    - updates
                    type: object
                  truncated:
                    description: True if the plan has more changes than `changes` lists.
                    type: boolean
                  warnings:
                    description: Up to 10 warnings from planning.
                    items:
                      type: string
                    maxItems: 10
                    type: array
                required:
                - basis
                - createdAt
                - digest
                - kind
                - standing
                - summary
                type: object
              plannedDependencies:
                description: >-
                  Hash of the dependencies with which the latest plan was created. For internal
                  use.
                type: string
              providers:
                description: >-
                  Provider versions that the latest plan selected. Later plans use them while the
                  configuration allows them.
                items:
                  description: The selected version of a provider.
                  properties:
                    source:
                      description: Source address of the provider.
                      type: string
                    version:
                      description: Selected version.
                      type: string
                  required:
                  - source
                  - version
                  type: object
                type: array
              replaced:
                description: >-
                  Entries of `spec.plan.replace` that an apply has consumed. They are not
                  replaced again.
                items:
                  type: string
                maxItems: 64
                type: array
              replica:
                description: >-
                  Status of `spec.state.replica`. Absent in `PlanOnly` mode, and while there is
                  no state to write.
                properties:
                  checkedFor:
                    description: >-
                      Hashes of the settings, inputs and requests for which the replica was last
                      checked. For internal use.
                    type: string
                  formerLocation:
                    description: >-
                      Location from which the replica has moved. The state there is no longer updated
                      or checked.
                    type: string
                  lineage:
                    description: Lineage of the last state that was replicated.
                    type: string
                  location:
                    description: Location of the replica, such as `s3://bucket/key`. Absent until it is known.
                    type: string
                  message:
                    description: The problem and its remedy. Absent if there is none.
                    type: string
                  nextCheckAt:
                    description: >-
                      Time of the next attempt. If absent, the replica is checked with the next drift
                      check or apply.
                    format: date-time
                    type: string
                  phase:
                    description: "`Current`, `Pending` (about to be written), `Unreachable`, `Locked` (by another tool), `Conflict` (has another writer's state) or `Invalid` (wrong settings). Applies wait while it is `Locked` or `Conflict`."
                    enum:
                    - Current
                    - Pending
                    - Unreachable
                    - Locked
                    - Conflict
                    - Invalid
                    type: string
                  serial:
                    description: Serial number of the last state that was replicated.
                    format: int64
                    type: integer
                required:
                - phase
                type: object
              requesters:
                description: >-
                  Users whose Operations have edited the state since the infrastructure was last
                  up to date. They count as authors.
                items:
                  type: string
                maxItems: 32
                type: array
              run:
                description: Run in progress, or the last run if it left uncertain changes. Otherwise absent.
                properties:
                  name:
                    description: Name of the Run object of an apply in progress.
                    type: string
                  phase:
                    description: "Phase of the run: `Fetching`, `Planning`, `Applying`, `Stopping` (waiting for operations in progress) or `Ended` (finished with uncertain changes)."
                    enum:
                    - Fetching
                    - Planning
                    - Applying
                    - Stopping
                    - Ended
                    type: string
                  progress:
                    description: Progress of the run.
                    properties:
                      current:
                        description: Addresses of up to 10 resource instances in progress.
                        items:
                          type: string
                        maxItems: 10
                        type: array
                      done:
                        description: >-
                          Number of finished operations, including failed ones. A replacement counts as
                          two.
                        format: int64
                        type: integer
                      total:
                        description: >-
                          Total number of operations, or 0 if it is not known yet. During a plan, it is
                          an estimate.
                        format: int64
                        type: integer
                    required:
                    - done
                    - total
                    type: object
                  startedAt:
                    description: Time at which the run started.
                    format: date-time
                    type: string
                  uncertain:
                    description: >-
                      First 50 changes whose outcome is unknown because a run was interrupted. A
                      refresh resolves changes to resources that are in the state. For each other entry,
                      check whether the resource was created or the action ran. Then run `kubectl ashlar
                      resolve`, or list the address in the `ashlar.dev/settled` annotation.
                    items:
                      description: A change whose outcome is unknown.
                      properties:
                        action:
                          description: "Interrupted operation: `create`, `update`, `delete` or `invoke`."
                          type: string
                        address:
                          description: >-
                            Address of the resource instance, or of the action and the instance that
                            triggered it.
                          type: string
                      required:
                      - action
                      - address
                      type: object
                    maxItems: 50
                    type: array
                required:
                - phase
                type: object
              source:
                description: >-
                  Fetched revision and child modules. Absent for an inline or ConfigMap source
                  that calls no modules.
                properties:
                  checkedFor:
                    description: "Hash of the spec generation, variables and Operation for which the branch or tag was last checked. For internal use: if it does not match, the operator checks again before it plans."
                    type: string
                  commit:
                    description: >-
                      Commit at which the files that a plan can read last changed. Later commits that
                      leave them alone do not replace it.
                    properties:
                      alreadyApplied:
                        description: >-
                          True if a plan of this commit's files was applied or had no changes. The commit
                          is then not the cause of later plans.
                        type: boolean
                      author:
                        description: >-
                          Name of the author, which the committer can choose freely. Absent for Flux
                          sources.
                        type: string
                      changedFiles:
                        description: >-
                          True if this is known to be the only commit that changed the Workspace's files
                          since the previous apply. Otherwise, it was the newest commit when the files were
                          fetched, and may be unrelated to the plan.
                        type: boolean
                      id:
                        description: ID of the commit.
                        type: string
                      subject:
                        description: First line of the message, shortened to 200 characters. Absent for Flux sources.
                        type: string
                      url:
                        description: Link to the commit, derived from the repository's URL.
                        type: string
                    required:
                    - id
                    type: object
                  configDigest:
                    description: "Keyed hash of the files that a plan can read: the modules, and other paths that they name. A new revision triggers a plan only if this hash changes."
                    type: string
                  destroySettings:
                    description: "Hashes of the `prevent_destroy` arguments, `destroy = false` arguments and destroy events in this revision. For internal use: a destroy that uses the last applied configuration fails if that configuration lacks one of them."
                    items:
                      type: string
                    type: array
                  digest:
                    description: Digest of the fetched content.
                    type: string
                  failure:
                    description: Error of the last fetch. Absent if it succeeded.
                    properties:
                      attempt:
                        description: >-
                          Keyed hash of the request, including its credentials. If the request changes,
                          the fetch is retried immediately.
                        type: string
                      checkedFor:
                        description: Like `source.checkedFor`, but for the failed fetch. For internal use.
                        type: string
                      count:
                        description: Number of consecutive failed fetches.
                        format: int32
                        type: integer
                      message:
                        description: Error message.
                        type: string
                      retryAt:
                        description: Time of the next attempt.
                        format: date-time
                        type: string
                      revision:
                        description: >-
                          Revision that was found but could not be fetched, if any. If it is newer than
                          `source.revision`, plans and applies wait until it is fetched.
                        type: string
                    required:
                    - attempt
                    - count
                    - message
                    - retryAt
                    type: object
                  lastHandledReconcileAt:
                    description: >-
                      Last value of the `ashlar.dev/requestedAt` or `reconcile.fluxcd.io/requestedAt`
                      annotation that a fetch handled.
                    type: string
                  lastHandledUpgrade:
                    description: Last value of the `ashlar.dev/upgradeModules` annotation that a fetch handled.
                    type: string
                  modules:
                    description: >-
                      Pinned packages of child modules. A pin is reused while a module call has the
                      same source and allows its version. Set the `ashlar.dev/upgradeModules` annotation
                      to a new value to update the pins.
                    items:
                      description: The pinned package of one child module.
                      properties:
                        digest:
                          description: Digest of the package's files.
                          type: string
                        packageFolder:
                          description: >-
                            Subdirectory of the package that contains the module, if the registry specified
                            one.
                          type: string
                        revision:
                          description: Git commit, OCI manifest digest or archive digest.
                          type: string
                        source:
                          description: Source address of the module, without its subdirectory.
                          type: string
                        version:
                          description: Selected version. Absent for sources without versions.
                          type: string
                      required:
                      - digest
                      - revision
                      - source
                      type: object
                    maxItems: 256
                    type: array
                  revision:
                    description: "Last revision that was fetched successfully: a Git commit, an OCI manifest digest or a Flux artifact revision."
                    type: string
                  seal:
                    description: "Authentication code over this source status and the spec that produced it. For internal use: if it does not match, the operator fetches the source again."
                    type: string
                type: object
              spentPlans:
                description: >-
                  Digests of the last 10 plans whose apply started, newest first. Their approvals
                  are consumed, even if the state is later restored from a backup.
                items:
                  type: string
                maxItems: 10
                type: array
              state:
                description: >-
                  Terraform state that the operator last read or wrote. Absent until a state
                  exists.
                properties:
                  addresses:
                    description: Addresses of the managed resource instances. The list is truncated at 16 KiB.
                    items:
                      type: string
                    type: array
                  bytes:
                    description: Size of the uncompressed state file, in bytes.
                    format: int64
                    type: integer
                  lineage:
                    description: Unique ID that was assigned when the state was created.
                    type: string
                  omittedAddresses:
                    description: Number of managed resource instances that `addresses` omits. Absent if zero.
                    format: int64
                    type: integer
                  resourceCount:
                    description: Number of resource instances in the state.
                    format: int64
                    type: integer
                  secret:
                    description: Name of the Secret that stores the state.
                    type: string
                  serial:
                    description: Version number of the state, which increases with each change.
                    format: int64
                    type: integer
                required:
                - bytes
                - lineage
                - resourceCount
                - secret
                - serial
                type: object
              stateEncryptionKey:
                description: >-
                  Entry of `spec.state.encryption.secretRef` that encrypts the state, its journal
                  and its history. It changes only when a rotation is complete. Absent if the
                  state is not encrypted.
                type: string
              stateFingerprint:
                description: >-
                  Keyed hash of the addresses and IDs in the state, which reveals edits by other
                  tools. For internal use.
                type: string
              stateHistory:
                description: Earlier versions of the state that can be restored, newest first.
                items:
                  description: An earlier version of the state.
                  properties:
                    archivedAt:
                      description: Start time of the apply that replaced this version.
                      format: date-time
                      type: string
                    resourceCount:
                      description: Number of resource instances in this version.
                      format: int64
                      type: integer
                    serial:
                      description: Serial number, by which a `RestoreState` Operation selects the version.
                      format: int64
                      type: integer
                  required:
                  - archivedAt
                  - resourceCount
                  - serial
                  type: object
                maxItems: 20
                type: array
              syncedEdits:
                description: >-
                  Hash of the source and variables when the infrastructure was last up to date.
                  Unlike `syncedInputs`, it omits the outputs of other Workspaces.
                type: string
              syncedInputs:
                description: Value of `inputs.digest` when the infrastructure was last up to date.
                type: string
              syncedRevision:
                description: >-
                  Latest revision of the source for which a complete plan was applied or empty.
                  Present only with `spec.pullRequests`.
                type: string
              unappliedPlans:
                description: >-
                  Changes of the pending plan, and those of up to three earlier plans that may
                  still be planned. Rejecting one of these plans holds its changes.
                items:
                  description: The changes of a recent plan that are not applied yet.
                  properties:
                    changes:
                      additionalProperties:
                        items:
                          type: string
                        type: array
                      description: Addresses by action, as in a hold.
                      type: object
                    digest:
                      description: Digest of the plan.
                      type: string
                  required:
                  - changes
                  - digest
                  type: object
                maxItems: 4
                type: array
              warnings:
                description: >-
                  First 16 probable mistakes in the spec, such as a name that refers to nothing.
                  They do not affect `Ready`. See also `plan.warnings`.
                items:
                  type: string
                maxItems: 16
                type: array
            type: object
        required:
        - spec
        title: Workspace
        type: object
    served: true
    storage: true
    subresources:
      status: {}
