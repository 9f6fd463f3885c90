{{/*
Fails if an upgrade would restart nodes while one is down. With podManagementPolicy Parallel,
Kubernetes restarts the last pod whatever the state of the others, and no disruption budget stops it.
If no node is ready, there is no majority to lose. Takes the root context and the pods' checksum.
*/}}
{{- define "firn.refuseUnsafeRestart" -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .root.Release.Namespace (include "firn.name" .root) -}}
{{- if and $installed (ne (toString .root.Values.updateStrategy) "OnDelete") -}}
{{- $changes := ne .checksum (dig "metadata" "annotations" "checksum/pods" "" $installed) -}}
{{- $ready := dig "status" "readyReplicas" 0 $installed | int -}}
{{- $wanted := int $installed.spec.replicas -}}
{{- if and $changes (gt $ready 0) (lt $ready $wanted) -}}
{{- fail (printf "only %d of %d nodes are ready, and this upgrade would restart another; wait for them, or set updateStrategy=OnDelete and restart the pods yourself (firn docs guides/kubernetes)" $ready $wanted) -}}
{{- end -}}
{{- end -}}
{{- end -}}
