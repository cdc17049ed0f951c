apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: pullrequests.ashlar.dev
spec:
  group: ashlar.dev
  names:
    categories:
    - ashlar
    kind: PullRequest
    plural: pullrequests
    shortNames:
    - aspr
    singular: pullrequest
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.state
      name: State
      type: string
    - jsonPath: .status.result
      name: Result
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.message
      name: Message
      type: string
    - jsonPath: .status.title
      name: Title
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: >-
          A PullRequest shows the previews of a pull request or merge request. The
          operator creates it.
        properties:
          spec:
            description: Identifies the pull request. It cannot be changed.
            properties:
              number:
                description: Number of the pull request on the Git host.
                format: int64
                type: integer
              repository:
                description: Name of the Repository, in the same namespace.
                maxLength: 253
                minLength: 1
                type: string
            required:
            - number
            - repository
            type: object
            x-kubernetes-validations:
            - message: the spec of a PullRequest cannot be changed
              rule: self == oldSelf
          status:
            description: >-
              The pull request as the host last reported it, and its previews. It contains no
              sensitive values.
            properties:
              apiURL:
                description: The Repository's `spec.apiURL`.
                type: string
              author:
                description: User who opened the pull request.
                properties:
                  id:
                    description: Numeric ID of the user, which a rename does not change.
                    format: int64
                    type: integer
                  name:
                    description: Username.
                    type: string
                required:
                - id
                - name
                type: object
              closedAt:
                description: Time at which the operator found the pull request merged or closed.
                format: date-time
                type: string
              draft:
                description: True if the pull request is a draft.
                type: boolean
              fork:
                description: True if the head is in another repository.
                type: boolean
              headCommit:
                description: Latest commit of the pull request.
                type: string
              mac:
                description: "Authentication code over this object, except its obstacles. For internal use: if it does not match, the operator discards the status."
                type: string
              manifests:
                description: >-
                  Whether the pull request changes the Repository's `manifestPaths`. Absent until
                  the operator has compared them.
                properties:
                  basis:
                    description: Hash of the compared commits and paths. For internal use.
                    type: string
                  changed:
                    description: True if a manifest changes, so that the commit status waits for a PlanRequest.
                    type: boolean
                required:
                - basis
                - changed
                type: object
              mergeBase:
                description: Latest commit that the head has in common with the target branch.
                type: string
              mergeCommit:
                description: Commit that the merge added to the target branch.
                type: string
              message:
                description: Summary of the previews, as in the commit status.
                type: string
              report:
                default: {}
                description: The comment and the commit status that the operator has posted.
                properties:
                  commentClaimedAt:
                    description: Time at which a replica began to create the comment. For internal use.
                    format: date-time
                    type: string
                  commentHash:
                    description: Hash of the facts in the comment. For internal use.
                    type: string
                  commentID:
                    description: ID of the comment on the host.
                    format: int64
                    type: integer
                  statusHash:
                    description: Hash of the commit status. For internal use.
                    type: string
                  textHash:
                    description: Hash of the comment's text, which reveals edits by others. For internal use.
                    type: string
                type: object
              repositoryURL:
                description: The Repository's `spec.url`.
                type: string
              result:
                description: "Result of the previews, as in the commit status: `Pending`, `Succeeded`, or `Failed` if a plan failed or is denied."
                enum:
                - Pending
                - Succeeded
                - Failed
                type: string
              reviews:
                description: >-
                  Latest review of each user. Reviews are read after the merge, and only for
                  `spec.approval.pullRequestReviews`.
                items:
                  description: A user's latest decision on the Git host.
                  properties:
                    approved:
                      description: True for an approval, and false for a request for changes.
                      type: boolean
                    commit:
                      description: Commit that was reviewed. GitLab does not report it.
                      type: string
                    submittedAt:
                      description: Time of the review, by the host's clock.
                      format: date-time
                      type: string
                    user:
                      description: The reviewer.
                      properties:
                        id:
                          description: Numeric ID of the user, which a rename does not change.
                          format: int64
                          type: integer
                        name:
                          description: Username.
                          type: string
                      required:
                      - id
                      - name
                      type: object
                  required:
                  - approved
                  - user
                  type: object
                type: array
              state:
                description: "`Open`, `Merged`, or `Closed` without a merge."
                enum:
                - Open
                - Merged
                - Closed
                type: string
              targetBranch:
                description: Branch into which the pull request is to be merged.
                type: string
              title:
                description: First 200 characters of the title.
                type: string
              url:
                description: Address of the pull request's page.
                type: string
              workspaces:
                description: >-
                  One entry for each Workspace that follows the target branch and has previews
                  enabled, or whose manifest was submitted.
                items:
                  description: The preview of a pull request for one Workspace.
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
                type: array
            required:
            - author
            - headCommit
            - message
            - repositoryURL
            - result
            - state
            - targetBranch
            - title
            - url
            type: object
        required:
        - spec
        title: PullRequest
        type: object
    served: true
    storage: true
    subresources:
      status: {}
