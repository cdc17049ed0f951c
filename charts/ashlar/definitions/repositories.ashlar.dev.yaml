apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: repositories.ashlar.dev
spec:
  group: ashlar.dev
  names:
    categories:
    - ashlar
    kind: Repository
    plural: repositories
    shortNames:
    - asrepo
    singular: repository
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.url
      name: URL
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: >-
          A Repository connects the Workspaces of its namespace to a Git host, for
          previews of pull requests and for push webhooks.
        properties:
          spec:
            description: >-
              Location and credentials of the repository, and how its pull requests are
              handled.
            properties:
              apiURL:
                description: >-
                  Base URL of the host's REST API, such as
                  `https://git.example.com/gitlab/api/v4`. Set it only if the host is served below a path, or its API has another
                  address. Immutable.
                maxLength: 512
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: >-
                    must be an https:// or http:// URL without a query, such as
                    https://github.com/example/infrastructure
                  rule: self.matches('^https?://[^/?# ]+(/[^?# ]*)?$')
                - message: >-
                    must not contain credentials; put the user and password in the Secret named by
                    secretRef
                  rule: "!self.matches('^https?://[^/]*@')"
              provider:
                description: "Type of the Git host: `GitHub` (including Enterprise), `GitLab`, `Gitea` or `Bitbucket` (push webhooks only). Immutable."
                enum:
                - GitHub
                - GitLab
                - Gitea
                - Bitbucket
                type: string
              pullRequests:
                default:
                  comment: Summary
                  forks: Never
                  interval: 1m
                  maxOpen: 20
                description: Selects the pull requests to preview, and what is reported on them.
                properties:
                  comment:
                    default: Summary
                    description: >-
                      Content of the comment. `Summary` (the default) has counts, changed addresses
                      and rule results. `Diff` adds the masked diffs and error messages, which everyone
                      who can read the pull request then sees. `None` posts no comment.
                    enum:
                    - None
                    - Summary
                    - Diff
                    type: string
                  drafts:
                    description: If true, draft pull requests are previewed too. Defaults to false.
                    type: boolean
                  forks:
                    default: Never
                    description: "`Never` (the default) ignores pull requests from forks. `Approved` previews a fork's commit after a user has allowed it with `kubectl ashlar preview`, in a Job and with the Workspace's preview identity."
                    enum:
                    - Never
                    - Approved
                    type: string
                  interval:
                    default: 1m
                    description: >-
                      Time between polls of the open pull requests. The units are `ms`, `s`, `m` and
                      `h`, and the range is `1s` to `8760h`. Defaults to `1m`.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: >-
                        must be a duration from 1s to 8760h with the units ms, s, m or h, such as 10m
                        or 1h30m; write one day as 24h
                      rule: >-
                        self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') && duration(self) >=
                        duration('1s') && duration(self) <= duration('8760h')
                  manifestIdentity:
                    description: >-
                      Identity with which a submitted manifest is planned, if its Workspace is new or
                      has no identity for previews.
                    properties:
                      configRefs:
                        description: >-
                          ProviderConfigs and ClusterProviderConfigs with the providers' credentials, at
                          most one per provider.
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
                      serviceAccountName:
                        description: >-
                          ServiceAccount that reads the objects that the manifest refers to, and is the
                          identity of providers.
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
                  manifestPaths:
                    description: >-
                      Directories and files with the manifests of this namespace's Workspaces, such
                      as `deploy`. If a pull request changes one, its commit status is pending until CI
                      submits the rendered manifests. If empty, manifests are not previewed.
                    items:
                      maxLength: 512
                      minLength: 1
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  maxOpen:
                    default: 20
                    description: >-
                      Maximum number of open pull requests that are previewed, from 1 to 100. Those
                      that affect no Workspace do not count, unless they are from a fork. Pull requests
                      from forks can use at most half of this limit. Defaults to 20.
                    format: int32
                    maximum: 100.0
                    minimum: 1.0
                    type: integer
                  statusContext:
                    description: >-
                      Name of the commit status. Defaults to `ashlar/NAMESPACE`. A second status
                      appends `/` and the target branch. Set this field if several Repositories with the
                      same URL would get the same name, in one cluster or in several.
                    maxLength: 100
                    minLength: 1
                    pattern: ^[A-Za-z0-9][-A-Za-z0-9_./]*$
                    type: string
                type: object
              secretRef:
                description: >-
                  Secret with an access token in the key `token`, or with the `githubApp` keys of
                  a GitHub App. An optional `ca.crt` adds CA certificates. If omitted, pull
                  requests are ignored.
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
              suspend:
                description: >-
                  If true, the operator does not contact the host, starts no preview and ignores
                  webhooks. Defaults to false.
                type: boolean
              url:
                description: >-
                  HTTP or HTTPS URL of the repository, such as
                  `https://github.com/example/infrastructure`. Immutable.
                maxLength: 512
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: >-
                    must be an https:// or http:// URL without a query, such as
                    https://github.com/example/infrastructure
                  rule: self.matches('^https?://[^/?# ]+(/[^?# ]*)?$')
                - message: >-
                    must not contain credentials; put the user and password in the Secret named by
                    secretRef
                  rule: "!self.matches('^https?://[^/]*@')"
              webhook:
                description: >-
                  Accepts the host's webhooks at `status.webhookPath`. If omitted, changes are
                  found only by polling.
                properties:
                  secretRef:
                    description: Secret whose key `token` holds the webhook's secret.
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
            required:
            - provider
            - url
            type: object
            x-kubernetes-validations:
            - message: >-
                provider, url and apiURL are immutable; delete the Repository and create it
                again
              rule: "self.provider == oldSelf.provider && self.url == oldSelf.url && (has(self.apiURL) ? self.apiURL : '') == (has(oldSelf.apiURL) ? oldSelf.apiURL : '')"
            - message: set secretRef to preview pull requests, webhook to accept push events, or both
              rule: has(self.secretRef) || has(self.webhook)
            - message: >-
                pull requests on Bitbucket are not supported; remove secretRef, and set webhook
                for push events
              rule: self.provider != 'Bitbucket' || !has(self.secretRef)
          status:
            description: Most recently observed status of the Repository.
            properties:
              conditions:
                description: >-
                  Current conditions. `Ready` is false if a Secret is unusable, or the last
                  request to the host failed.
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
              lastEventAt:
                description: Time of the last webhook that had a valid signature.
                format: date-time
                type: string
              observedGeneration:
                description: The `metadata.generation` that this status describes.
                format: int64
                type: integer
              warnings:
                description: >-
                  First 16 probable mistakes, such as a Workspace that cannot be previewed. They
                  do not affect `Ready`.
                items:
                  type: string
                maxItems: 16
                type: array
              webhookPath:
                description: >-
                  Path at which the operator's webhook port accepts this Repository's events.
                  Absent without `spec.webhook`.
                type: string
            type: object
        required:
        - spec
        title: Repository
        type: object
    served: true
    storage: true
    subresources:
      status: {}
