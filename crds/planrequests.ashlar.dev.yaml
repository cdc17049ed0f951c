apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: planrequests.ashlar.dev
spec:
  group: ashlar.dev
  names:
    kind: PlanRequest
    plural: planrequests
    singular: planrequest
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.workspace
      name: Workspace
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .spec.requester
      name: Requester
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.message
      name: Message
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: >-
          A PlanRequest plans local files or a manifest against a Workspace's state. The
          plan cannot be applied. `kubectl ashlar plan` creates it.
        properties:
          spec:
            description: The request. It cannot be changed.
            properties:
              canCreate:
                description: "Like `canEdit`, for a Workspace that does not exist: true if you may create Workspaces."
                type: boolean
              canEdit:
                description: >-
                  True if you may patch the Workspace. An admission policy verifies that.
                  Otherwise, the plan needs a Job and the identity for previews.
                type: boolean
              manifest:
                description: Proposed manifest of the Workspace.
                properties:
                  changedFields:
                    description: >-
                      Fields of `spec` that the manifest changes, such as `variables` or
                      `source.git.ref`. An existing Workspace keeps the values of its other fields.
                    items:
                      maxLength: 64
                      type: string
                    maxItems: 64
                    type: array
                  configMaps:
                    description: >-
                      Changed ConfigMaps that `spec` refers to. They replace the cluster's for
                      variables and source files.
                    items:
                      description: The content of a ConfigMap.
                      properties:
                        binaryData:
                          additionalProperties:
                            type: string
                          description: Its `binaryData`, encoded as base64.
                          type: object
                        data:
                          additionalProperties:
                            type: string
                          description: Its `data`.
                          type: object
                        name:
                          description: Name of the ConfigMap.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 64
                    type: array
                  name:
                    description: >-
                      The manifest's `metadata.name`. If it differs from `workspace`, the manifest
                      renames that Workspace.
                    maxLength: 253
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                      optionalOldSelf: true
                      rule: >-
                        (oldSelf.hasValue() && oldSelf.value() == self) ||
                        self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  otherChanges:
                    description: >-
                      Other changes that can affect the plan, such as `Secret/token` or an
                      annotation. They are reported as not previewed.
                    items:
                      maxLength: 320
                      type: string
                    maxItems: 64
                    type: array
                  spec:
                    description: >-
                      The manifest's `spec`. It has the fields, defaults and validation of a
                      Workspace's spec.
                    properties:
                      applyIdentity:
                        properties:
                          credentialFiles:
                            items:
                              properties:
                                env:
                                  maxLength: 253
                                  minLength: 1
                                  pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                                  type: string
                                name:
                                  maxLength: 63
                                  minLength: 1
                                  pattern: ^[A-Za-z0-9][A-Za-z0-9._-]*$
                                  type: string
                                serviceAccountToken:
                                  properties:
                                    audience:
                                      maxLength: 1024
                                      minLength: 1
                                      type: string
                                    env:
                                      maxLength: 253
                                      minLength: 1
                                      pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                                      type: string
                                    expirationSeconds:
                                      format: int32
                                      maximum: 86400.0
                                      minimum: 600.0
                                      type: integer
                                  type: object
                                valueFrom:
                                  properties:
                                    configMapKeyRef:
                                      properties:
                                        key:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                        name:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                        optional:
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
                                      properties:
                                        name:
                                          maxLength: 253
                                          minLength: 1
                                          pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                          type: string
                                        namespace:
                                          maxLength: 63
                                          minLength: 1
                                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                          type: string
                                        optional:
                                          type: boolean
                                        output:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                      required:
                                      - name
                                      - output
                                      type: object
                                    secretKeyRef:
                                      properties:
                                        key:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                        name:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                        optional:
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
                            items:
                              properties:
                                name:
                                  maxLength: 253
                                  minLength: 1
                                  pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                                  type: string
                                value:
                                  maxLength: 32768
                                  type: string
                                valueFrom:
                                  properties:
                                    configMapKeyRef:
                                      properties:
                                        key:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                        name:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                        optional:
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
                                      properties:
                                        name:
                                          maxLength: 253
                                          minLength: 1
                                          pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                          type: string
                                        namespace:
                                          maxLength: 63
                                          minLength: 1
                                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                          type: string
                                        optional:
                                          type: boolean
                                        output:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                      required:
                                      - name
                                      - output
                                      type: object
                                    secretKeyRef:
                                      properties:
                                        key:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                        name:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                        optional:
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
                        items:
                          properties:
                            duration:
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
                              enum:
                              - Allow
                              - Deny
                              type: string
                            name:
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              type: string
                            schedule:
                              maxLength: 128
                              minLength: 1
                              type: string
                            timeZone:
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
                        properties:
                          approvedPlan:
                            maxLength: 71
                            pattern: ^sha256:[0-9a-f]{64}$
                            type: string
                          autoWhen:
                            items:
                              maxLength: 4096
                              minLength: 1
                              type: string
                            maxItems: 8
                            type: array
                          policy:
                            default: Manual
                            enum:
                            - Manual
                            - Auto
                            - AutoWhen
                            type: string
                          pullRequestReviews:
                            properties:
                              count:
                                default: 1
                                format: int32
                                maximum: 10.0
                                minimum: 1.0
                                type: integer
                              url:
                                maxLength: 512
                                minLength: 1
                                type: string
                                x-kubernetes-validations:
                                - message: >-
                                    must be an https:// or http:// URL without a query, such as
                                    https://github.com/example/infrastructure
                                  rule: self.matches('^https?://[^/?# ]+(/[^?# ]*)?$')
                              users:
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
                            properties:
                              count:
                                default: 1
                                format: int32
                                maximum: 10.0
                                minimum: 1.0
                                type: integer
                              excludeAuthor:
                                type: boolean
                              expireAfter:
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
                                items:
                                  maxLength: 256
                                  minLength: 1
                                  type: string
                                maxItems: 32
                                type: array
                            type: object
                          safeguards:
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
                        items:
                          properties:
                            env:
                              maxLength: 253
                              minLength: 1
                              pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                              type: string
                            name:
                              maxLength: 63
                              minLength: 1
                              pattern: ^[A-Za-z0-9][A-Za-z0-9._-]*$
                              type: string
                            serviceAccountToken:
                              properties:
                                audience:
                                  maxLength: 1024
                                  minLength: 1
                                  type: string
                                env:
                                  maxLength: 253
                                  minLength: 1
                                  pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                                  type: string
                                expirationSeconds:
                                  format: int32
                                  maximum: 86400.0
                                  minimum: 600.0
                                  type: integer
                              type: object
                            valueFrom:
                              properties:
                                configMapKeyRef:
                                  properties:
                                    key:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    name:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    optional:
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
                                  properties:
                                    name:
                                      maxLength: 253
                                      minLength: 1
                                      pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                      type: string
                                    namespace:
                                      maxLength: 63
                                      minLength: 1
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                      type: string
                                    optional:
                                      type: boolean
                                    output:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                  required:
                                  - name
                                  - output
                                  type: object
                                secretKeyRef:
                                  properties:
                                    key:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    name:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    optional:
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
                        enum:
                        - Retain
                        - Destroy
                        type: string
                      deletionProtection:
                        type: boolean
                      dependsOn:
                        items:
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              type: string
                            namespace:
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
                        enum:
                        - Terraform
                        - OpenTofu
                        type: string
                      driftDetection:
                        properties:
                          ignore:
                            items:
                              properties:
                                address:
                                  maxLength: 1024
                                  minLength: 1
                                  type: string
                                  x-kubernetes-validations:
                                  - message: >-
                                      must be an address such as module.a, aws_instance.a or aws_instance.a["key"],
                                      with * only at the end
                                    rule: self.matches(r'^([^*"\[\]]|\[([0-9]+|"([^"\\]|\\.)*")\])*(\[?\*|\["[^"]*\*)?$')
                                attributes:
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
                                  type: boolean
                              required:
                              - address
                              type: object
                            maxItems: 64
                            type: array
                          mode:
                            default: Correct
                            enum:
                            - Correct
                            - Report
                            - Disabled
                            type: string
                        type: object
                      env:
                        items:
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                              type: string
                            value:
                              maxLength: 32768
                              type: string
                            valueFrom:
                              properties:
                                configMapKeyRef:
                                  properties:
                                    key:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    name:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    optional:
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
                                  properties:
                                    name:
                                      maxLength: 253
                                      minLength: 1
                                      pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                      type: string
                                    namespace:
                                      maxLength: 63
                                      minLength: 1
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                      type: string
                                    optional:
                                      type: boolean
                                    output:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                  required:
                                  - name
                                  - output
                                  type: object
                                secretKeyRef:
                                  properties:
                                    key:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    name:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    optional:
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
                        properties:
                          image:
                            maxLength: 512
                            minLength: 1
                            pattern: ^[A-Za-z0-9][A-Za-z0-9._/:@-]*$
                            type: string
                          mode:
                            enum:
                            - InProcess
                            - Job
                            type: string
                          nodeSelector:
                            additionalProperties:
                              type: string
                            type: object
                          priorityClassName:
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
                            properties:
                              limits:
                                additionalProperties:
                                  x-kubernetes-int-or-string: true
                                type: object
                              requests:
                                additionalProperties:
                                  x-kubernetes-int-or-string: true
                                type: object
                            type: object
                          tolerations:
                            items:
                              properties:
                                effect:
                                  type: string
                                key:
                                  type: string
                                operator:
                                  type: string
                                tolerationSeconds:
                                  format: int64
                                  type: integer
                                value:
                                  type: string
                              type: object
                            maxItems: 16
                            type: array
                        type: object
                      history:
                        properties:
                          appliedPlans:
                            format: int32
                            maximum: 50.0
                            minimum: 0.0
                            type: integer
                          plans:
                            default: 3
                            format: int32
                            maximum: 20.0
                            minimum: 0.0
                            type: integer
                          runs:
                            default: 10
                            format: int32
                            maximum: 50.0
                            minimum: 1.0
                            type: integer
                          states:
                            default: 3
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
                        enum:
                        - Manage
                        - PlanOnly
                        - Observe
                        - Destroy
                        type: string
                      moduleCredentials:
                        items:
                          properties:
                            host:
                              maxLength: 260
                              minLength: 1
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?(:[0-9]{1,5})?$
                              type: string
                            secretRef:
                              properties:
                                name:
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
                        properties:
                          configMapRef:
                            properties:
                              name:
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
                            items:
                              properties:
                                key:
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                name:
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
                            type: object
                          namespace:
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
                            properties:
                              name:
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
                            items:
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              type: string
                            maxItems: 64
                            type: array
                            x-kubernetes-list-type: set
                          typeKeys:
                            type: boolean
                        type: object
                      plan:
                        default:
                          parallelism: 10
                          refresh: true
                        properties:
                          allowDeferral:
                            type: boolean
                          exclude:
                            items:
                              maxLength: 1024
                              minLength: 1
                              type: string
                            maxItems: 64
                            type: array
                            x-kubernetes-list-type: set
                          invoke:
                            items:
                              maxLength: 1024
                              minLength: 1
                              type: string
                            maxItems: 64
                            type: array
                            x-kubernetes-list-type: set
                          minimalRefresh:
                            type: boolean
                          parallelism:
                            default: 10
                            format: int32
                            maximum: 256.0
                            minimum: 1.0
                            type: integer
                          refresh:
                            default: true
                            type: boolean
                          replace:
                            items:
                              maxLength: 1024
                              minLength: 1
                              type: string
                            maxItems: 64
                            type: array
                            x-kubernetes-list-type: set
                          targets:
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
                        properties:
                          configRefs:
                            items:
                              properties:
                                kind:
                                  default: ProviderConfig
                                  enum:
                                  - ProviderConfig
                                  - ClusterProviderConfig
                                  type: string
                                name:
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
                            type: boolean
                          sidecars:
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
                        properties:
                          configRefs:
                            items:
                              properties:
                                kind:
                                  default: ProviderConfig
                                  enum:
                                  - ProviderConfig
                                  - ClusterProviderConfig
                                  type: string
                                name:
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
                            enum:
                            - InProcess
                            - Job
                            type: string
                          repositoryRef:
                            properties:
                              name:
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
                            enum:
                            - Current
                            - Planned
                            type: string
                          variables:
                            items:
                              oneOf:
                              - required:
                                - value
                              - required:
                                - hcl
                              - required:
                                - valueFrom
                              properties:
                                hcl:
                                  maxLength: 65536
                                  type: string
                                name:
                                  maxLength: 253
                                  minLength: 1
                                  pattern: ^[\p{L}_][\p{L}\p{N}_-]*$
                                  type: string
                                sensitive:
                                  type: boolean
                                value:
                                  x-kubernetes-preserve-unknown-fields: true
                                valueFrom:
                                  properties:
                                    configMapKeyRef:
                                      properties:
                                        key:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                        name:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                        optional:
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
                                      properties:
                                        name:
                                          maxLength: 253
                                          minLength: 1
                                          pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                          type: string
                                        namespace:
                                          maxLength: 63
                                          minLength: 1
                                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                          type: string
                                        optional:
                                          type: boolean
                                        output:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                      required:
                                      - name
                                      - output
                                      type: object
                                    secretKeyRef:
                                      properties:
                                        key:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                        name:
                                          maxLength: 253
                                          minLength: 1
                                          type: string
                                        optional:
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
                        enum:
                        - Enforce
                        - Warn
                        type: string
                      retryInterval:
                        default: 1m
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
                        properties:
                          configMapRef:
                            properties:
                              name:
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
                              maxLength: 262144
                              type: string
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
                            properties:
                              interval:
                                default: 5m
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
                                type: boolean
                              ref:
                                properties:
                                  branch:
                                    maxLength: 255
                                    minLength: 1
                                    type: string
                                  commit:
                                    maxLength: 40
                                    pattern: ^[0-9a-f]{40}$
                                    type: string
                                  semver:
                                    maxLength: 255
                                    minLength: 1
                                    type: string
                                  tag:
                                    maxLength: 255
                                    minLength: 1
                                    type: string
                                type: object
                                x-kubernetes-validations:
                                - message: set at most one of branch, tag, semver and commit
                                  rule: "(has(self.branch) ? 1 : 0) + (has(self.tag) ? 1 : 0) + (has(self.semver) ? 1 : 0) + (has(self.commit) ? 1 : 0) <= 1"
                              secretRef:
                                properties:
                                  name:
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
                            properties:
                              files:
                                additionalProperties:
                                  maxLength: 262144
                                  type: string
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
                            properties:
                              interval:
                                default: 5m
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
                                properties:
                                  digest:
                                    maxLength: 71
                                    pattern: ^sha256:[0-9a-f]{64}$
                                    type: string
                                  semver:
                                    maxLength: 255
                                    minLength: 1
                                    type: string
                                  tag:
                                    maxLength: 128
                                    pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*$
                                    type: string
                                type: object
                                x-kubernetes-validations:
                                - message: set at most one of tag, semver and digest
                                  rule: "(has(self.tag) ? 1 : 0) + (has(self.semver) ? 1 : 0) + (has(self.digest) ? 1 : 0) <= 1"
                              secretRef:
                                properties:
                                  name:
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
                                maxLength: 2048
                                minLength: 1
                                pattern: ^oci://[^/@?#]+/[^:@?#]+$
                                type: string
                            required:
                            - url
                            type: object
                          path:
                            maxLength: 1024
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - message: must be a relative path without '..', such as ./network
                              rule: "!self.matches('(^/|(^|/)[.][.](/|$))')"
                          sourceRef:
                            properties:
                              kind:
                                enum:
                                - GitRepository
                                - OCIRepository
                                - Bucket
                                - ExternalArtifact
                                type: string
                              name:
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
                        properties:
                          backend:
                            properties:
                              config:
                                additionalProperties:
                                  type: string
                                type: object
                              configFiles:
                                items:
                                  maxLength: 1024
                                  minLength: 1
                                  type: string
                                maxItems: 16
                                type: array
                                x-kubernetes-list-type: atomic
                              type:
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
                            properties:
                              activeKey:
                                maxLength: 253
                                minLength: 1
                                pattern: ^[-._a-zA-Z0-9]+$
                                type: string
                              decrypt:
                                type: boolean
                              secretRef:
                                properties:
                                  name:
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
                            type: boolean
                          replica:
                            properties:
                              allowPlaintext:
                                type: boolean
                              config:
                                additionalProperties:
                                  type: string
                                type: object
                              type:
                                enum:
                                - s3
                                - gcs
                                - azurerm
                                type: string
                            type: object
                          secretSuffix:
                            maxLength: 63
                            minLength: 1
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            type: string
                        type: object
                      suspend:
                        type: boolean
                      terraformWorkspace:
                        default: default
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
                        items:
                          maxLength: 1024
                          minLength: 1
                          type: string
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: atomic
                      variables:
                        items:
                          oneOf:
                          - required:
                            - value
                          - required:
                            - hcl
                          - required:
                            - valueFrom
                          properties:
                            hcl:
                              maxLength: 65536
                              type: string
                            name:
                              maxLength: 253
                              minLength: 1
                              pattern: ^[\p{L}_][\p{L}\p{N}_-]*$
                              type: string
                            sensitive:
                              type: boolean
                            value:
                              x-kubernetes-preserve-unknown-fields: true
                            valueFrom:
                              properties:
                                configMapKeyRef:
                                  properties:
                                    key:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    name:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    optional:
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
                                  properties:
                                    name:
                                      maxLength: 253
                                      minLength: 1
                                      pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                      type: string
                                    namespace:
                                      maxLength: 63
                                      minLength: 1
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                      type: string
                                    optional:
                                      type: boolean
                                    output:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                  required:
                                  - name
                                  - output
                                  type: object
                                secretKeyRef:
                                  properties:
                                    key:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    name:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    optional:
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
                        items:
                          properties:
                            format:
                              default: Keys
                              enum:
                              - Keys
                              - TFVars
                              - JSON
                              type: string
                            key:
                              maxLength: 253
                              minLength: 1
                              type: string
                            kind:
                              enum:
                              - Secret
                              - ConfigMap
                              type: string
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                            optional:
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
                required:
                - name
                - spec
                type: object
              report:
                description: >-
                  Pull request whose comment and commit status get the result. You need the verb
                  `report` on its Repository.
                properties:
                  commit:
                    description: >-
                      Head commit from which the manifests were rendered. The report counts for no
                      other commit.
                    pattern: ^([0-9a-f]{40}|[0-9a-f]{64})$
                    type: string
                  pullRequest:
                    description: Number of the pull request on the Git host.
                    format: int64
                    type: integer
                  removed:
                    description: Workspaces whose manifests the commit removes.
                    items:
                      maxLength: 253
                      minLength: 1
                      type: string
                    maxItems: 500
                    type: array
                  repository:
                    description: Name of the Repository, in the same namespace.
                    maxLength: 253
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' and '.', starting and ending with a letter or digit"
                      optionalOldSelf: true
                      rule: >-
                        (oldSelf.hasValue() && oldSelf.value() == self) ||
                        self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  submitted:
                    description: >-
                      The `workspace` of each request for this commit. The commit status is pending
                      while one of them is missing.
                    items:
                      maxLength: 253
                      minLength: 1
                      type: string
                    maxItems: 500
                    type: array
                  targetBranch:
                    description: >-
                      Target branch from which the base was rendered. The report no longer counts if
                      the pull request gets another one.
                    maxLength: 255
                    minLength: 1
                    type: string
                  unchanged:
                    default: 0
                    description: Number of rendered Workspaces that the commit does not change.
                    format: int64
                    type: integer
                required:
                - commit
                - pullRequest
                - repository
                - targetBranch
                type: object
                x-kubernetes-validations:
                - message: the rendered manifests have no Workspace; check the command that renders them
                  rule: >-
                    self.unchanged > 0 || has(self.submitted) && size(self.submitted) > 0 ||
                    has(self.removed) && size(self.removed) > 0
              requester:
                description: >-
                  Your username, as `kubectl auth whoami` shows it. An admission policy rejects
                  any other value.
                maxLength: 512
                minLength: 1
                type: string
              upload:
                description: Files to plan instead of those of the source.
                properties:
                  archive:
                    description: >-
                      A tar archive of regular files, compressed with gzip to at most 768 KiB, and
                      encoded as base64.
                    maxLength: 1048576
                    minLength: 1
                    type: string
                  paths:
                    description: >-
                      Files and directories that the archive has in full. A plan that reads any other
                      path fails.
                    items:
                      maxLength: 1024
                      minLength: 1
                      type: string
                    maxItems: 1000
                    minItems: 1
                    type: array
                  root:
                    description: Directory of the root module in the archive.
                    maxLength: 1024
                    minLength: 1
                    type: string
                required:
                - archive
                - paths
                - root
                type: object
              workspace:
                description: >-
                  Name of the Workspace whose state and settings are used, in the same namespace.
                  If it does not exist, the manifest is planned with an empty state. You need the
                  verb `submit` on this Workspace.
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
            - requester
            type: object
            x-kubernetes-validations:
            - message: a PlanRequest cannot be changed; create another one
              rule: self == oldSelf
            - message: >-
                set workspace with upload or manifest; only a report without changed Workspaces
                omits all three
              rule: "has(self.workspace) ? has(self.upload) || has(self.manifest) : has(self.report) && !has(self.manifest)"
            - message: a report is planned with the files of its pull request; remove upload
              rule: "!(has(self.report) && has(self.upload))"
          status:
            description: Progress and result of the request. It contains no sensitive values.
            properties:
              diagnostics:
                description: First 20 errors and warnings of the plan.
                items:
                  description: An error or warning of a run.
                  properties:
                    file:
                      description: Path of the file that it refers to, relative to the root module.
                      type: string
                    line:
                      description: Number of the line in that file.
                      format: int64
                      type: integer
                    message:
                      description: Summary, location and detail, in at most 2,000 bytes.
                      type: string
                    severity:
                      description: "`Error` or `Warning`."
                      type: string
                    source:
                      description: >-
                        The lines that an error refers to. Absent for warnings, variable files, JSON,
                        and files with a syntax error.
                      properties:
                        file:
                          description: Path of the file, relative to the root module.
                          type: string
                        firstLine:
                          description: Number of the first line.
                          format: int64
                          type: integer
                        lines:
                          description: >-
                            Up to 5 lines, without comments. Literal strings and long numbers are masked,
                            unless `message` quotes them.
                          items:
                            type: string
                          type: array
                      required:
                      - file
                      - firstLine
                      - lines
                      type: object
                  required:
                  - message
                  - severity
                  type: object
                type: array
              expiresAt:
                description: Time at which the operator deletes the request, with its Job and its diff.
                format: date-time
                type: string
              message:
                description: Why the request was rejected.
                type: string
              phase:
                description: "`Rejected`, `Accepted`, or `Finished` once `preview` is final. A request with a `report` remains `Accepted`, and its result is in the status of the PullRequest."
                enum:
                - Rejected
                - Accepted
                - Finished
                type: string
              preview:
                description: The result, as for a pull request.
                properties:
                  allowedBy:
                    description: User who allowed the preview of a fork's head commit.
                    type: string
                  basis:
                    description: "Hash of everything that the preview depends on. For internal use: if it changes, the operator plans again."
                    type: string
                  checks:
                    description: Progress and results of the checks that the plan needs.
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
                  destructions:
                    description: Addresses of the first 10 resource instances that the plan destroys or replaces.
                    items:
                      type: string
                    type: array
                  earlierPlans:
                    description: The previous plan, and up to four earlier plans that have a PlanApproval.
                    items:
                      description: A plan that a preview created. It cannot be applied.
                      properties:
                        baseCommit:
                          description: The Workspace's commit, into which the head was merged.
                          type: string
                        basis:
                          description: Inputs and state that the plan is based on.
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
                        changes:
                          additionalProperties:
                            items:
                              type: string
                            type: array
                          description: >-
                            Addresses of the plan's changes, by action. If the plan is rejected, these
                            changes need approval in later plans too. If there are many addresses, they are
                            replaced with patterns.
                          type: object
                        configDigest:
                          description: >-
                            Keyed hash of the planned files, like the Workspace's
                            `status.source.configDigest`.
                          type: string
                        destroys:
                          description: Number of resource instances to destroy or replace.
                          format: int64
                          type: integer
                        diff:
                          description: Plan object with the full diff. Absent if the diff was not published.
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
                            The digest that the Workspace's plan has after the merge, if nothing else
                            changes. A plan that uses unknown outputs of a dependency cannot be approved, and
                            instead has an identifier that starts with `provisional:`. The plan of a PlanRequest
                            has one that starts with `submitted:`.
                          type: string
                        drift:
                          description: Addresses of the first 10 resource instances that had changed outside Ashlar.
                          items:
                            type: string
                          type: array
                        headCommit:
                          description: Head commit of the pull request when the plan was created.
                          type: string
                        outputs:
                          description: Number of root module outputs that change.
                          format: int64
                          type: integer
                        publishedAt:
                          description: >-
                            Time at which the plan was first reported on the pull request, by the host's
                            clock.
                          format: date-time
                          type: string
                        summary:
                          description: Numbers of resources to create (+), update (~) and destroy (-).
                          type: string
                        supersededAt:
                          description: >-
                            Time at which another result replaced the plan. Later reviews on the host do
                            not count for it.
                          format: date-time
                          type: string
                      required:
                      - baseCommit
                      - basis
                      - configDigest
                      - destroys
                      - digest
                      - headCommit
                      - outputs
                      - summary
                      type: object
                    type: array
                  failures:
                    description: Number of consecutive failures that a retry may fix.
                    format: int32
                    type: integer
                  message:
                    description: The error, or why the preview waits or was skipped.
                    type: string
                  name:
                    description: Name of the Workspace.
                    type: string
                  notes:
                    description: Why the plan after the merge may differ, such as a merge conflict.
                    items:
                      type: string
                    type: array
                  obstacles:
                    description: "What would keep this plan from being applied if the open pull request were merged now. This is a forecast: the plan after the merge can have other obstacles."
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
                  outcome:
                    description: What the Workspace did after the merge. Absent until it has fetched the merge.
                    properties:
                      message:
                        description: Details, without error messages or values.
                        type: string
                      phase:
                        description: "`InProgress`, `AwaitingApproval`, `Blocked` (denied or rejected), `Failed`, `Applied`, `UpToDate` (nothing to apply), `NotApplied` (`PlanOnly` or `Observe` mode, a partial plan, or the Workspace is gone) or `NotTracked` (a submitted manifest). The last four are final."
                        enum:
                        - InProgress
                        - AwaitingApproval
                        - Blocked
                        - Failed
                        - Applied
                        - UpToDate
                        - NotApplied
                        - NotTracked
                        type: string
                    required:
                    - message
                    - phase
                    type: object
                  phase:
                    description: "`Pending` (queued or planning), `Waiting` (for what `message` names), `Unaffected` (no file or planned input changes), `NoChanges`, `Planned`, `Denied` (by a PlanPolicy), `Failed`, or `Skipped` (an earlier release did not plan it). A submitted manifest can also give `NotPreviewed` (no plan shows its edits) or `Removed`."
                    enum:
                    - Pending
                    - Waiting
                    - Unaffected
                    - Skipped
                    - NoChanges
                    - Planned
                    - Denied
                    - Failed
                    - NotPreviewed
                    - Removed
                    type: string
                  plan:
                    description: The plan, if the phase is `Planned` or `Denied`.
                    properties:
                      baseCommit:
                        description: The Workspace's commit, into which the head was merged.
                        type: string
                      basis:
                        description: Inputs and state that the plan is based on.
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
                      changes:
                        additionalProperties:
                          items:
                            type: string
                          type: array
                        description: >-
                          Addresses of the plan's changes, by action. If the plan is rejected, these
                          changes need approval in later plans too. If there are many addresses, they are
                          replaced with patterns.
                        type: object
                      configDigest:
                        description: >-
                          Keyed hash of the planned files, like the Workspace's
                          `status.source.configDigest`.
                        type: string
                      destroys:
                        description: Number of resource instances to destroy or replace.
                        format: int64
                        type: integer
                      diff:
                        description: Plan object with the full diff. Absent if the diff was not published.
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
                          The digest that the Workspace's plan has after the merge, if nothing else
                          changes. A plan that uses unknown outputs of a dependency cannot be approved, and
                          instead has an identifier that starts with `provisional:`. The plan of a PlanRequest
                          has one that starts with `submitted:`.
                        type: string
                      drift:
                        description: Addresses of the first 10 resource instances that had changed outside Ashlar.
                        items:
                          type: string
                        type: array
                      headCommit:
                        description: Head commit of the pull request when the plan was created.
                        type: string
                      outputs:
                        description: Number of root module outputs that change.
                        format: int64
                        type: integer
                      publishedAt:
                        description: >-
                          Time at which the plan was first reported on the pull request, by the host's
                          clock.
                        format: date-time
                        type: string
                      summary:
                        description: Numbers of resources to create (+), update (~) and destroy (-).
                        type: string
                      supersededAt:
                        description: >-
                          Time at which another result replaced the plan. Later reviews on the host do
                          not count for it.
                        format: date-time
                        type: string
                    required:
                    - baseCommit
                    - basis
                    - configDigest
                    - destroys
                    - digest
                    - headCommit
                    - outputs
                    - summary
                    type: object
                  reason:
                    description: Condition reason of a failure, such as `InvalidConfiguration`.
                    type: string
                  retryAt:
                    description: Time at which the preview is tried again.
                    format: date-time
                    type: string
                  rules:
                    description: >-
                      Results of PlanPolicy rules, denials first. Warnings beyond the first 5 results
                      are omitted.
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
                  run:
                    description: Name of the Run with the log and the diagnostics.
                    type: string
                  submission:
                    description: Set if the preview is that of a PlanRequest. It cannot be approved.
                    properties:
                      destroys:
                        description: Number of resources that the deletion of a removed Workspace destroys.
                        format: int64
                        type: integer
                      new:
                        description: True if the Workspace does not exist.
                        type: boolean
                      notPreviewed:
                        description: >-
                          Edited fields and objects that the plan does not reflect, such as
                          `spec.serviceAccountName` or `Secret/token`.
                        items:
                          type: string
                        type: array
                      planRequest:
                        description: Name of the PlanRequest.
                        type: string
                    required:
                    - planRequest
                    type: object
                  unpreviewedEdits:
                    description: >-
                      Acceptance of the head commit's edits that cannot be previewed, which
                      `submission.notPreviewed` lists.
                    properties:
                      acceptedBy:
                        description: User who accepted the edits.
                        type: string
                      hash:
                        description: Hash of the list. For internal use.
                        type: string
                      listedAt:
                        description: Time at which the list was first reported. Only a later Operation accepts it.
                        format: date-time
                        type: string
                    required:
                    - hash
                    - listedAt
                    type: object
                  usesOtherFiles:
                    description: >-
                      True if the plan uses files of the target branch that the Workspace does not
                      use yet. Any new commit on that branch then causes a new preview.
                    type: boolean
                required:
                - basis
                - name
                - phase
                type: object
              progress:
                description: Progress of the plan. Absent until it has started.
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
              shard:
                description: >-
                  Label selector of the operator that has accepted the request, if the
                  installation is sharded.
                type: string
            required:
            - phase
            type: object
        required:
        - spec
        title: PlanRequest
        type: object
    served: true
    storage: true
    subresources:
      status: {}
