---
# Source: ordermill/templates/network-policies.yaml
# All programs behind the gateway accept requests only from the gateway and Prometheus. Needs a network plugin that enforces policies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ordermill-services
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: ordermill
    matchExpressions:
      - { key: app.kubernetes.io/component, operator: In, values: [order, payment, voucher, event-store, operations, webhook] }
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: ordermill
              app.kubernetes.io/instance: ordermill
              app.kubernetes.io/component: gateway
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
      ports:
        - port: http

---
# Source: ordermill/templates/programs.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ordermill-order
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: order
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: order
---
# Source: ordermill/templates/programs.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ordermill-payment
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: payment
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: payment
---
# Source: ordermill/templates/programs.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ordermill-webhook
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: webhook
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: webhook
---
# Source: ordermill/templates/programs.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ordermill-gateway
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: gateway
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: gateway
---
# Source: ordermill/templates/programs.yaml
apiVersion: v1
kind: Service
metadata:
  name: ordermill-order
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: order
spec:
  selector:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: order
  ports:
    - name: http
      port: 8000
      targetPort: http
---
# Source: ordermill/templates/programs.yaml
apiVersion: v1
kind: Service
metadata:
  name: ordermill-payment
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: payment
spec:
  selector:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: payment
  ports:
    - name: http
      port: 8000
      targetPort: http
---
# Source: ordermill/templates/programs.yaml
apiVersion: v1
kind: Service
metadata:
  name: ordermill-operations
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: operations
spec:
  selector:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: operations
  ports:
    - name: http
      port: 8000
      targetPort: http
---
# Source: ordermill/templates/programs.yaml
apiVersion: v1
kind: Service
metadata:
  name: ordermill-webhook
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: webhook
spec:
  selector:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: webhook
  ports:
    - name: http
      port: 8000
      targetPort: http
---
# Source: ordermill/templates/programs.yaml
apiVersion: v1
kind: Service
metadata:
  name: ordermill-gateway
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: gateway
spec:
  selector:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: gateway
  ports:
    - name: http
      port: 8000
      targetPort: http
