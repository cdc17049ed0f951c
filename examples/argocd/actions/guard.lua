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
