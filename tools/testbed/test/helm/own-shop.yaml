---
# Source: ordermill/templates/programs.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ordermill-gift-cards
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: gift-cards
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: gift-cards
---
# Source: ordermill/templates/programs.yaml
apiVersion: v1
kind: Service
metadata:
  name: ordermill-gift-cards
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: gift-cards
spec:
  selector:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: gift-cards
  ports:
    - name: http
      port: 8000
      targetPort: http
---
# Source: ordermill/templates/programs.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ordermill-gift-cards
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: gift-cards
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: gift-cards
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ordermill
        app.kubernetes.io/instance: ordermill
        app.kubernetes.io/component: gift-cards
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
              app.kubernetes.io/component: gift-cards
          matchLabelKeys: [pod-template-hash]
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ordermill
              app.kubernetes.io/instance: ordermill
              app.kubernetes.io/component: gift-cards
          matchLabelKeys: [pod-template-hash]
      containers:
        - name: gift-cards
          image: registry.example.org/my-shop:1.0.0
          args: [gift-cards]
          env:
            - name: AMQP_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-gift-cards-user-credentials
                  key: password
            - name: AMQP_USERNAME
              valueFrom:
                secretKeyRef:
                  name: ordermill-gift-cards-user-credentials
                  key: username
            - name: API_KEYS
              valueFrom:
                secretKeyRef:
                  name: ordermill
                  key: api-keys
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-postgresql-gift-cards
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
              value: "postgres://ordermill_gift-cards:$(DATABASE_PASSWORD)@ordermill-postgresql-rw:5432/postgres"
            - name: FULFILMENT
              value: "manual"
            - name: MAX_BALANCE
              value: "500"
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
            - name: ORDER_APPROVALS
              value: "gift-cards"
            - name: ORDER_PLACEMENT
              value: "storefront"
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
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: ordermill-gift-cards
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: gift-cards
  annotations:
    validations.keda.sh/hpa-ownership: 'false'
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: ordermill-gift-cards
  minReplicas: 2
  maxReplicas: 6
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: AverageValue
          averageValue: 500m
