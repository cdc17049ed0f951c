{{- /* Describes each size between 0 and 1Mi, such as `512m`, given the name of a value and its requests or limits. */ -}}
{{- define "ashlar.tinySizes" -}}
{{- $field := first . }}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "Ki" 1024 "M" 1e6 }}
{{- range $name, $quantity := pick (last . | default dict) "memory" "ephemeral-storage" }}
{{- $number := regexFind "^[0-9.]+([eE][-+]?[0-9]+)?" (toString $quantity) }}
{{- $bytes := mulf $number (get $units (trimPrefix $number (toString $quantity))) }}
{{- if and (gt $bytes 0.0) (lt $bytes 1048576.0) -}}
{{ $field }}.{{ $name }} is {{ $quantity }}, which is less than 1Mi. Use the suffix Mi or Gi: m means thousandths of a byte.{{ " " }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
A container's resources as JSON, given the name of a value and its content. The default for ephemeral storage is small and has
no limit, because a quota or a LimitRange could reject more. It is not in values.yaml, where it could exceed a user's limit.
*/ -}}
{{- define "ashlar.resources" -}}
{{- $resources := deepCopy (last . | default dict) }}
{{- $requests := $resources.requests | default dict }}
{{- $limits := $resources.limits | default dict }}
{{- with include "ashlar.tinySizes" (list (print (first .) ".limits") $limits) }}
{{- fail (trim .) }}
{{- end }}
{{- if not (or (hasKey $requests "ephemeral-storage") (hasKey $limits "ephemeral-storage")) }}
{{- $_ := set $resources "requests" (set $requests "ephemeral-storage" "1Gi") }}
{{- end }}
{{- toJson $resources }}
{{- end }}