---
# Source: ordermill/templates/programs.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ordermill-order
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: order
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: order
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ordermill
        app.kubernetes.io/instance: ordermill
        app.kubernetes.io/component: order
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      # 5 s for the cluster to stop sending requests, then at most 8 s for the program to finish its work.
      terminationGracePeriodSeconds: 20
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ordermill
              app.kubernetes.io/instance: ordermill
              app.kubernetes.io/component: order
          matchLabelKeys: [pod-template-hash]
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ordermill
              app.kubernetes.io/instance: ordermill
              app.kubernetes.io/component: order
          matchLabelKeys: [pod-template-hash]
      containers:
        - name: order
          image: registry.example.org/ordermill/order-service:VERSION
          env:
            - name: AMQP_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-order-user-credentials
                  key: password
            - name: AMQP_USERNAME
              valueFrom:
                secretKeyRef:
                  name: ordermill-order-user-credentials
                  key: username
            - name: API_KEYS
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: api-keys
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-postgresql-order
                  key: password
            - name: IDEMPOTENCY_SECRET
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: idempotency-secret
            - name: AMQP_URL
              value: "amqp://$(AMQP_USERNAME):$(AMQP_PASSWORD)@ordermill-rabbitmq:5672"
            - name: AUTH_MODE
              value: "oidc"
            - name: CARD_ENTRY
              value: "hosted"
            - name: DATABASE_URL
              value: "postgres://ordermill_order:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres"
            - name: FULFILMENT
              value: "manual"
            - name: NODE_ENV
              value: "production"
            - name: OIDC_ADMIN_ROLE
              value: "you@example.org"
            - name: OIDC_AUDIENCE
              value: "CLIENT_ID.apps.googleusercontent.com"
            - name: OIDC_ISSUER
              value: "https://accounts.google.com"
            - name: OIDC_ROLES_CLAIM
              value: "email"
            - name: ORDER_PLACEMENT
              value: "storefront"
            - name: WEBHOOK_URL
              value: "https://www.example.org/webhooks"
          ports:
            - name: http
              containerPort: 8000
          # A service must be ready once. After that it gets requests without RabbitMQ too, because it still accepts orders.
          # The gateway starts without waiting for services: one missing service must not block the others.
          startupProbe:
            httpGet: { path: /health/ready, port: http }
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
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
---
# Source: ordermill/templates/programs.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ordermill-payment
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: payment
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: payment
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ordermill
        app.kubernetes.io/instance: ordermill
        app.kubernetes.io/component: payment
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      # 5 s for the cluster to stop sending requests, then at most 8 s for the program to finish its work.
      terminationGracePeriodSeconds: 20
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ordermill
              app.kubernetes.io/instance: ordermill
              app.kubernetes.io/component: payment
          matchLabelKeys: [pod-template-hash]
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ordermill
              app.kubernetes.io/instance: ordermill
              app.kubernetes.io/component: payment
          matchLabelKeys: [pod-template-hash]
      containers:
        - name: payment
          image: registry.example.org/ordermill/payment-service:VERSION
          env:
            - name: AMQP_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-payment-user-credentials
                  key: password
            - name: AMQP_USERNAME
              valueFrom:
                secretKeyRef:
                  name: ordermill-payment-user-credentials
                  key: username
            - name: API_KEYS
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: api-keys
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-postgresql-payment
                  key: password
            - name: IDEMPOTENCY_SECRET
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: idempotency-secret
            - name: STRIPE_SECRET_KEY
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: stripe-secret-key
            - name: STRIPE_WEBHOOK_SECRET
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: stripe-webhook-secret
            - name: AMQP_URL
              value: "amqp://$(AMQP_USERNAME):$(AMQP_PASSWORD)@ordermill-rabbitmq:5672"
            - name: AUTH_MODE
              value: "oidc"
            - name: CARD_ENTRY
              value: "hosted"
            - name: DATABASE_URL
              value: "postgres://ordermill_payment:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres"
            - name: FULFILMENT
              value: "manual"
            - name: NODE_ENV
              value: "production"
            - name: OIDC_ADMIN_ROLE
              value: "you@example.org"
            - name: OIDC_AUDIENCE
              value: "CLIENT_ID.apps.googleusercontent.com"
            - name: OIDC_ISSUER
              value: "https://accounts.google.com"
            - name: OIDC_ROLES_CLAIM
              value: "email"
            - name: ORDER_PLACEMENT
              value: "storefront"
            - name: PAYMENT_GATEWAY
              value: "stripe"
            - name: PUBLIC_URL
              value: "https://shop.example.org"
            - name: WEBHOOK_URL
              value: "https://www.example.org/webhooks"
          ports:
            - name: http
              containerPort: 8000
          # A service must be ready once. After that it gets requests without RabbitMQ too, because it still accepts orders.
          # The gateway starts without waiting for services: one missing service must not block the others.
          startupProbe:
            httpGet: { path: /health/ready, port: http }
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
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
---
# Source: ordermill/templates/programs.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ordermill-operations
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: operations
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: operations
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ordermill
        app.kubernetes.io/instance: ordermill
        app.kubernetes.io/component: operations
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      # 5 s for the cluster to stop sending requests, then at most 8 s for the program to finish its work.
      terminationGracePeriodSeconds: 20
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ordermill
              app.kubernetes.io/instance: ordermill
              app.kubernetes.io/component: operations
          matchLabelKeys: [pod-template-hash]
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ordermill
              app.kubernetes.io/instance: ordermill
              app.kubernetes.io/component: operations
          matchLabelKeys: [pod-template-hash]
      containers:
        - name: operations
          image: registry.example.org/ordermill/operations:VERSION
          env:
            - name: AMQP_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-operations-user-credentials
                  key: password
            - name: AMQP_USERNAME
              valueFrom:
                secretKeyRef:
                  name: ordermill-operations-user-credentials
                  key: username
            - name: API_KEYS
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: api-keys
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-postgresql-operations
                  key: password
            - name: IDEMPOTENCY_SECRET
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: idempotency-secret
            - name: AMQP_URL
              value: "amqp://$(AMQP_USERNAME):$(AMQP_PASSWORD)@ordermill-rabbitmq:5672"
            - name: AUTH_MODE
              value: "oidc"
            - name: CARD_ENTRY
              value: "hosted"
            - name: DATABASE_URL
              value: "postgres://ordermill_operations:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres"
            - name: FULFILMENT
              value: "manual"
            - name: NODE_ENV
              value: "production"
            - name: OIDC_ADMIN_ROLE
              value: "you@example.org"
            - name: OIDC_AUDIENCE
              value: "CLIENT_ID.apps.googleusercontent.com"
            - name: OIDC_ISSUER
              value: "https://accounts.google.com"
            - name: OIDC_ROLES_CLAIM
              value: "email"
            - name: ORDER_PLACEMENT
              value: "storefront"
            - name: WEBHOOK_URL
              value: "https://www.example.org/webhooks"
          ports:
            - name: http
              containerPort: 8000
          # A service must be ready once. After that it gets requests without RabbitMQ too, because it still accepts orders.
          # The gateway starts without waiting for services: one missing service must not block the others.
          startupProbe:
            httpGet: { path: /health/ready, port: http }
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
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
---
# Source: ordermill/templates/programs.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ordermill-webhook
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: webhook
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: webhook
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ordermill
        app.kubernetes.io/instance: ordermill
        app.kubernetes.io/component: webhook
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      # 5 s for the cluster to stop sending requests, then at most 8 s for the program to finish its work.
      terminationGracePeriodSeconds: 20
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ordermill
              app.kubernetes.io/instance: ordermill
              app.kubernetes.io/component: webhook
          matchLabelKeys: [pod-template-hash]
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ordermill
              app.kubernetes.io/instance: ordermill
              app.kubernetes.io/component: webhook
          matchLabelKeys: [pod-template-hash]
      containers:
        - name: webhook
          image: registry.example.org/ordermill/webhook:VERSION
          env:
            - name: AMQP_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-webhook-user-credentials
                  key: password
            - name: AMQP_USERNAME
              valueFrom:
                secretKeyRef:
                  name: ordermill-webhook-user-credentials
                  key: username
            - name: API_KEYS
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: api-keys
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-postgresql-webhook
                  key: password
            - name: IDEMPOTENCY_SECRET
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: idempotency-secret
            - name: WEBHOOK_SECRET
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: webhook-secret
            - name: AMQP_URL
              value: "amqp://$(AMQP_USERNAME):$(AMQP_PASSWORD)@ordermill-rabbitmq:5672"
            - name: AUTH_MODE
              value: "oidc"
            - name: CARD_ENTRY
              value: "hosted"
            - name: DATABASE_URL
              value: "postgres://ordermill_webhook:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres"
            - name: FULFILMENT
              value: "manual"
            - name: NODE_ENV
              value: "production"
            - name: OIDC_ADMIN_ROLE
              value: "you@example.org"
            - name: OIDC_AUDIENCE
              value: "CLIENT_ID.apps.googleusercontent.com"
            - name: OIDC_ISSUER
              value: "https://accounts.google.com"
            - name: OIDC_ROLES_CLAIM
              value: "email"
            - name: ORDER_PLACEMENT
              value: "storefront"
            - name: WEBHOOK_URL
              value: "https://www.example.org/webhooks"
          ports:
            - name: http
              containerPort: 8000
          # A service must be ready once. After that it gets requests without RabbitMQ too, because it still accepts orders.
          # The gateway starts without waiting for services: one missing service must not block the others.
          startupProbe:
            httpGet: { path: /health/ready, port: http }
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
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
---
# Source: ordermill/templates/programs.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ordermill-gateway
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: gateway
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: gateway
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ordermill
        app.kubernetes.io/instance: ordermill
        app.kubernetes.io/component: gateway
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      # 5 s for the cluster to stop sending requests, then at most 8 s for the program to finish its work.
      terminationGracePeriodSeconds: 20
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ordermill
              app.kubernetes.io/instance: ordermill
              app.kubernetes.io/component: gateway
          matchLabelKeys: [pod-template-hash]
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ordermill
              app.kubernetes.io/instance: ordermill
              app.kubernetes.io/component: gateway
          matchLabelKeys: [pod-template-hash]
      containers:
        - name: gateway
          image: registry.example.org/ordermill/gateway:VERSION
          env:
            - name: API_KEYS
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: api-keys
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-postgresql-gateway
                  key: password
            - name: IDEMPOTENCY_SECRET
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: idempotency-secret
            - name: OIDC_CLIENT_SECRET
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: oidc-client-secret
            - name: AUTH_MODE
              value: "oidc"
            - name: CARD_ENTRY
              value: "hosted"
            - name: DATABASE_URL
              value: "postgres://ordermill_gateway:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres"
            - name: EVENT_STORE_URL
              value: "http://ordermill-event-store:8000"
            - name: FULFILMENT
              value: "manual"
            - name: NODE_ENV
              value: "production"
            - name: OIDC_ADMIN_ROLE
              value: "you@example.org"
            - name: OIDC_AUDIENCE
              value: "CLIENT_ID.apps.googleusercontent.com"
            - name: OIDC_AUTHORIZATION_PARAMS
              value: "access_type=offline&prompt=consent"
            - name: OIDC_CLIENT_ID
              value: "CLIENT_ID.apps.googleusercontent.com"
            - name: OIDC_ISSUER
              value: "https://accounts.google.com"
            - name: OIDC_PASSED_TOKEN
              value: "id_token"
            - name: OIDC_ROLES_CLAIM
              value: "email"
            - name: OPERATIONS_URL
              value: "http://ordermill-operations:8000"
            - name: ORDER_PLACEMENT
              value: "storefront"
            - name: ORDER_URL
              value: "http://ordermill-order:8000"
            - name: PAYMENT_URL
              value: "http://ordermill-payment:8000"
            - name: PUBLIC_URL
              value: "https://shop.example.org"
            - name: RATE_LIMIT_STORE
              value: "postgres"
            - name: TRUST_PROXY
              value: "1"
            - name: VOUCHER_URL
              value: "http://ordermill-voucher:8000"
          ports:
            - name: http
              containerPort: 8000
          # A service must be ready once. After that it gets requests without RabbitMQ too, because it still accepts orders.
          # The gateway starts without waiting for services: one missing service must not block the others.
          startupProbe:
            httpGet: { path: /health/live, port: http }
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
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
---
# Source: ordermill/templates/programs.yaml
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: ordermill-order
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: order
  annotations:
    validations.keda.sh/hpa-ownership: 'false'
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: ordermill-order
  minReplicas: 2
  maxReplicas: 6
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: AverageValue
          averageValue: 500m
