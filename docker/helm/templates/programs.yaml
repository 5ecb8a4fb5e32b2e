{{- $root := . }}
{{- include "ordermill.checkNames" . }}
{{- range $program := append (include "ordermill.backends" . | splitList " ") "gateway" }}
{{- $isGateway := eq $program "gateway" }}
{{- /* The operations program keeps the state of redrives in memory. */}}
{{- $replicas := ternary (dict "min" 1 "max" 1) $root.Values.replicas (eq $program "operations") }}
{{- if eq $program "webhook" }}
{{- /* Its backlog waits in its database, so neither CPU time nor the queue shows its load. */}}
{{- $replicas = dict "min" $replicas.min "max" $replicas.min }}
{{- end }}
{{- $scales := gt (int $replicas.max) (int $replicas.min) }}
{{- $name := printf "%s-%s" $root.Release.Name $program }}
{{- $labels := include "ordermill.labels" (dict "root" $root "component" $program) }}
{{- $groups := ternary (list "all" "gateway") (list "all" "services" $program) $isGateway }}
{{- $defaults := dict }}
{{- if $isGateway }}
{{- range include "ordermill.upstreams" $root | splitList " " }}
{{- $_ := set $defaults (printf "%s_URL" (. | replace "-" "_" | upper)) (printf "http://%s-%s:8000" $root.Release.Name .) }}
{{- end }}
{{- end }}
{{- if and $root.Values.extraServices (has $program (list "gateway" "operations")) }}
{{- $_ := set $defaults "EXTRA_SERVICES" (join "," $root.Values.extraServices) }}
{{- end }}
{{- $isExtra := has $program ($root.Values.extraServices | default list) }}
{{- if and $root.Values.trial (or $isExtra (eq $program "payment")) }}
{{- /* The address of `kubectl port-forward`. Without it, links to payment pages would name the host inside the cluster. */}}
{{- $_ := set $defaults "PUBLIC_URL" "http://localhost:8000" }}
{{- end }}
{{- with $root.Values.ingress }}
{{- if and .host (or $isExtra (has $program (list "gateway" "payment"))) }}
{{- $_ := set $defaults "PUBLIC_URL" (printf "https://%s" .host) }}
{{- end }}
{{- if and $isGateway .host }}
{{- /* Google's load balancer adds two addresses to X-Forwarded-For: the client's and its own. */}}
{{- $defaults = merge $defaults (dict "TRUST_PROXY" (ternary "2" "1" (eq .className "gce"))) }}
{{- end }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  {{- if not $scales }}
  replicas: {{ $replicas.min }}
  {{- else }}
  {{- with include "ordermill.presentReplicas" (lookup "apps/v1" "Deployment" $root.Release.Namespace $name) }}
  replicas: {{ . }}
  {{- end }}
  {{- end }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
    spec:
      {{- include "ordermill.podSecurity" $root | nindent 6 }}
      {{- if $root.Values.caSecret }}
      {{- include "ordermill.caVolume" $root | nindent 6 }}
      {{- end }}
      # 5 s for the cluster to stop sending requests, then at most 8 s for the program to finish its work.
      terminationGracePeriodSeconds: 20
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- $labels | nindent 14 }}
          matchLabelKeys: [pod-template-hash]
        {{- end }}
      containers:
        - name: {{ $program }}
          {{- include "ordermill.image" (dict "root" $root "program" $program) | nindent 10 }}
          env: {{- include "ordermill.env" (dict "root" $root "program" $program "groups" $groups "defaults" $defaults) | trim | nindent 12 }}
          ports:
            - name: http
              containerPort: 8000
          # A service must be ready once. After that it gets requests without RabbitMQ too, because it still accepts orders.
          # The gateway starts without waiting for services: one missing service must not block the others.
          startupProbe:
            httpGet: { path: {{ ternary "/health/live" "/health/ready" $isGateway }}, port: http }
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 300
          readinessProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            preStop:
              sleep: { seconds: 5 }
          resources: {{- toYaml $root.Values.resources | nindent 12 }}
          {{- include "ordermill.containerSecurity" $root | nindent 10 }}
          {{- if $root.Values.caSecret }}
          {{- include "ordermill.caMount" $root | nindent 10 }}
          {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
  {{- if and $isGateway (eq $root.Values.ingress.className "gce") }}
  annotations:
    cloud.google.com/backend-config: '{"default": "{{ $name }}"}'
  {{- end }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports:
    - name: http
      port: 8000
      targetPort: http
{{- if gt (int $replicas.min) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
{{- end }}
{{- if and $scales $root.Values.keda.managementUrl }}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  scaleTargetRef:
    name: {{ $name }}
  minReplicaCount: {{ $replicas.min }}
  maxReplicaCount: {{ $replicas.max }}
  triggers:
    - type: cpu
      metricType: AverageValue
      metadata:
        value: 500m
    {{- /* The chart does not know the queues of a team's own service. */}}
    {{- if not (or $isGateway $isExtra) }}
    - type: rabbitmq
      metadata:
        # Over AMQP, messages that a service has fetched but not handled yet would not count.
        protocol: http
        host: {{ $root.Values.keda.managementUrl }}
        usernameFromEnv: AMQP_USERNAME
        passwordFromEnv: AMQP_PASSWORD
        queueName: ordermill.{{ $program }}
        mode: QueueLength
        value: '1000'
    {{- end }}
{{- else if $scales }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
  annotations:
    {{- /* Without this, KEDA rejects the upgrade that sets keda.managementUrl: Helm creates the ScaledObject before it deletes this object. */}}
    validations.keda.sh/hpa-ownership: 'false'
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: {{ $name }}
  minReplicas: {{ $replicas.min }}
  maxReplicas: {{ $replicas.max }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: AverageValue
          averageValue: 500m
{{- end }}
{{- end }}
