apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: notifiers.ashlar.dev
spec:
  group: ashlar.dev
  names:
    categories:
    - ashlar
    kind: Notifier
    plural: notifiers
    shortNames:
    - asnotifier
    singular: notifier
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.type
      name: Type
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.delivered
      name: Delivered
      type: integer
    - jsonPath: .status.failed
      name: Failed
      type: integer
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
          A Notifier sends messages about the Workspaces of its namespace to Slack, Teams
          or a webhook.
        properties:
          spec:
            description: The receiver, and the Workspaces and events that are reported to it.
            properties:
              events:
                default:
                - AwaitingApproval
                - Drifted
                - Failed
                - Recovered
                - Denied
                - UncertainChanges
                description: "Events to report: `AwaitingApproval`, `Drifted`, `Failed`, `Recovered` (after a failure), `Applied`, `Denied` (by a PlanPolicy or an approver) and `UncertainChanges`. Defaults to all except `Applied`."
                items:
                  description: A change of a Workspace that a Notifier can report.
                  enum:
                  - AwaitingApproval
                  - Drifted
                  - Failed
                  - Recovered
                  - Applied
                  - Denied
                  - UncertainChanges
                  type: string
                maxItems: 7
                minItems: 1
                type: array
                x-kubernetes-list-type: set
              remindAfter:
                description: >-
                  Time between reminders of a plan that still awaits approval. The units are
                  `ms`, `s`, `m` and `h`, and the range is `1s` to `8760h`. If omitted, there are no
                  reminders. For Slack and Teams, a reminder also lists the other plans that have
                  waited for half of this time.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: >-
                    must be a duration from 1s to 8760h with the units ms, s, m or h, such as 10m
                    or 1h30m; write one day as 24h
                  rule: >-
                    self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') && duration(self) >=
                    duration('1s') && duration(self) <= duration('8760h')
              secretRef:
                description: >-
                  Secret with the receiver's address in the key `url`. An optional `signingKey`
                  signs the messages of a `Webhook`, and an optional `ca.crt` adds CA certificates.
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
              selector:
                description: >-
                  Labels of the Workspaces to report, in the Notifier's namespace. If omitted,
                  all of them are reported.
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
              suspend:
                description: >-
                  If true, no message is queued or sent. A resumed Notifier reports how the
                  Workspaces have changed since its suspension. Defaults to false.
                type: boolean
              type:
                description: "Type of the receiver: `Slack` (an incoming webhook), `Teams` (a Workflows webhook) or `Webhook` (JSON with Standard Webhooks headers)."
                enum:
                - Slack
                - Teams
                - Webhook
                type: string
            required:
            - secretRef
            - type
            type: object
          status:
            description: >-
              Most recently observed status of the Notifier. It never contains the receiver's
              URL.
            properties:
              conditions:
                description: >-
                  Current conditions. `Ready` is false if the Notifier is suspended, its Secret
                  is unusable, or its last attempt to send failed.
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
              delivered:
                default: 0
                description: >-
                  Number of messages that the receiver has acknowledged. A summary counts as the
                  messages that it combines.
                format: int64
                type: integer
              failed:
                default: 0
                description: Number of messages that could not be delivered, and are not retried.
                format: int64
                type: integer
              failures:
                description: Last 20 messages that could not be delivered, newest first.
                items:
                  description: A message that could not be delivered.
                  properties:
                    error:
                      description: Why the message could not be delivered.
                      type: string
                    event:
                      description: "Event of the message: `AwaitingApproval`, `Drifted`, `Failed`, `Recovered`, `Applied`, `Denied` or `UncertainChanges`."
                      enum:
                      - AwaitingApproval
                      - Drifted
                      - Failed
                      - Recovered
                      - Applied
                      - Denied
                      - UncertainChanges
                      type: string
                    id:
                      description: Identifier of the message.
                      type: string
                    time:
                      description: Time at which the operator gave up.
                      format: date-time
                      type: string
                    workspace:
                      description: Name of the Workspace.
                      type: string
                  required:
                  - error
                  - event
                  - id
                  - time
                  - workspace
                  type: object
                maxItems: 20
                type: array
              lastError:
                description: >-
                  Error of the last attempt to send. Cleared by a delivery, and by a change to
                  the spec or the Secret.
                type: string
              observedGeneration:
                description: The `metadata.generation` that this status describes.
                format: int64
                type: integer
              outbox:
                description: >-
                  Up to 500 messages that are waiting to be sent, or to be combined into a
                  summary.
                items:
                  description: >-
                    A message that is waiting to be sent. It contains no values, error messages or
                    resource addresses.
                  properties:
                    attempts:
                      default: 0
                      description: Number of attempts to send the message that have started.
                      format: int32
                      type: integer
                    changes:
                      description: >-
                        Number of changes in the plan. Absent if the event concerns no plan, or another
                        plan has replaced it.
                      properties:
                        creates:
                          description: Number of resource instances to create, excluding replacements.
                          format: int64
                          type: integer
                        deletes:
                          description: Number of resource instances to destroy, excluding replacements.
                          format: int64
                          type: integer
                        replaces:
                          description: Number of resource instances to replace.
                          format: int64
                          type: integer
                        text:
                          description: One-line summary, as in the Workspace's `status.plan.summary.text`.
                          type: string
                        updates:
                          description: Number of resource instances to update in place.
                          format: int64
                          type: integer
                      required:
                      - creates
                      - deletes
                      - replaces
                      - text
                      - updates
                      type: object
                    digest:
                      description: Digest of the plan. Absent if the event concerns no plan.
                      type: string
                    event:
                      description: "Event to report: `AwaitingApproval`, `Drifted`, `Failed`, `Recovered`, `Applied`, `Denied` or `UncertainChanges`."
                      enum:
                      - AwaitingApproval
                      - Drifted
                      - Failed
                      - Recovered
                      - Applied
                      - Denied
                      - UncertainChanges
                      type: string
                    id:
                      description: >-
                        Identifier of the message, which is the same in every attempt. A `Webhook`
                        receives it as `webhook-id`.
                      type: string
                    nextAttemptAt:
                      description: >-
                        Earliest time of the next attempt. Absent unless an attempt is in progress or
                        has failed.
                      format: date-time
                      type: string
                    reason:
                      description: Reason of the event, as in the Workspace's conditions.
                      type: string
                    reminder:
                      description: True if an earlier message reported that the same plan awaits approval.
                      type: boolean
                    resources:
                      description: >-
                        Number of resource instances that have drifted or are uncertain. Absent for
                        other events.
                      format: int64
                      type: integer
                    revision:
                      description: >-
                        First 160 bytes of the source's revision. Absent if it is unknown, or the
                        source has none.
                      type: string
                    sender:
                      description: Operator replica that is sending the message. Absent between attempts.
                      type: string
                    time:
                      description: Time at which the message was queued.
                      format: date-time
                      type: string
                    workspace:
                      description: Name of the Workspace.
                      type: string
                  required:
                  - event
                  - id
                  - reason
                  - time
                  - workspace
                  type: object
                maxItems: 500
                type: array
              workspaces:
                description: "One line for each of up to 5,000 selected Workspaces: the first 40 characters of its name, its UID, and hashes of what was last reported. For internal use."
                items:
                  type: string
                maxItems: 5000
                type: array
            type: object
        required:
        - spec
        title: Notifier
        type: object
    served: true
    storage: true
    subresources:
      status: {}
