{{- if not .Values.trial }}
# Migrates every database before an installation or upgrade, as a role of its own. In the trial the programs migrate when they start.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-migrate
  labels: {{- include "ordermill.labels" (dict "root" . "component" "migrate") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  template:
    metadata:
      labels: {{- include "ordermill.labels" (dict "root" . "component" "migrate") | nindent 8 }}
    spec:
      {{- include "ordermill.podSecurity" . | nindent 6 }}
      {{- if $.Values.caSecret }}
      {{- include "ordermill.caVolume" $ | nindent 6 }}
      {{- end }}
      restartPolicy: Never
      containers:
        {{- range $program := print (include "ordermill.allServices" .) (include "ordermill.webhook" .) " gateway" | splitList " " }}
        - name: {{ $program }}
          {{- include "ordermill.image" (dict "root" $ "program" $program "args" (list "--migrate")) | nindent 10 }}
          env: {{- include "ordermill.env" (dict "root" $ "program" $program "groups" (list "migrate")) | trim | nindent 12 }}
          resources: {{- toYaml $.Values.resources | nindent 12 }}
          {{- include "ordermill.containerSecurity" $ | nindent 10 }}
          {{- if $.Values.caSecret }}
          {{- include "ordermill.caMount" $ | nindent 10 }}
          {{- end }}
        {{- end }}
{{- end }}
