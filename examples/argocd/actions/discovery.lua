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
