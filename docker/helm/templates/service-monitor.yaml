{{- if .Values.serviceMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
spec:
  # The alerts in docker/prometheus select the programs by this job, `ordermill`.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/instance: {{ .Release.Name }}
    matchExpressions:
      - { key: app.kubernetes.io/component, operator: In, values: [{{ include "ordermill.backends" . | replace " " ", " }}] }
  endpoints:
    - port: http
      # Otherwise the operator replaces our label `service` with the name of the Kubernetes Service.
      honorLabels: true
{{- end }}
