---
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
        - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
          name: Ready
          type: string
        - description: "Creations, updates, deletions"
          jsonPath: ".status.plan.summary.text"
          name: Plan
          type: string
        - jsonPath: ".status.approval.state"
          name: Approval
          type: string
        - jsonPath: ".metadata.creationTimestamp"
          name: Age
          type: date
        - jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
          name: Message
          priority: 1
          type: string
      name: v1alpha1
      schema:
        openAPIV3Schema:
          description: "A root module of the Terraform language, planned and applied in this namespace."
          properties:
            spec:
              description: "What is to exist, and how changes are gated."
              properties:
                approval:
                  default:
                    policy: Manual
                  description: "Who lets a plan pass."
                  properties:
                    approvedPlan:
                      description: "The whole digest of the plan to apply, as status.plan.digest tells it. It lets exactly this plan pass, once."
                      maxLength: 71
                      pattern: "^sha256:[0-9a-f]{64}$"
                      type: string
                    policy:
                      default: Manual
                      description: "Manual waits for approvedPlan; Auto applies every plan."
                      enum:
                        - Manual
                        - Auto
                      type: string
                  type: object
                  x-kubernetes-validations:
                    - message: "approvedPlan has no meaning under policy Auto"
                      rule: "self.policy != 'Auto' || !has(self.approvedPlan)"
                deletionPolicy:
                  default: Retain
                  description: "What becomes of the objects when the Workspace is deleted."
                  enum:
                    - Retain
                    - Destroy
                  type: string
                dialect:
                  default: Terraform
                  description: "Whose language the module is in, where the two differ."
                  enum:
                    - Terraform
                    - OpenTofu
                  type: string
                env:
                  description: "The environment of the provider processes; they see nothing of the operator's own."
                  items:
                    description: "A variable in the environment of the provider processes: exactly one of `value` and `valueFrom` is given."
                    properties:
                      name:
                        description: "Its name."
                        maxLength: 253
                        minLength: 1
                        pattern: "^[A-Za-z_][A-Za-z0-9_]*$"
                        type: string
                      value:
                        description: "Its value."
                        maxLength: 32768
                        type: string
                      valueFrom:
                        description: "Its value is kept elsewhere."
                        properties:
                          configMapKeyRef:
                            description: "A key of a ConfigMap in this namespace."
                            properties:
                              key:
                                description: "The key in its data."
                                maxLength: 253
                                minLength: 1
                                type: string
                              name:
                                description: "Name of the object."
                                maxLength: 253
                                minLength: 1
                                type: string
                              optional:
                                description: "Go on without a value when the object or the key is absent."
                                type: boolean
                            required:
                              - key
                              - name
                            type: object
                          secretKeyRef:
                            description: "A key of a Secret in this namespace."
                            properties:
                              key:
                                description: "The key in its data."
                                maxLength: 253
                                minLength: 1
                                type: string
                              name:
                                description: "Name of the object."
                                maxLength: 253
                                minLength: 1
                                type: string
                              optional:
                                description: "Go on without a value when the object or the key is absent."
                                type: boolean
                            required:
                              - key
                              - name
                            type: object
                        type: object
                        x-kubernetes-validations:
                          - message: "give exactly one of secretKeyRef and configMapKeyRef"
                            rule: "has(self.secretKeyRef) != has(self.configMapKeyRef)"
                    required:
                      - name
                    type: object
                    x-kubernetes-validations:
                      - message: "give exactly one of value and valueFrom"
                        rule: "has(self.value) != has(self.valueFrom)"
                  maxItems: 128
                  type: array
                  x-kubernetes-list-map-keys:
                    - name
                  x-kubernetes-list-type: map
                interval:
                  default: "10m"
                  description: "How often the real objects are compared with the module. At least 30s."
                  maxLength: 32
                  pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"
                  type: string
                  x-kubernetes-validations:
                    - message: "interval must be from 30s to 8760h"
                      rule: "duration(self) >= duration('30s') && duration(self) <= duration('8760h')"
                mode:
                  default: Manage
                  description: "What is done with the module."
                  enum:
                    - Manage
                    - PlanOnly
                    - Observe
                    - Destroy
                  type: string
                moduleCredentials:
                  description: "What opens the hosts that called modules come from."
                  items:
                    description: "What opens a host that called modules come from: a module registry, a git server, an OCI registry."
                    properties:
                      host:
                        description: "The host, with its port if it is not the usual one."
                        maxLength: 260
                        minLength: 1
                        pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?(:[0-9]{1,5})?$"
                        type: string
                      secretRef:
                        description: "A Secret of this namespace with the keys that Flux has. For a module registry: bearerToken."
                        properties:
                          name:
                            description: "Name of the Secret."
                            maxLength: 253
                            minLength: 1
                            type: string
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
                  description: "Where the root module's outputs are written."
                  properties:
                    secretRef:
                      description: "A Secret of this namespace that the operator writes: a key for each output; text as it is, all else as JSON."
                      properties:
                        name:
                          description: "Name of the Secret."
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                        - name
                      type: object
                  type: object
                plan:
                  default:
                    parallelism: 10
                    refresh: true
                  description: "How plans are made."
                  properties:
                    allowDeferral:
                      description: "Leave to a later plan what cannot be planned yet, with all that depends on it: instances whose count or for_each is not known, and what a provider puts off. The next plan is made as soon as this one is applied, and passes the gate by itself."
                      type: boolean
                    exclude:
                      description: "Addresses of modules, resources or instances that are left out of plans, with what needs them. As targets."
                      items:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: set
                    invoke:
                      description: "Addresses of actions to invoke, where mode is Manage or PlanOnly: a plan of its own invokes them and changes no object, once for each list; what else is to be done is planned after it. To invoke the same again, empty the list and set it anew."
                      items:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: set
                    parallelism:
                      default: 10
                      description: "Provider calls at once."
                      format: int32
                      maximum: 256.0
                      minimum: 1.0
                      type: integer
                    refresh:
                      default: true
                      description: "Read the real objects before planning. They are always read where mode is Observe."
                      type: boolean
                    replace:
                      description: "Addresses of instances to replace even without need, where mode is Manage or PlanOnly. Each is replaced by one apply, however that ends; to have it replaced again, take it out and put it back."
                      items:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: set
                    targets:
                      description: "Addresses of modules, resources or instances: only these are planned, and what they need. For exceptional situations; the deletion of the Workspace is not limited by it."
                      items:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: set
                  type: object
                  x-kubernetes-validations:
                    - message: "only one of targets and exclude can be set"
                      rule: "(has(self.targets) ? size(self.targets) : 0) == 0 || (has(self.exclude) ? size(self.exclude) : 0) == 0"
                providers:
                  description: "How providers are reached."
                  properties:
                    sidecars:
                      description: "Providers that are reached as sidecars, by their addresses, as hashicorp/random: of those that whoever runs the operator offers to this namespace. All that are offered, if it is left out; an empty list takes none. All others are started by the operator."
                      items:
                        maxLength: 255
                        minLength: 1
                        pattern: "^[^/\\s]+(/[^/\\s]+){0,2}$"
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: set
                  type: object
                retryInterval:
                  default: "1m"
                  description: "How long to wait after a failure; doubled for each further one, up to an hour. At least 1s."
                  maxLength: 32
                  pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"
                  type: string
                  x-kubernetes-validations:
                    - message: "retryInterval must be from 1s to 8760h"
                      rule: "duration(self) >= duration('1s') && duration(self) <= duration('8760h')"
                source:
                  description: "Where the root module's files come from."
                  properties:
                    configMapRef:
                      description: "A ConfigMap of this namespace that holds the files, one a key."
                      properties:
                        name:
                          description: "Name of the ConfigMap. Each of its keys is a file name."
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                        - name
                      type: object
                    git:
                      description: "A git repository, which the operator fetches itself."
                      properties:
                        interval:
                          default: "5m"
                          description: "How often it is looked at. At least 30s."
                          maxLength: 32
                          pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"
                          type: string
                          x-kubernetes-validations:
                            - message: "interval must be from 30s to 8760h"
                              rule: "duration(self) >= duration('30s') && duration(self) <= duration('8760h')"
                        ref:
                          description: "What of it is taken; its default branch when nothing is named."
                          properties:
                            branch:
                              description: "The newest commit of this branch."
                              maxLength: 255
                              minLength: 1
                              type: string
                            commit:
                              description: "This commit, by its whole name."
                              maxLength: 40
                              pattern: "^[0-9a-f]{40}$"
                              type: string
                            semver:
                              description: "The tag with the highest version in this range, such as \">=1.2.0 <2.0.0\"."
                              maxLength: 255
                              minLength: 1
                              type: string
                            tag:
                              description: "The commit of this tag."
                              maxLength: 255
                              minLength: 1
                              type: string
                          type: object
                          x-kubernetes-validations:
                            - message: "give one of branch, tag, semver and commit"
                              rule: "[has(self.branch), has(self.tag), has(self.semver), has(self.commit)].filter(given, given).size() <= 1"
                        secretRef:
                          description: "A Secret of this namespace with the keys that Flux has: username and password, or bearerToken; for ssh identity, known_hosts and, for a key with a passphrase, password; ca.crt for a server with a certificate of your own."
                          properties:
                            name:
                              description: "Name of the Secret."
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                            - name
                          type: object
                        url:
                          description: "Its address: https://, http:// or ssh://, without a password."
                          maxLength: 2048
                          minLength: 1
                          pattern: "^(https?|ssh)://[^/]+.*$"
                          type: string
                          x-kubernetes-validations:
                            - message: "give user and password in the Secret that secretRef names"
                              rule: "!self.matches('^https?://[^/]*@')"
                      required:
                        - url
                      type: object
                    inline:
                      description: "The files themselves."
                      properties:
                        files:
                          additionalProperties:
                            description: "The text of one file."
                            maxLength: 262144
                            type: string
                          description: "Text by file name. Files ending in .tf or .tf.json beside the root form the root module; others can be read by functions such as file() and templatefile()."
                          maxProperties: 64
                          minProperties: 1
                          type: object
                      required:
                        - files
                      type: object
                      x-kubernetes-validations:
                        - message: "names of files are relative paths of letters, digits, '.', '_' and '-'; no part begins with a dot"
                          rule: "self.files.all(name, name.matches('^[A-Za-z0-9_-][A-Za-z0-9_.-]*(/[A-Za-z0-9_-][A-Za-z0-9_.-]*)*$'))"
                    oci:
                      description: "An artifact in an OCI registry, which the operator fetches itself."
                      properties:
                        interval:
                          default: "5m"
                          description: "How often it is looked at. At least 30s."
                          maxLength: 32
                          pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"
                          type: string
                          x-kubernetes-validations:
                            - message: "interval must be from 30s to 8760h"
                              rule: "duration(self) >= duration('30s') && duration(self) <= duration('8760h')"
                        ref:
                          description: "What of it is taken; the tag latest when nothing is named."
                          properties:
                            digest:
                              description: "The manifest with this digest."
                              maxLength: 71
                              pattern: "^sha256:[0-9a-f]{64}$"
                              type: string
                            semver:
                              description: "The tag with the highest version in this range, such as \">=1.2.0 <2.0.0\"."
                              maxLength: 255
                              minLength: 1
                              type: string
                            tag:
                              description: "What this tag names."
                              maxLength: 128
                              pattern: "^[A-Za-z0-9_][A-Za-z0-9._-]*$"
                              type: string
                          type: object
                          x-kubernetes-validations:
                            - message: "give one of tag, semver and digest"
                              rule: "[has(self.tag), has(self.semver), has(self.digest)].filter(given, given).size() <= 1"
                        secretRef:
                          description: "A Secret of this namespace: of type kubernetes.io/dockerconfigjson, or with username and password; ca.crt for a registry with a certificate of your own."
                          properties:
                            name:
                              description: "Name of the Secret."
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                            - name
                          type: object
                        url:
                          description: "Its address: oci://HOST/REPOSITORY, without tag and digest."
                          maxLength: 2048
                          minLength: 1
                          pattern: "^oci://[^/@?#]+/[^:@?#]+$"
                          type: string
                      required:
                        - url
                      type: object
                    path:
                      description: "The root module's folder in what is fetched; its root by default. A change of files that neither lie below this folder nor below that of a local module it calls plans nothing anew, unless a module names a file by a path with \"..\", outside of module sources: then every file counts."
                      maxLength: 1024
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                        - message: "path is relative to the root of what is fetched, and leads nowhere out of it"
                          rule: "!self.matches('(^/|(^|/)[.][.](/|$))')"
                    sourceRef:
                      description: "An object of Flux that fetches the files: its newest artifact is taken."
                      properties:
                        kind:
                          description: "Its kind."
                          enum:
                            - GitRepository
                            - OCIRepository
                            - Bucket
                            - ExternalArtifact
                          type: string
                        name:
                          description: "Its name."
                          maxLength: 253
                          minLength: 1
                          type: string
                        namespace:
                          description: "Its namespace; the workspace's own by default. Another one is refused unless the operator runs with --allow-cross-namespace-refs."
                          maxLength: 63
                          minLength: 1
                          type: string
                      required:
                        - kind
                        - name
                      type: object
                  type: object
                  x-kubernetes-validations:
                    - message: "give exactly one of inline, configMapRef, sourceRef, git and oci"
                      rule: "[has(self.inline), has(self.configMapRef), has(self.sourceRef), has(self.git), has(self.oci)].filter(given, given).size() == 1"
                    - message: "path has a meaning for sourceRef, git and oci only"
                      rule: "!has(self.path) || has(self.sourceRef) || has(self.git) || has(self.oci)"
                state:
                  description: "How state is kept."
                  properties:
                    secretSuffix:
                      description: "The last part of the state Secret's name, tfstate-WORKSPACE-SUFFIX, as in Terraform's kubernetes backend; give the suffix of an existing state to adopt it. Derived from the object's name by default. Cannot be changed."
                      maxLength: 63
                      minLength: 1
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      type: string
                  type: object
                suspend:
                  description: "Start nothing. A running apply is not interrupted."
                  type: boolean
                terraformWorkspace:
                  default: default
                  description: "The value of terraform.workspace, and part of the state's name. Cannot be changed."
                  maxLength: 63
                  minLength: 1
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                  type: string
                  x-kubernetes-validations:
                    - message: "terraformWorkspace cannot be changed: the state would be lost sight of"
                      rule: "self == oldSelf"
                timeout:
                  default: "1h"
                  description: "How long one run may last, at least 10s. Then nothing more is started, and what runs is finished and kept; a provider that has not ended five minutes later is killed, and what it did is uncertain."
                  maxLength: 32
                  pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"
                  type: string
                  x-kubernetes-validations:
                    - message: "timeout must be from 10s to 8760h"
                      rule: "duration(self) >= duration('10s') && duration(self) <= duration('8760h')"
                variables:
                  description: "Values for the root module's variables. They win over variablesFrom."
                  items:
                    description: "A value for one variable: exactly one of `value`, `hcl` and `valueFrom` is given."
                    oneOf:
                      - required:
                          - value
                      - required:
                          - hcl
                      - required:
                          - valueFrom
                    properties:
                      hcl:
                        description: "The value as an expression of the Terraform language without references, for what JSON cannot tell."
                        maxLength: 65536
                        type: string
                      name:
                        description: "Name of a variable that the root module declares."
                        maxLength: 253
                        minLength: 1
                        pattern: "^[\\p{L}_][\\p{L}\\p{N}_-]*$"
                        type: string
                      sensitive:
                        description: "Treat the value as sensitive even if the variable is not declared so."
                        type: boolean
                      value:
                        description: "The value as JSON (or YAML) of any type."
                        x-kubernetes-preserve-unknown-fields: true
                      valueFrom:
                        description: "The value is text kept elsewhere. Text is read by the variable's type, as values on a command line are. A value from a Secret is sensitive even if the variable is not declared so."
                        properties:
                          configMapKeyRef:
                            description: "A key of a ConfigMap in this namespace."
                            properties:
                              key:
                                description: "The key in its data."
                                maxLength: 253
                                minLength: 1
                                type: string
                              name:
                                description: "Name of the object."
                                maxLength: 253
                                minLength: 1
                                type: string
                              optional:
                                description: "Go on without a value when the object or the key is absent."
                                type: boolean
                            required:
                              - key
                              - name
                            type: object
                          secretKeyRef:
                            description: "A key of a Secret in this namespace."
                            properties:
                              key:
                                description: "The key in its data."
                                maxLength: 253
                                minLength: 1
                                type: string
                              name:
                                description: "Name of the object."
                                maxLength: 253
                                minLength: 1
                                type: string
                              optional:
                                description: "Go on without a value when the object or the key is absent."
                                type: boolean
                            required:
                              - key
                              - name
                            type: object
                        type: object
                        x-kubernetes-validations:
                          - message: "give exactly one of secretKeyRef and configMapKeyRef"
                            rule: "has(self.secretKeyRef) != has(self.configMapKeyRef)"
                    required:
                      - name
                    type: object
                  maxItems: 256
                  type: array
                  x-kubernetes-list-map-keys:
                    - name
                  x-kubernetes-list-type: map
                variablesFrom:
                  description: "Objects with values for many variables; later ones win."
                  items:
                    description: "Values for many variables from one object. Names that the root module does not declare are ignored."
                    properties:
                      format:
                        default: Keys
                        description: "How values are written."
                        enum:
                          - Keys
                          - TFVars
                          - JSON
                        type: string
                      key:
                        description: "The key that holds the values; under format Keys, the only key to take."
                        maxLength: 253
                        minLength: 1
                        type: string
                      kind:
                        description: "Kind of the object."
                        enum:
                          - Secret
                          - ConfigMap
                        type: string
                      name:
                        description: "Name of the object, in this namespace."
                        maxLength: 253
                        minLength: 1
                        type: string
                      optional:
                        description: "Go on when the object or the key is absent."
                        type: boolean
                    required:
                      - kind
                      - name
                    type: object
                    x-kubernetes-validations:
                      - message: "key is required when format is TFVars or JSON"
                        rule: "self.format == 'Keys' || has(self.key)"
                  maxItems: 32
                  type: array
                  x-kubernetes-list-type: atomic
              required:
                - source
              type: object
              x-kubernetes-validations:
                - message: "state.secretSuffix cannot be changed: the state would be lost sight of"
                  rule: "(has(self.state) && has(self.state.secretSuffix) ? self.state.secretSuffix : '') == (has(oldSelf.state) && has(oldSelf.state.secretSuffix) ? oldSelf.state.secretSuffix : '')"
            status:
              default:
                observedGeneration: -1
              description: "What the operator saw and did last."
              properties:
                approval:
                  description: "The gate."
                  properties:
                    refused:
                      description: "A digest that was given and refused."
                      type: string
                    state:
                      description: "Where the newest plan stands at the gate."
                      enum:
                        - NotRequired
                        - Pending
                        - Approved
                        - Refused
                        - Superseded
                      type: string
                  required:
                    - state
                  type: object
                conditions:
                  description: "Ready, Reconciling, Stalled, SourceReady, Planned, AwaitingApproval, Applied."
                  items:
                    description: "Condition contains details for one aspect of the current state of this API Resource."
                    properties:
                      lastTransitionTime:
                        description: "lastTransitionTime is the last time the condition transitioned from one status to another. This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable."
                        format: date-time
                        type: string
                      message:
                        description: "message is a human readable message indicating details about the transition. This may be an empty string."
                        type: string
                      observedGeneration:
                        description: "observedGeneration represents the .metadata.generation that the condition was set based upon. For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date with respect to the current state of the instance."
                        format: int64
                        type: integer
                      reason:
                        description: "reason contains a programmatic identifier indicating the reason for the condition's last transition. Producers of specific condition types may define expected values and meanings for this field, and whether the values are considered a guaranteed API. The value should be a CamelCase string. This field may not be empty."
                        type: string
                      status:
                        description: "status of the condition, one of True, False, Unknown."
                        type: string
                      type:
                        description: "type of condition in CamelCase or in foo.example.com/CamelCase."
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
                failures:
                  description: "Failures in a row."
                  format: int32
                  type: integer
                inputs:
                  description: "What the plan was made from."
                  properties:
                    digest:
                      description: "A keyed hash over files, values, environment and plan settings. It tells nothing without the operator's key."
                      type: string
                    observed:
                      description: "The objects that were read."
                      items:
                        description: "One object that was read."
                        properties:
                          hash:
                            description: "A keyed hash of its content."
                            type: string
                          kind:
                            description: "Secret or ConfigMap."
                            type: string
                          name:
                            description: "Its name."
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
                invoked:
                  description: "The list of spec.plan.invoke whose plan was applied last: it is not invoked again."
                  items:
                    type: string
                  maxItems: 64
                  type: array
                lastAppliedPlan:
                  description: "The digest of the plan that was applied last."
                  type: string
                lastFailure:
                  description: "What went wrong in the last run."
                  properties:
                    inputs:
                      description: "The digest of the inputs that it failed with."
                      type: string
                    message:
                      description: "What to know and do."
                      type: string
                    reason:
                      description: "InvalidConfiguration (nothing is tried until an input changes), or PlanFailed, ApplyFailed, Interrupted."
                      type: string
                  required:
                    - inputs
                    - message
                    - reason
                  type: object
                lastHandledReconcileAt:
                  description: "The value of the annotation by which a plan was asked for last."
                  type: string
                lastHandledSettled:
                  description: "The value of the annotation ashlar.dev/settled that was obeyed last; only another one is obeyed again."
                  type: string
                lock:
                  description: "Who holds the state's lock, while it is held."
                  properties:
                    acquiredAt:
                      description: "Since when."
                      type: string
                    holder:
                      description: "The replica, or the user of a command line."
                      type: string
                    id:
                      description: "Identifies this holding."
                      type: string
                    operation:
                      description: "What it does."
                      type: string
                  required:
                    - acquiredAt
                    - holder
                    - id
                    - operation
                  type: object
                nextRunAt:
                  description: "When the next run is due without any change."
                  format: date-time
                  type: string
                observedGeneration:
                  default: -1
                  description: "The generation of the spec that this status tells of; -1 before the first look."
                  format: int64
                  type: integer
                outputs:
                  description: "The root module's outputs."
                  items:
                    description: "One output."
                    properties:
                      name:
                        description: "Its name."
                        type: string
                      sensitive:
                        description: "Is it sensitive? Then its value is shown nowhere but in the outputs Secret."
                        type: boolean
                      type:
                        description: "Its type, as the Terraform language writes it."
                        type: string
                      value:
                        description: "Its value as JSON, if it is not sensitive and at most 1 kB long."
                        type: string
                    required:
                      - name
                      - type
                    type: object
                  maxItems: 200
                  type: array
                  x-kubernetes-list-map-keys:
                    - name
                  x-kubernetes-list-type: map
                plan:
                  description: "The newest plan."
                  properties:
                    basis:
                      description: "What it stands on. If any of this is another now, it is superseded."
                      properties:
                        begunPlan:
                          description: "The plan whose apply began last: its approval is spent."
                          type: string
                        inputs:
                          description: "The inputs' digest."
                          type: string
                        lineage:
                          description: "The state's lineage; empty before the first apply."
                          type: string
                        serial:
                          description: "The state's serial."
                          format: int64
                          type: integer
                      required:
                        - inputs
                        - lineage
                        - serial
                      type: object
                    changes:
                      description: "The first changes; no values."
                      items:
                        description: "One change."
                        properties:
                          action:
                            description: "create, read, update, delete, replace, move, import or forget."
                            type: string
                          address:
                            description: "The instance."
                            type: string
                          imports:
                            description: "Is an object taken in that was not managed before?"
                            type: boolean
                          movedFrom:
                            description: "Where it was before it moved."
                            type: string
                          paths:
                            description: "Attributes that change."
                            items:
                              type: string
                            maxItems: 20
                            type: array
                          reason:
                            description: "Why, in the words of Terraform's JSON plans."
                            type: string
                        required:
                          - action
                          - address
                        type: object
                      maxItems: 50
                      type: array
                    createdAt:
                      description: "When it was made."
                      format: date-time
                      type: string
                    deferred:
                      description: "The first of what it leaves to a later plan (spec.plan.allowDeferral); summary.deferred counts all."
                      items:
                        description: "Something that is left to a later plan."
                        properties:
                          address:
                            description: "The instance; a key is `[*]` where it is not known which instances there are."
                            type: string
                          reason:
                            description: "instance_count_unknown, resource_config_unknown, provider_config_unknown, absent_prereq, deferred_prereq or unknown."
                            type: string
                        required:
                          - address
                          - reason
                        type: object
                      maxItems: 50
                      type: array
                    deferredAgain:
                      description: "Did the plan that was applied before it defer just the same? Then the next one waits for spec.interval."
                      type: boolean
                    digest:
                      description: "Names this plan and no other: spec.approval.approvedPlan takes it."
                      type: string
                    invokes:
                      description: "The actions of spec.plan.invoke that it invokes; then it changes no object."
                      items:
                        type: string
                      maxItems: 64
                      type: array
                    kind:
                      description: "What it is for."
                      enum:
                        - Apply
                        - Destroy
                        - Refresh
                      type: string
                    partial:
                      description: "Is it limited by spec.plan.targets or exclude, so that it may leave out what the module asks for?"
                      type: boolean
                    replaced:
                      description: "The entries of spec.plan.replace that it or an earlier plan takes care of."
                      items:
                        type: string
                      maxItems: 64
                      type: array
                    standing:
                      description: "Is it to be done, or is nothing to do, or is it done?"
                      enum:
                        - Pending
                        - Empty
                        - Applied
                      type: string
                    summary:
                      description: Counts.
                      properties:
                        actions:
                          default: 0
                          description: "Actions to be invoked."
                          format: int64
                          type: integer
                        creates:
                          format: int64
                          type: integer
                        deferred:
                          default: 0
                          description: "What is left to a later plan."
                          format: int64
                          type: integer
                        deletes:
                          format: int64
                          type: integer
                        drift:
                          format: int64
                          type: integer
                        forgets:
                          default: 0
                          format: int64
                          type: integer
                        imports:
                          default: 0
                          format: int64
                          type: integer
                        moves:
                          format: int64
                          type: integer
                        outputs:
                          format: int64
                          type: integer
                        replaces:
                          format: int64
                          type: integer
                        text:
                          description: "In short, with replacements as creations and deletions: +1 ~0 -0; then what is imported and what is forgotten, if any."
                          type: string
                        updates:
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
                      description: "Are there more changes than are shown?"
                      type: boolean
                    warnings:
                      description: "What the plan warns of."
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
                replaced:
                  description: "The entries of spec.plan.replace for which an apply has begun: they are not replaced again."
                  items:
                    type: string
                  maxItems: 64
                  type: array
                run:
                  description: "The run that goes on, or the last one if it left something open."
                  properties:
                    phase:
                      description: "What it does."
                      enum:
                        - Fetching
                        - Planning
                        - Applying
                        - Stopping
                        - Ended
                      type: string
                    progress:
                      description: "How far it is."
                      properties:
                        current:
                          description: "Objects at work."
                          items:
                            type: string
                          maxItems: 10
                          type: array
                        done:
                          description: "Objects that are done."
                          format: int64
                          type: integer
                        total:
                          description: "Objects in all."
                          format: int64
                          type: integer
                      required:
                        - done
                        - total
                      type: object
                    startedAt:
                      description: "Since when."
                      format: date-time
                      type: string
                    uncertain:
                      description: "Changes that were begun by a run which ended before their outcome was known. A refresh settles those whose object is in the state. For others a person looks whether the object exists, imports or removes it (or what an action has done), and names the address in the annotation ashlar.dev/settled."
                      items:
                        description: "A change whose outcome is not known."
                        properties:
                          action:
                            description: "create, update, delete or invoke."
                            type: string
                          address:
                            description: "The instance; or the action, with the instance whose change triggered it."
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
                  description: "What was fetched, if the source is one that is fetched."
                  properties:
                    configDigest:
                      description: "A keyed hash of the files that plans can read: those below the folders of the root module and of the local modules it calls, and the packages of its other modules. Only another one is planned anew."
                      type: string
                    digest:
                      description: "The digest of what was fetched."
                      type: string
                    failure:
                      description: "What went wrong since."
                      properties:
                        attempt:
                          description: "A keyed hash of what was tried, credentials included: something else is tried at once."
                          type: string
                        count:
                          description: "Failures in a row."
                          format: int32
                          type: integer
                        message:
                          description: "What to know and do."
                          type: string
                        retryAt:
                          description: "When it is tried again."
                          format: date-time
                          type: string
                        revision:
                          description: "The revision that is known to be there and could not be had, if so: until it can, nothing is planned or applied."
                          type: string
                      required:
                        - attempt
                        - count
                        - message
                        - retryAt
                      type: object
                    lastHandledReconcileAt:
                      description: "The value of the annotation by which it was asked to be looked at last."
                      type: string
                    lastHandledUpgrade:
                      description: "The value that the annotation ashlar.dev/upgradeModules had when this was fetched; another one forgets the pins."
                      type: string
                    modules:
                      description: "The packages of called modules, pinned: as long as a call names the source and allows the version, it gets just this package."
                      items:
                        description: "The exact package of a called module."
                        properties:
                          digest:
                            description: "The digest of its files."
                            type: string
                          packageFolder:
                            description: "The folder in it that the registry named."
                            type: string
                          revision:
                            description: "The commit, the digest of a manifest or of an archive."
                            type: string
                          source:
                            description: "The source that calls name, without its folder."
                            type: string
                          version:
                            description: "The version that was chosen; none for what has no versions."
                            type: string
                        required:
                          - digest
                          - revision
                          - source
                        type: object
                      maxItems: 256
                      type: array
                    revision:
                      description: "The revision that was fetched last: Flux's own, the commit, or the digest of the manifest. A failure leaves it and the following as they are."
                      type: string
                    seal:
                      description: "A keyed hash of all this and of the part of the spec by which it was fetched: it stands as long as that does."
                      type: string
                  type: object
                spentPlans:
                  description: "Digests of the plans whose apply began last, the newest first: their approvals are spent, whatever becomes of the state."
                  items:
                    type: string
                  maxItems: 10
                  type: array
                state:
                  description: "The state as last seen."
                  properties:
                    bytes:
                      description: "Its size as a state file."
                      format: int64
                      type: integer
                    lineage:
                      description: "Identifies its history."
                      type: string
                    resourceCount:
                      description: "Objects in it."
                      format: int64
                      type: integer
                    secret:
                      description: "Name of the Secret."
                      type: string
                    serial:
                      description: "Rises with each change."
                      format: int64
                      type: integer
                  required:
                    - bytes
                    - lineage
                    - resourceCount
                    - secret
                    - serial
                  type: object
              type: object
          required:
            - spec
          title: Workspace
          type: object
      served: true
      storage: true
      subresources:
        status: {}
