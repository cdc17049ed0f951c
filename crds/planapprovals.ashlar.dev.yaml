apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: planapprovals.ashlar.dev
spec:
  group: ashlar.dev
  names:
    kind: PlanApproval
    plural: planapprovals
    shortNames:
    - aspa
    singular: planapproval
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.workspace
      name: Workspace
      type: string
    - jsonPath: .spec.decision
      name: Decision
      type: string
    - jsonPath: .spec.approver
      name: Approver
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .spec.digest
      name: Digest
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: >-
          A PlanApproval records that one user approves or rejects one plan. `kubectl
          ashlar approve` creates it.
        properties:
          spec:
            description: >-
              The decision. It cannot be changed; a later PlanApproval from the same user
              replaces it.
            properties:
              approver:
                description: >-
                  Your username, as `kubectl auth whoami` shows it. An admission policy rejects
                  any other value.
                maxLength: 512
                minLength: 1
                type: string
              comment:
                description: Reason for the decision, in at most 1,000 characters.
                maxLength: 1000
                type: string
              decision:
                default: Approve
                description: "`Approve` (the default) or `Reject`. One rejection blocks the plan. Later plans with the rejected changes then need approval too."
                enum:
                - Approve
                - Reject
                type: string
              digest:
                description: >-
                  Digest of the plan, from the Workspace's `status.plan.digest`. To end the hold
                  of a rejected preview, `kubectl ashlar dismiss` sets this to the digest of the
                  hold.
                maxLength: 71
                pattern: ^sha256:[0-9a-f]{64}$
                type: string
              groups:
                description: >-
                  Groups in whose name you approve. An admission policy rejects a group that you
                  do not belong to.
                items:
                  maxLength: 512
                  type: string
                maxItems: 512
                type: array
              inputs:
                description: >-
                  Copy of the Workspace's `status.plan.basis.inputs`. Used only if
                  `status.plan.basis.references` is absent. A change to any input then invalidates this approval.
                maxLength: 128
                type: string
              pullRequest:
                description: >-
                  Name of the PullRequest whose preview has this digest. An approval then counts
                  only after the merge, and is deleted if the pull request is closed unmerged.
                maxLength: 253
                minLength: 1
                type: string
              workspace:
                description: Name of the Workspace, in the same namespace.
                maxLength: 253
                minLength: 1
                type: string
            required:
            - approver
            - digest
            - workspace
            type: object
            x-kubernetes-validations:
            - message: a PlanApproval cannot be changed; create another one
              rule: self == oldSelf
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
        title: PlanApproval
        type: object
    served: true
    storage: true
    subresources:
      status: {}
