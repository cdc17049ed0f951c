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
