apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusterproviderconfigs.ashlar.dev
spec:
  group: ashlar.dev
  names:
    kind: ClusterProviderConfig
    plural: clusterproviderconfigs
    shortNames:
    - ascpc
    singular: clusterproviderconfig
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.provider
      name: Provider
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: >-
          A ClusterProviderConfig holds credentials for one provider, which the
          Workspaces of selected namespaces can use.
        properties:
          spec:
            description: >-
              A provider, its environment variables and files, and the namespaces that may
              use them.
            properties:
              allowJobs:
                description: >-
                  Whether Workspaces that execute as Jobs may use this object. Its values are
                  then stored in their namespace during each run, where anyone who can read Secrets or
                  create Pods can obtain them. Defaults to false.
                type: boolean
              credentialFiles:
                description: Files for this provider. Tokens are those of the Workspace's ServiceAccount.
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
                  Environment variables for this provider. They take precedence over the
                  Workspace's. References in a ClusterProviderConfig name objects in the operator's
                  namespace.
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
              namespaceSelector:
                description: >-
                  Labels of the namespaces that may use this object. Select by name with the
                  label `kubernetes.io/metadata.name`. `{}` selects all namespaces.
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
              provider:
                description: >-
                  Source address of the provider, such as `hashicorp/aws`. The default host is
                  `registry.terraform.io`.
                maxLength: 255
                minLength: 1
                pattern: ^[^/\s]+(/[^/\s]+){1,2}$
                type: string
            required:
            - namespaceSelector
            - provider
            type: object
          status:
            description: >-
              Result of the operator's validation. It is informational, and does not change
              the effect of the object.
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
        title: ClusterProviderConfig
        type: object
    served: true
    storage: true
    subresources:
      status: {}
