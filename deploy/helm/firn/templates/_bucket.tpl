{{/*
What the nodes and the restore need to reach the bucket. Values that are reused from an earlier
chart have no "bucket", hence the parentheses.
*/}}

{{- define "firn.serviceAccount" }}
{{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
{{- end }}
{{- end }}

{{- define "firn.bucketArgs" }}
{{- with (.Values.bucket).endpoint }}
            - {{ print "--bucket-endpoint=" . | quote }}
{{- end }}
{{- if (.Values.bucket).keySecret }}
            - --bucket-key=/secrets/bucket.key
{{- end }}
{{- end }}

{{- define "firn.bucketKey" }}
{{- with (.Values.bucket).keySecret }}
              - secret:
                  name: {{ quote . }}
                  items: [{key: key, path: bucket.key}]
{{- end }}
{{- end }}
