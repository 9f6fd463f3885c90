{{/*
The nodes' firn.yaml. The chart gives some settings as flags or variables, which would silently win
over the file.
*/}}

{{- define "firn.config" }}
{{- $instead := dict "cache" "cache" "http-host" "httpHosts" "bootstrap" "bootstrap" "join" "bootstrap" "kurrentdb" "kurrentdb.enabled"
      "bucket" "bucket.url" "bucket-endpoint" "bucket.endpoint" "bucket-every" "bucket.every" "bucket-keep" "bucket.keep"
      "bucket-key" "bucket.keySecret" "tls" "tls.secret" "admin-token-file" "operatorSecret" "token-file" "operatorSecret"
      "issuers" "issuers" }}
{{- $fixed := list "id" "dir" "listen" "peer" "http" "advertise" "advertise-peer" "advertise-http" "advertise-kurrentdb" "require-users" }}
{{- $config := .Values.config | default dict | deepCopy }}
{{- range list "scavenge" "scrub" }}{{/* Helm reads off as false. */}}
{{- if eq (get $config . | toString) "false" }}{{ $_ := set $config . "off" }}{{ end }}
{{- end }}
{{- range $key, $_ := $config }}
{{- if hasKey $instead $key }}
{{- fail (printf "config.%s would be ignored; set the value %s instead" $key (get $instead $key)) }}
{{- else if has $key $fixed }}
{{- fail (printf "config.%s would be ignored, because the chart sets it; remove it" $key) }}
{{- end }}
{{- end }}
{{- toYaml $config }}
{{- end }}