---
# Source: ordermill/templates/programs.yaml
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: ordermill-payment
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: payment
  annotations:
    validations.keda.sh/hpa-ownership: 'false'
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: ordermill-payment
  minReplicas: 2
  maxReplicas: 6
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: AverageValue
          averageValue: 500m
---
# Source: ordermill/templates/programs.yaml
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: ordermill-gateway
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: gateway
  annotations:
    validations.keda.sh/hpa-ownership: 'false'
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: ordermill-gateway
  minReplicas: 2
  maxReplicas: 6
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: AverageValue
          averageValue: 500m

---
# Source: ordermill/templates/ingress.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: ordermill-gateway
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: gateway
  annotations:
    # The portal follows orders over connections that stay open.
    nginx.ingress.kubernetes.io/proxy-buffering: 'off'
    nginx.ingress.kubernetes.io/proxy-read-timeout: '3600'
spec:
  ingressClassName: nginx
  rules:
    - host: shop.example.org
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: ordermill-gateway
                port: { name: http }
---
# Source: ordermill/templates/migrate.yaml
# Migrates every database before an installation or upgrade, as a role of its own. In the trial the programs migrate when they start.
apiVersion: batch/v1
kind: Job
metadata:
  name: ordermill-migrate
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: migrate
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ordermill
        app.kubernetes.io/instance: ordermill
        app.kubernetes.io/component: migrate
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      restartPolicy: Never
      containers:
        - name: order
          image: registry.example.org/ordermill/order-service:VERSION
          args: [--migrate]
          env:
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-postgresql-migrate
                  key: password
            - name: DATABASE_URL
              value: "postgres://ordermill_migrate:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres?options=-c%20role%3Dordermill_order"
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
        - name: payment
          image: registry.example.org/ordermill/payment-service:VERSION
          args: [--migrate]
          env:
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-postgresql-migrate
                  key: password
            - name: DATABASE_URL
              value: "postgres://ordermill_migrate:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres?options=-c%20role%3Dordermill_payment"
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
        - name: voucher
          image: registry.example.org/ordermill/voucher-service:VERSION
          args: [--migrate]
          env:
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-postgresql-migrate
                  key: password
            - name: DATABASE_URL
              value: "postgres://ordermill_migrate:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres?options=-c%20role%3Dordermill_voucher"
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
        - name: event-store
          image: registry.example.org/ordermill/event-store-service:VERSION
          args: [--migrate]
          env:
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-postgresql-migrate
                  key: password
            - name: DATABASE_URL
              value: "postgres://ordermill_migrate:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres?options=-c%20role%3Dordermill_event-store"
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
        - name: webhook
          image: registry.example.org/ordermill/webhook:VERSION
          args: [--migrate]
          env:
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-postgresql-migrate
                  key: password
            - name: DATABASE_URL
              value: "postgres://ordermill_migrate:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres?options=-c%20role%3Dordermill_webhook"
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
        - name: gateway
          image: registry.example.org/ordermill/gateway:VERSION
          args: [--migrate]
          env:
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-postgresql-migrate
                  key: password
            - name: DATABASE_URL
              value: "postgres://ordermill_migrate:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres?options=-c%20role%3Dordermill_gateway"
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true

