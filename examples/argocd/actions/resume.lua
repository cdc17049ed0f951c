if obj.metadata.annotations ~= nil then
  obj.metadata.annotations["ashlar.dev/suspension"] = nil
end
obj.spec.suspend = nil
return obj
