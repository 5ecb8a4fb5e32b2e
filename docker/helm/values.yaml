# A shop for trying out: it brings its own RabbitMQ and PostgreSQL. For real use see values-production.yaml.

# Runs RabbitMQ and PostgreSQL, one node each. Their data is deleted with the release.
trial: true

# REPOSITORY/order-service:TAG and so on. The default tag is the version of the chart.
image:
  repository: ordermill
  tag: ''

# Your own services, such as [inventory, mail]. Each needs an entry in `images`.
extraServices: []

# Your own images, by service: for each of extraServices, and for each service of Ordermill that you have extended.
# The image gets the name of the service as its first argument, as the Dockerfile of `npm run new` expects.
#   inventory: registry.example.org/my-shop:1.0.0
#   payment: registry.example.org/my-shop:1.0.0
images: {}

# Replicas of each program except operations, which has one. If max is above min, their number follows the load.
replicas:
  min: 1
  max: 1

# Resources of each program, and of its migration.
resources:
  requests: { cpu: 50m, memory: 192Mi }
  limits: { memory: 512Mi }

# Environment variables by group: all; services (all programs except the gateway); one program, also your own; migrate (the migration job).
# WEBHOOK_URL in the group services adds the program webhook.
# DATABASE_LAYOUT, DATABASE_PREFIX and DATABASE_ALLOWED_ROLES belong in the group all. The migration job gets no other variable of that group.
# {{ .program }} is the name of the program. $(NAME) inserts a variable of `secrets`.
env:
  all:
    ALLOW_STATIC_AUTH: 'true'
    AUTH_STATIC_TOKENS: thisisajwttoken=demo,thisisanadmintoken=admin:admin
    DATABASE_URL: 'postgres://postgres:$(DATABASE_PASSWORD)@{{ .Release.Name }}-postgresql:5432/postgres'
  services:
    AMQP_URL: 'amqp://{{ .program }}:$(AMQP_PASSWORD)@{{ .Release.Name }}-rabbitmq:5672'

# Environment variables that come from a Secret: its name and key.
secrets:
  all:
    DATABASE_PASSWORD: { name: '{{ .Release.Name }}-trial', key: postgresql }
  services:
    AMQP_PASSWORD: { name: '{{ .Release.Name }}-trial', key: '{{ .program }}' }

# A Secret whose key ca.crt holds further certificate authorities to trust, for servers with a private certificate.
caSecret: ''

# Creates a ServiceMonitor, so that the Prometheus Operator reads the metrics of all programs except the gateway.
serviceMonitor: false

# Without a host there is no Ingress. A host is refused together with the development tokens above.
ingress:
  host: ''
  # An IngressClass such as nginx, or gce for the load balancer of Google Kubernetes Engine.
  className: nginx
  annotations: {}
  # A Secret with the certificate. Without it the controller's default is used.
  tlsSecret: ''

# With the URL of RabbitMQ's management API, KEDA scales services by the length of their queue too.
keda:
  managementUrl: ''
