# Production: several replicas, with your own RabbitMQ and PostgreSQL. Change the values marked "Yours".
# docs/guides/shop/run-on-kubernetes.md explains the accounts.

trial: false

# Yours: where the images are.
image:
  repository: registry.example.org/ordermill

replicas:
  min: 2
  max: 6

resources:
  requests: { cpu: 250m, memory: 256Mi }
  limits: { memory: 1Gi }

# Yours: the host, and nginx, gce or another IngressClass.
ingress:
  host: shop.example.org
  className: nginx

env:
  all:
    ALLOW_STATIC_AUTH: null
    AUTH_STATIC_TOKENS: null
    NODE_ENV: production
    # Only your storefront sets prices, only your warehouse sends orders, and customers pay on Stripe's page.
    ORDER_PLACEMENT: storefront
    FULFILMENT: manual
    CARD_ENTRY: hosted
    # Yours: the sign-in, see docs/guides/shop/sign-in.md. This is Google's.
    AUTH_MODE: oidc
    OIDC_ISSUER: https://accounts.google.com
    OIDC_AUDIENCE: CLIENT_ID.apps.googleusercontent.com
    OIDC_ROLES_CLAIM: email
    OIDC_ADMIN_ROLE: you@example.org
    # Yours: the servers. Outside the cluster use TLS: sslmode=verify-full in the query of both DATABASE_URL, amqps:// in AMQP_URL.
    DATABASE_URL: 'postgres://ordermill_{{ .program }}:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres'
  services:
    AMQP_URL: amqp://$(AMQP_USERNAME):$(AMQP_PASSWORD)@ordermill-rabbitmq:5672
    # Yours: where your storefront receives events, see docs/guides/shop/webhooks.md. Delete the line if it needs none.
    WEBHOOK_URL: https://www.example.org/webhooks
  payment:
    PAYMENT_GATEWAY: stripe
  gateway:
    RATE_LIMIT_STORE: postgres
    OIDC_CLIENT_ID: CLIENT_ID.apps.googleusercontent.com
    OIDC_PASSED_TOKEN: id_token
    OIDC_AUTHORIZATION_PARAMS: access_type=offline&prompt=consent
  migrate:
    # With `role`, the migration creates tables as the owner of the database.
    DATABASE_URL: 'postgres://ordermill_migrate:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres?options=-c%20role%3Dordermill_{{ .program }}'

# Secrets that exist already. Passwords go into URLs: use letters, digits, - and _ only.
secrets:
  all:
    DATABASE_PASSWORD: { name: 'ordermill-postgresql-{{ .program }}', key: password }
    API_KEYS: { name: ordermill, key: api-keys }
  services:
    AMQP_USERNAME: { name: 'ordermill-{{ .program }}-user-credentials', key: username }
    AMQP_PASSWORD: { name: 'ordermill-{{ .program }}-user-credentials', key: password }
    IDEMPOTENCY_SECRET: { name: ordermill, key: idempotency-secret }
  payment:
    STRIPE_SECRET_KEY: { name: ordermill, key: stripe-secret-key }
    STRIPE_WEBHOOK_SECRET: { name: ordermill, key: stripe-webhook-secret }
  webhook:
    WEBHOOK_SECRET: { name: ordermill, key: webhook-secret }
  gateway:
    IDEMPOTENCY_SECRET: { name: ordermill, key: idempotency-secret }
    OIDC_CLIENT_SECRET: { name: ordermill, key: oidc-client-secret }
  migrate:
    DATABASE_PASSWORD: { name: ordermill-postgresql-migrate, key: password }
