{{- if .Values.trial }}
{{- $secret := printf "%s-trial" .Release.Name }}
{{- $services := include "ordermill.services" . | splitList " " }}
{{- /* RabbitMQ reads its accounts when it starts, so the one for webhooks exists before an upgrade sets WEBHOOK_URL. */}}
{{- $clients := append (include "ordermill.upstreams" . | splitList " ") "webhook" }}
{{- /* Upgrades reuse the generated passwords. */}}
{{- $existing := (lookup "v1" "Secret" .Release.Namespace $secret).data | default dict }}
{{- $passwords := dict }}
{{- range append $clients "postgresql" }}
{{- $_ := set $passwords . (get $existing . | b64dec | default (randAlphaNum 32)) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
stringData:
  {{- range $account, $password := $passwords }}
  {{ $account }}: {{ $password }}
  {{- end }}
  rabbitmq.conf: |
    log.console = true
    load_definitions = /etc/rabbitmq/conf.d/definitions.json
  # Each service can publish only its own events to the exchange. See examples/rabbitmq.yaml.
  # RabbitMQ does not boot if a topic permission names a missing exchange, so the exchange is declared here as the services declare it.
  definitions.json: |
    {
      "vhosts": [{ "name": "/" }],
      "exchanges": [{ "name": "ordermill.events", "vhost": "/", "type": "topic", "durable": true, "auto_delete": false, "internal": false, "arguments": {} }],
      "users": [
        {{- range $index, $client := $clients }}
        {{- if $index }},{{ end }}
        { "name": "{{ $client }}", "password": "{{ get $passwords $client }}", "tags": "" }
        {{- end }}
      ],
      "permissions": [
        {{- range $index, $client := $clients }}
        {{- if $index }},{{ end }}
        { "user": "{{ $client }}", "vhost": "/", "configure": "^ordermill\\.", "write": "^(ordermill\\.|amq\\.default$)", "read": "^ordermill\\." }
        {{- end }}
      ],
      "topic_permissions": [
        {{- range $index, $client := $clients }}
        {{- if $index }},{{ end }}
        { "user": "{{ $client }}", "vhost": "/", "exchange": "ordermill.events", "write": "{{ ternary (printf "^(?!(%s)\\\\.)" (join "|" (without $services "event-store"))) (printf "^%s\\\\." $client) (eq $client "event-store") }}", "read": ".*" }
        {{- end }}
      ]
    }
{{- $rabbitmq := dict "image" "rabbitmq:4.3" "port" 5672 "data" "/var/lib/rabbitmq" "clients" $clients }}
{{- $postgresql := dict "image" "postgres:18" "port" 5432 "data" "/var/lib/postgresql" "clients" (append $clients "gateway") }}
{{- range $server, $is := dict "rabbitmq" $rabbitmq "postgresql" $postgresql }}
{{- $name := printf "%s-%s" $.Release.Name $server }}
{{- $labels := include "ordermill.labels" (dict "root" $ "component" $server) }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  serviceName: {{ $name }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      {{- if and (eq $server "rabbitmq") $.Values.extraServices }}
      # RabbitMQ reads its accounts only when it starts, so a change of this list must restart it.
      annotations:
        ordermill/extra-services: {{ join "," $.Values.extraServices | quote }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # 999 is the server's user and group in both images.
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: {{ $server }}
          image: {{ $is.image }}
          # Without a request, a server gets almost no CPU time while other pods start, and the services' calls time out.
          resources:
            requests: { cpu: 250m, memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          {{- if eq $server "rabbitmq" }}
          # fsGroup lets the group read the cookie of the last run, and Erlang refuses such a cookie. One node can take a new one.
          command: [sh, -c, 'rm -f /var/lib/rabbitmq/.erlang.cookie && exec docker-entrypoint.sh rabbitmq-server']
          {{- else }}
          env:
            - name: POSTGRES_PASSWORD
              valueFrom:
                secretKeyRef: { name: {{ $secret }}, key: postgresql }
          {{- end }}
          ports:
            - name: server
              containerPort: {{ $is.port }}
          readinessProbe:
            tcpSocket: { port: server }
            periodSeconds: 2
          volumeMounts:
            - name: data
              mountPath: {{ $is.data }}
            {{- if eq $server "rabbitmq" }}
            - name: configuration
              mountPath: /etc/rabbitmq/conf.d
            {{- end }}
      {{- if eq $server "rabbitmq" }}
      volumes:
        - name: configuration
          secret:
            secretName: {{ $secret }}
            items:
              - { key: rabbitmq.conf, path: rabbitmq.conf }
              - { key: definitions.json, path: definitions.json }
      {{- end }}
  # Without this, the next installation would find the old data and not know its password.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Delete
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports:
    - name: server
      port: {{ $is.port }}
      targetPort: server
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- $labels | nindent 6 }}
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: {{ $.Release.Name }}
            matchExpressions:
              - { key: app.kubernetes.io/component, operator: In, values: [{{ join ", " $is.clients }}] }
      ports:
        - port: server
{{- end }}
{{- end }}
