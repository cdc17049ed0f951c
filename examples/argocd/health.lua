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
