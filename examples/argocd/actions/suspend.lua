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
