# Adds the Workspace health check and actions to Argo CD. See docs/gitops.md.
# Generated from the Lua files in this directory by `cargo xtask gen`.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
  resource.customizations.health.ashlar.dev_Workspace: |
    -- Health of a Workspace. Argo CD does not load the string and math libraries for this script.

    -- Number of consecutive failed runs after which a Workspace that is still retrying is Degraded.
    local FAILURE_THRESHOLD = 3

    -- Reasons of the Ready condition with which the operator deliberately holds back changes.
    local PAUSED = {
      AwaitingApproval = true,
      AwaitingWindow = true,
      Frozen = true,
      PlanOnly = true,
      Suspended = true,
    }

    local status = obj.status or {}
    local conditions = {}
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end
    local ready = conditions.Ready

    local function is(kind, value)
      return conditions[kind] ~= nil and conditions[kind].status == value
    end

    local function health(code, condition)
      return { status = code, message = condition.reason .. ": " .. condition.message }
    end

    if ready == nil or status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "Waiting for the operator to observe the current spec." }
    end
    if obj.metadata.deletionTimestamp ~= nil then
      return health("Progressing", ready)
    end
    if is("Stalled", "True") or ready.reason == "UncertainChanges" then
      return health("Degraded", ready)
    end
    if PAUSED[ready.reason] then
      local result = health("Suspended", ready)
      if is("Applied", "False") then
        result.message = result.message .. "\nThe last apply did not complete: " .. conditions.Applied.message
      end
      return result
    end
    if ready.status == "True" then
      return health("Healthy", is("Drifted", "True") and conditions.Drifted or ready)
    end

    -- The Workspace cannot be ready until its own Application prunes another one, and that prune can wait for its health.
    -- An older operator leaves the condition in place, so the reason must also match.
    local awaits_prune = is("AwaitingPrune", "True")
      and conditions.AwaitingPrune.observedGeneration == obj.metadata.generation
    if awaits_prune and (ready.reason == "AwaitingHandover" or ready.reason == "DependencyNotReady") then
      return health("Healthy", ready)
    end

    -- Earlier failures do not count while a run is in progress, or while the Workspace waits for an input or a dependency.
    local is_backing_off = status.lastFailure ~= nil and status.lastFailure.reason == ready.reason
    if is_backing_off and (status.failures or 0) >= FAILURE_THRESHOLD then
      return health("Degraded", ready)
    end
    return health("Progressing", ready)
  resource.customizations.actions.ashlar.dev_Workspace: |
    discovery.lua: |
      local is_suspended = obj.spec.suspend == true
      local is_awaiting_approval = false
      for _, condition in ipairs(obj.status and obj.status.conditions or {}) do
        if condition.type == "AwaitingApproval" and condition.status == "True" then
          is_awaiting_approval = condition.observedGeneration == obj.metadata.generation
        elseif condition.type == "Suspended" and condition.status == "True" then
          is_suspended = true
        end
      end

      return {
        approve = { disabled = not is_awaiting_approval, params = { { name = "digest" } } },
        reconcile = { disabled = is_suspended },
        suspend = { disabled = is_suspended, params = { { name = "reason" } } },
        resume = { disabled = not is_suspended },
      }
    definitions:
      - name: approve
        action.lua: |
          -- Argo CD's conversion to Lua and back changes some lists and maps, which only the operator can detect.
          local has_collection = false
          for _, settings in ipairs({ obj.spec, obj.spec.pullRequests }) do
            for _, variable in ipairs(settings.variables or {}) do
              has_collection = has_collection or type(variable.value) == "table"
            end
          end
          if has_collection then
            if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
              error("The operator has not checked whether this action would change a variable. Try again, or use kubectl ashlar.", 0)
            end
            for _, condition in ipairs(obj.status.conditions or {}) do
              if condition.type == "ActionsUnsafe" and condition.status == "True" then
                error(condition.message, 0)
              end
            end
          end

          -- Argo CD reads the Workspace again before it runs an action. Copying the digest from the status could therefore
          -- approve a newer plan than the user reviewed.
          local digest = actionParams and actionParams.digest
          if digest == nil or digest == "" then
            error("Set the parameter digest to the status.plan.digest of the plan that you reviewed.", 0)
          end
          local plan = obj.status and obj.status.plan
          if plan == nil or plan.digest ~= digest then
            error(digest .. " is not the digest of the current plan. Review the plan in status.plan, and approve its digest.", 0)
          end

          obj.spec.approval = obj.spec.approval or {}
          obj.spec.approval.approvedPlan = digest
          return obj
      - name: reconcile
        action.lua: |
          -- Argo CD's conversion to Lua and back changes some lists and maps, which only the operator can detect.
          local has_collection = false
          for _, settings in ipairs({ obj.spec, obj.spec.pullRequests }) do
            for _, variable in ipairs(settings.variables or {}) do
              has_collection = has_collection or type(variable.value) == "table"
            end
          end
          if has_collection then
            if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
              error("The operator has not checked whether this action would change a variable. Try again, or use kubectl ashlar.", 0)
            end
            for _, condition in ipairs(obj.status.conditions or {}) do
              if condition.type == "ActionsUnsafe" and condition.status == "True" then
                error(condition.message, 0)
              end
            end
          end

          local os = require("os")

          obj.metadata.annotations = obj.metadata.annotations or {}
          obj.metadata.annotations["ashlar.dev/requestedAt"] = os.date("!%Y-%m-%dT%H:%M:%SZ")
          return obj
      - name: suspend
        action.lua: |
          -- Argo CD's conversion to Lua and back changes some lists and maps, which only the operator can detect.
          local has_collection = false
          for _, settings in ipairs({ obj.spec, obj.spec.pullRequests }) do
            for _, variable in ipairs(settings.variables or {}) do
              has_collection = has_collection or type(variable.value) == "table"
            end
          end
          if has_collection then
            if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
              error("The operator has not checked whether this action would change a variable. Try again, or use kubectl ashlar.", 0)
            end
            for _, condition in ipairs(obj.status.conditions or {}) do
              if condition.type == "ActionsUnsafe" and condition.status == "True" then
                error(condition.message, 0)
              end
            end
          end

          local os = require("os")

          -- A script does not receive the username, which is in Argo CD's event for the action.
          local record = "by an Argo CD action at " .. os.date("!%Y-%m-%dT%H:%M:%SZ")
          local reason = actionParams and actionParams.reason
          if reason ~= nil and reason ~= "" then
            record = record .. ": " .. reason
          end

          obj.metadata.annotations = obj.metadata.annotations or {}
          obj.metadata.annotations["ashlar.dev/suspension"] = record
          obj.spec.suspend = true
          return obj
      - name: resume
        action.lua: |
          -- Argo CD's conversion to Lua and back changes some lists and maps, which only the operator can detect.
          local has_collection = false
          for _, settings in ipairs({ obj.spec, obj.spec.pullRequests }) do
            for _, variable in ipairs(settings.variables or {}) do
              has_collection = has_collection or type(variable.value) == "table"
            end
          end
          if has_collection then
            if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
              error("The operator has not checked whether this action would change a variable. Try again, or use kubectl ashlar.", 0)
            end
            for _, condition in ipairs(obj.status.conditions or {}) do
              if condition.type == "ActionsUnsafe" and condition.status == "True" then
                error(condition.message, 0)
              end
            end
          end

          if obj.metadata.annotations ~= nil then
            obj.metadata.annotations["ashlar.dev/suspension"] = nil
          end
          obj.spec.suspend = nil
          return obj
