apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: operations.ashlar.dev
spec:
  group: ashlar.dev
  names:
    kind: Operation
    plural: operations
    shortNames:
    - asop
    singular: operation
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.workspace
      name: Workspace
      type: string
    - jsonPath: .spec.type
      name: Type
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
          An Operation edits a Workspace's state, releases its lock, cancels its run or
          allows a preview, once. `kubectl ashlar` creates it.
        properties:
          spec:
            description: The request. It cannot be changed.
            properties:
              absent:
                description: >-
                  If true, confirms for `Resolve` that the uncertain change left no object that
                  is missing from the state.
                type: boolean
              address:
                description: >-
                  Address of a resource instance. `StateMove` and `StateRemove` also accept a
                  resource or module, and `Resolve` any address in the Workspace's
                  `status.run.uncertain`.
                maxLength: 1024
                minLength: 1
                type: string
              comment:
                description: Reason for the Operation, in at most 1,000 characters.
                maxLength: 1000
                type: string
              commit:
                description: Full ID of the head commit that you reviewed, for `Preview`.
                maxLength: 40
                pattern: ^[0-9a-f]{40}$
                type: string
              destination:
                description: New address, for `StateMove`.
                maxLength: 1024
                minLength: 1
                type: string
              importID:
                description: >-
                  Provider-specific ID of the existing object, for `Import` and `Resolve`. Anyone
                  who can read Operations can see it.
                maxLength: 4096
                minLength: 1
                type: string
              lockID:
                description: >-
                  ID of the lock to release, from the Workspace's `status.lock.id`, for
                  `ForceUnlock`.
                maxLength: 256
                minLength: 1
                type: string
              pullRequest:
                description: Name of the PullRequest, for `Preview`.
                maxLength: 253
                minLength: 1
                type: string
              requester:
                description: >-
                  Your username, as `kubectl auth whoami` shows it. An admission policy rejects
                  any other value.
                maxLength: 512
                minLength: 1
                type: string
              run:
                description: >-
                  Name of the Run to stop, for `Cancel`. If omitted, any plan or apply in
                  progress is stopped.
                maxLength: 253
                minLength: 1
                type: string
              serial:
                description: >-
                  Serial of the state to restore, from the Workspace's `status.stateHistory`, for
                  `RestoreState`.
                format: int64
                minimum: 0.0
                type: integer
              type:
                description: "`ForceUnlock` releases the state lock, `Cancel` stops the run in progress, and `Preview` allows the preview of a fork's commit. The other types edit the state with a plan that is subject to approval: `StateMove`, `StateRemove`, `Import`, `Taint`, `Untaint`, `RestoreState` (from the history), `Resolve` (an uncertain change), `Cutover` (from the module's backend) and `Recover` (from the replica)."
                enum:
                - ForceUnlock
                - Cancel
                - StateMove
                - StateRemove
                - Import
                - Taint
                - Untaint
                - RestoreState
                - Resolve
                - Cutover
                - Recover
                - Preview
                type: string
              workspace:
                description: Name of the Workspace, in the same namespace.
                maxLength: 253
                minLength: 1
                type: string
            required:
            - requester
            - type
            - workspace
            type: object
            x-kubernetes-validations:
            - message: an Operation cannot be changed; create another one
              rule: self == oldSelf
            - message: >-
                address is required with the type StateMove, StateRemove, Import, Taint,
                Untaint, Resolve, and not allowed with others
              rule: "has(self.address) ? self.type in [\"StateMove\", \"StateRemove\", \"Import\", \"Taint\", \"Untaint\", \"Resolve\"] : !(self.type in [\"StateMove\", \"StateRemove\", \"Import\", \"Taint\", \"Untaint\", \"Resolve\"])"
            - message: destination is required with the type StateMove, and not allowed with others
              rule: "has(self.destination) ? self.type in [\"StateMove\"] : !(self.type in [\"StateMove\"])"
            - message: >-
                importID is required with the type Import, optional with Resolve, and not
                allowed with others
              rule: "has(self.importID) ? self.type in [\"Import\", \"Resolve\"] : !(self.type in [\"Import\"])"
            - message: absent is allowed only with the type Resolve
              rule: "has(self.absent) ? self.type in [\"Resolve\"] : !(self.type in [])"
            - message: lockID is required with the type ForceUnlock, and not allowed with others
              rule: "has(self.lockID) ? self.type in [\"ForceUnlock\"] : !(self.type in [\"ForceUnlock\"])"
            - message: serial is required with the type RestoreState, and not allowed with others
              rule: "has(self.serial) ? self.type in [\"RestoreState\"] : !(self.type in [\"RestoreState\"])"
            - message: run is allowed only with the type Cancel
              rule: "has(self.run) ? self.type in [\"Cancel\"] : !(self.type in [])"
            - message: pullRequest is required with the type Preview, and not allowed with others
              rule: "has(self.pullRequest) ? self.type in [\"Preview\"] : !(self.type in [\"Preview\"])"
            - message: commit is required with the type Preview, and not allowed with others
              rule: "has(self.commit) ? self.type in [\"Preview\"] : !(self.type in [\"Preview\"])"
            - message: "the type Resolve needs either importID or absent: true"
              rule: >-
                self.type != 'Resolve' || has(self.importID) != (has(self.absent) &&
                self.absent)
          status:
            description: Progress and result of the Operation.
            properties:
              digest:
                description: Digest of the Operation's plan, once there is one.
                type: string
              finishedAt:
                description: Time at which the Operation reached its final phase.
                format: date-time
                type: string
              message:
                description: The result, or what the Operation is waiting for.
                type: string
              phase:
                description: "`Pending` (waiting for the reason in `message`), `AwaitingApproval`, `Running`, `Succeeded`, `Failed` or `Skipped` (restored from a backup, or already run under this name). The last three are final."
                enum:
                - Pending
                - AwaitingApproval
                - Running
                - Succeeded
                - Failed
                - Skipped
                type: string
            required:
            - message
            - phase
            type: object
        required:
        - spec
        title: Operation
        type: object
    served: true
    storage: true
    subresources:
      status: {}
