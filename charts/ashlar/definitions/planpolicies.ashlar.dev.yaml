apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: planpolicies.ashlar.dev
spec:
  group: ashlar.dev
  names:
    kind: PlanPolicy
    plural: planpolicies
    shortNames:
    - aspp
    singular: planpolicy
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.freeze
      name: Freeze
      type: boolean
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.coveredNamespaces
      name: Namespaces
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: >-
          A PlanPolicy denies plans, requires approvals or restricts when plans are
          applied. No Workspace can override it.
        properties:
          spec:
            description: The namespaces that the policy covers, and what it requires of their plans.
            properties:
              applyWindows:
                description: >-
                  Recurring periods in which applies may or may not start. If empty, they can
                  start at any time.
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
              freeze:
                description: >-
                  If true, no apply starts. Planning and applies in progress continue. Defaults
                  to false.
                type: boolean
              namespaceSelector:
                description: >-
                  Labels of the namespaces that the policy covers. Select by name with the label
                  `kubernetes.io/metadata.name`. If omitted, the policy covers all namespaces.
                properties:
                  matchExpressions:
                    description: >-
                      matchExpressions is a list of label selector requirements. The requirements are
                      ANDed.
                    items:
                      description: >-
                        A label selector requirement is a selector that contains values, a key, and an
                        operator that relates the key and values.
                      properties:
                        key:
                          description: key is the label key that the selector applies to.
                          type: string
                        operator:
                          description: >-
                            operator represents a key's relationship to a set of values. Valid operators
                            are In, NotIn, Exists and DoesNotExist.
                          type: string
                        values:
                          description: >-
                            values is an array of string values. If the operator is In or NotIn, the values
                            array must be non-empty. If the operator is Exists or DoesNotExist, the values
                            array must be empty. This array is replaced during a strategic merge patch.
                          items:
                            type: string
                          type: array
                      required:
                      - key
                      - operator
                      type: object
                    type: array
                  matchLabels:
                    additionalProperties:
                      type: string
                    description: >-
                      matchLabels is a map of {key,value} pairs. A single {key,value} in the
                      matchLabels map is equivalent to an element of matchExpressions, whose key field is
                      "key", the operator is "In", and the values array contains only "value". The
                      requirements are ANDed.
                    type: object
                type: object
                x-kubernetes-validations:
                - message: >-
                    each expression needs the operator In or NotIn with values, or Exists or
                    DoesNotExist without
                  rule: "!has(self.matchExpressions) || self.matchExpressions.all(term, has(term.values) && size(term.values) > 0 ? term.operator == 'In' || term.operator == 'NotIn' : term.operator == 'Exists' || term.operator == 'DoesNotExist')"
              rules:
                description: Rules that are evaluated for every plan with changes, including destroy plans.
                items:
                  description: A condition on a plan, and its consequence.
                  properties:
                    changes:
                      description: >-
                        Selects planned changes. The rule matches if `expression` is true for any of
                        them. Use `{}` to select all. If omitted, `expression` is evaluated once for the
                        whole plan.
                      properties:
                        actions:
                          description: "Actions, of which a change must have at least one: `create`, `update`, `delete`, `replace`, `read`, `forget`, `import`, `move` or `invoke`. A replacement also has `create` and `delete`. If empty, all actions are selected."
                          items:
                            description: What a planned change does.
                            enum:
                            - create
                            - update
                            - delete
                            - replace
                            - read
                            - forget
                            - import
                            - move
                            - invoke
                            type: string
                          maxItems: 9
                          type: array
                        types:
                          description: >-
                            Types of resources, data sources or actions, such as `aws_s3_bucket`. A
                            trailing `*` matches any suffix. If empty, all types are selected.
                          items:
                            maxLength: 256
                            pattern: ^[A-Za-z0-9_-]+[*]?$
                            type: string
                          maxItems: 128
                          type: array
                      type: object
                    check:
                      description: >-
                        Container that examines the plan if `changes` and `expression` match. Its exit
                        code then decides whether the rule matches. It needs the chart value
                        `checks.namespace`.
                      properties:
                        acceptMaskedValues:
                          description: "If a plan hides changed values from the check, as `sensitive()` does, it needs approval even if the check passes. Set to true to waive that approval. It has no effect with `effect: Warn`. Defaults to false."
                          type: boolean
                        command:
                          description: >-
                            Program and its arguments. It replaces the image's entrypoint, and does not run
                            in a shell.
                          items:
                            maxLength: 4096
                            type: string
                          maxItems: 64
                          minItems: 1
                          type: array
                        envFrom:
                          description: >-
                            ConfigMaps and Secrets in the namespace where checks run. Each key becomes an
                            environment variable.
                          items:
                            description: Exactly one ConfigMap or Secret.
                            properties:
                              configMapRef:
                                description: A ConfigMap.
                                properties:
                                  name:
                                    description: Name of the object.
                                    maxLength: 253
                                    minLength: 1
                                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    type: string
                                required:
                                - name
                                type: object
                              secretRef:
                                description: A Secret. Its values are redacted from the check's output.
                                properties:
                                  name:
                                    description: Name of the object.
                                    maxLength: 253
                                    minLength: 1
                                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    type: string
                                required:
                                - name
                                type: object
                            type: object
                            x-kubernetes-validations:
                            - message: set exactly one of configMapRef and secretRef
                              rule: "(has(self.configMapRef) ? 1 : 0) + (has(self.secretRef) ? 1 : 0) == 1"
                          maxItems: 16
                          type: array
                        filesFrom:
                          description: >-
                            ConfigMaps and Secrets in the namespace where checks run. Each key becomes the
                            file `/ashlar/files/NAME/KEY`.
                          items:
                            description: Exactly one ConfigMap or Secret.
                            properties:
                              configMapRef:
                                description: A ConfigMap.
                                properties:
                                  name:
                                    description: Name of the object.
                                    maxLength: 253
                                    minLength: 1
                                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    type: string
                                required:
                                - name
                                type: object
                              secretRef:
                                description: A Secret. Its values are redacted from the check's output.
                                properties:
                                  name:
                                    description: Name of the object.
                                    maxLength: 253
                                    minLength: 1
                                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    type: string
                                required:
                                - name
                                type: object
                            type: object
                            x-kubernetes-validations:
                            - message: set exactly one of configMapRef and secretRef
                              rule: "(has(self.configMapRef) ? 1 : 0) + (has(self.secretRef) ? 1 : 0) == 1"
                          maxItems: 16
                          type: array
                        image:
                          description: >-
                            Container image. Use a digest, because a tag that moves does not invalidate a
                            result.
                          maxLength: 512
                          minLength: 1
                          pattern: ^\S+$
                          type: string
                        matchExitCodes:
                          description: >-
                            Exit codes with which the rule matches. The code 0 passes, and any other is
                            inconclusive. Defaults to `[1]`.
                          items:
                            format: int32
                            maximum: 125.0
                            minimum: 1.0
                            type: integer
                          maxItems: 16
                          type: array
                        timeout:
                          description: Time limit for one attempt, including the image pull. Defaults to `5m`.
                          maxLength: 32
                          type: string
                          x-kubernetes-validations:
                          - message: >-
                              must be a duration from 1s to 8760h with the units ms, s, m or h, such as 10m
                              or 1h30m; write one day as 24h
                            rule: >-
                              self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') && duration(self) >=
                              duration('1s') && duration(self) <= duration('8760h')
                      required:
                      - command
                      - image
                      type: object
                    effect:
                      description: >-
                        Consequence of a match. `Deny` blocks the plan. `RequireApproval` holds it
                        until `require` is met. `Warn` only reports the match.
                      enum:
                      - Deny
                      - RequireApproval
                      - Warn
                      type: string
                    expression:
                      description: >-
                        CEL expression that is true if the rule matches. It can use `plan`, `workspace`
                        and, with `changes`, `change`. If omitted, it is true.
                      maxLength: 4096
                      minLength: 1
                      type: string
                    message:
                      description: Explanation that users see when the rule matches, in at most 256 characters.
                      maxLength: 256
                      type: string
                    name:
                      description: Name of the rule, which is unique in the policy.
                      maxLength: 63
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    require:
                      description: >-
                        PlanApprovals that the effect `RequireApproval` needs. Defaults to one from any
                        approver.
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
                  required:
                  - effect
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: require is allowed only with the effect RequireApproval
                    rule: "!has(self.require) || self.effect == 'RequireApproval'"
                maxItems: 64
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            type: object
          status:
            description: >-
              Result of the operator's validation, and the numbers of namespaces and plans
              that the policy has matched. The policy is enforced regardless of its status.
            properties:
              conditions:
                description: >-
                  Current conditions. `Ready` is false if the object is invalid, or needs an
                  object that does not exist.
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
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              coveredNamespaces:
                default: 0
                description: Number of namespaces that `spec.namespaceSelector` selects.
                format: int64
                type: integer
              matches:
                additionalProperties:
                  format: int64
                  type: integer
                description: >-
                  Number of plans that each rule has matched, by the name of the rule. A plan
                  counts once, and inconclusive results do not count.
                type: object
              observedGeneration:
                description: The `metadata.generation` that this status describes.
                format: int64
                type: integer
              warnings:
                description: First 16 probable mistakes in the spec. They do not affect `Ready`.
                items:
                  type: string
                maxItems: 16
                type: array
            type: object
        required:
        - spec
        title: PlanPolicy
        type: object
    served: true
    storage: true
    subresources:
      status: {}
