{{- if and .Values.backup.enabled (not .Values.restore.enabled) }}
{{- $name := print (include "firn.name" .) "-backup" -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  {{- include "firn.metadata" . | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: {{ int .Values.backup.deadlineSeconds }}
      template:
        metadata:
          labels: {{- include "firn.labels" . | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          automountServiceAccountToken: false
          {{- include "firn.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "firn.container" . | nindent 14 }}
              args:
                - backup
                - create
                - /backups/firn
                - --keep={{ int .Values.backup.keep }}
                {{- if not (contains "--timeout" (join " " .Values.backup.extraArgs)) }}
                - --timeout=1m
                {{- end }}
                {{- range .Values.backup.extraArgs }}
                - {{ quote . }}
                {{- end }}
              env:
                - {name: FIRN_ADDR, value: "{{ include "firn.addresses" . }}"}
                - {name: FIRN_TLS_CA, value: /secrets/ca.crt}
                - {name: FIRN_TOKEN_FILE, value: /secrets/token}
              resources: {{- toYaml .Values.backup.resources | nindent 16 }}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: secrets, mountPath: /secrets, readOnly: true}
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: {{ include "firn.backupClaim" . | quote }}
            - name: secrets
              projected:
                defaultMode: 288 # 0440
                sources:
                  - secret:
                      name: {{ .Values.backup.secret | default $name | quote }}
                      items: [{key: token, path: token}]
                  - secret:
                      name: {{ include "firn.tlsSecret" . | quote }}
                      items: [{key: ca.crt, path: ca.crt}]
{{- end }}
