apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: runs.ashlar.dev
spec:
  group: ashlar.dev
  names:
    kind: Run
    plural: runs
    shortNames:
    - asr
    singular: run
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.workspace
      name: Workspace
      type: string
    - jsonPath: .spec.type
      name: Type
      type: string
    - jsonPath: .status.outcome
      name: Outcome
      type: string
    - jsonPath: .spec.summary
      name: Changes
      type: string
    - jsonPath: .spec.cause
      name: Cause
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
          A Run records an apply, or a plan that found changes or failed. The operator
          creates it.
        properties:
          spec:
            description: What was run, and why. It cannot be changed.
            properties:
              approval:
                description: How the plan was approved. Present only for an apply.
                properties:
                  approvers:
                    description: Approvals that counted when the apply started.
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
                    type: array
                  continues:
                    description: Digest of the interrupted plan whose approval was used.
                    type: string
                  method:
                    description: "`PlanApproval` (by the users in `approvers`), `ApprovedPlan` (by `spec.approval.approvedPlan`, which names no user), `PullRequestReviews` (by the users in `reviews`), `Auto` or `AutoWhen`."
                    enum:
                    - PlanApproval
                    - ApprovedPlan
                    - Auto
                    - AutoWhen
                    - PullRequestReviews
                    type: string
                  reviews:
                    description: Reviews on the Git host that counted when the apply started.
                    properties:
                      pullRequest:
                        description: Name of the PullRequest.
                        type: string
                      reviewers:
                        description: Users whose approvals counted. The Git host identified them, not the API server.
                        items:
                          description: A user of the Git host.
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
                        type: array
                      url:
                        description: Address of the pull request's page.
                        type: string
                    required:
                    - pullRequest
                    - reviewers
                    - url
                    type: object
                required:
                - method
                type: object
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
              cause:
                description: "Why the plan was created: `PullRequest` for a preview, or a value of the Workspace's `status.plan.cause`."
                type: string
              digest:
                description: Digest of the plan. Absent if planning failed.
                type: string
              plan:
                description: Name of the Plan object with the diff, which may have been pruned.
                type: string
              planKind:
                description: "Kind of plan: `Apply`, `Destroy`, `Refresh` or `Operation`."
                enum:
                - Apply
                - Destroy
                - Refresh
                - Operation
                type: string
              requestedAt:
                description: Time at which the run was queued, with microseconds.
                format: date-time
                type: string
              revision:
                description: >-
                  Git commit, OCI manifest digest or Flux artifact revision of the source. Absent
                  for other sources.
                type: string
              summary:
                description: Numbers of resources to create (+), update (~) and destroy (-).
                type: string
              type:
                description: "`Plan` or `Apply`."
                enum:
                - Plan
                - Apply
                type: string
              workspace:
                description: Name of the Workspace.
                type: string
            required:
            - planKind
            - requestedAt
            - type
            - workspace
            type: object
            x-kubernetes-validations:
            - message: the spec of a Run cannot be changed
              rule: self == oldSelf
          status:
            description: Progress and result of the run. It contains no sensitive values.
            properties:
              checks:
                description: >-
                  Results of the plan's checks. An apply has those with which it passed the gate,
                  and a plan has the latest ones. Absent if no rule needs a check.
                items:
                  description: The result of one rule's check.
                  properties:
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
                        The Plan object with the check's redacted output, which may have been pruned.
                        Absent if there is none.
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
                      description: "`Passed`, `Matched`, `Inconclusive` or `Pending`. It remains `Pending` if the plan is replaced before the check ends."
                      enum:
                      - Pending
                      - Passed
                      - Matched
                      - Inconclusive
                      type: string
                    rule:
                      description: The rule, as `POLICY/RULE`.
                      type: string
                  required:
                  - message
                  - phase
                  - rule
                  type: object
                type: array
              diagnostics:
                description: First 20 errors and warnings.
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
              finishedAt:
                description: >-
                  Time at which the run ended. Absent while it is running, and if its replica was
                  lost.
                format: date-time
                type: string
              log:
                description: Last 64 KiB of the log, one line per entry.
                items:
                  type: string
                type: array
              message:
                description: Summary of the result.
                type: string
              omittedLines:
                default: 0
                description: Number of earlier lines that `log` omits.
                format: int64
                type: integer
              omittedSteps:
                description: Number of operations that `steps` omits. Absent if zero.
                format: int64
                type: integer
              outcome:
                description: "`Running`, `Succeeded`, `Failed` or `Interrupted` (stopped, or lost with its operator replica)."
                enum:
                - Running
                - Succeeded
                - Failed
                - Interrupted
                type: string
              reason:
                description: Condition reason of a failure or interruption, such as `ApplyFailed`.
                type: string
              startedAt:
                description: Time at which the run held the state lock and began its work.
                format: date-time
                type: string
              steps:
                description: >-
                  Up to 200 operations, in the order in which they started. The shortest
                  successful ones are omitted first.
                items:
                  description: An operation on a resource instance, or the invocation of an action.
                  properties:
                    action:
                      description: "`create`, `update`, `delete`, `refresh`, `read`, `import`, `open`, `renew`, `close` or `invoke`."
                      type: string
                    address:
                      description: Address of the resource instance or action.
                      type: string
                    durationMillis:
                      description: Duration in milliseconds. Absent until the operation ends.
                      format: int64
                      type: integer
                    outcome:
                      description: "`Running`, `Succeeded` or `Failed`. If the run is `Interrupted` during the operation, this remains `Running`."
                      enum:
                      - Running
                      - Succeeded
                      - Failed
                      - Interrupted
                      type: string
                    startMillis:
                      description: Milliseconds between the start of the run and that of the operation.
                      format: int64
                      type: integer
                  required:
                  - action
                  - address
                  - outcome
                  - startMillis
                  type: object
                type: array
            required:
            - outcome
            type: object
        required:
        - spec
        title: Run
        type: object
    served: true
    storage: true
    subresources: {}
