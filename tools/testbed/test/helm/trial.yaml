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
      - { key: app.kubernetes.io/component, operator: In, values: [order, payment, voucher, event-store, operations] }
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
# Source: ordermill/templates/trial.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ordermill-postgresql
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: postgresql
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: postgresql
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: ordermill
            matchExpressions:
              - { key: app.kubernetes.io/component, operator: In, values: [order, payment, voucher, event-store, operations, webhook, gateway] }
      ports:
        - port: server
---
# Source: ordermill/templates/trial.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ordermill-rabbitmq
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: rabbitmq
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: rabbitmq
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: ordermill
            matchExpressions:
              - { key: app.kubernetes.io/component, operator: In, values: [order, payment, voucher, event-store, operations, webhook] }
      ports:
        - port: server

---
# Source: ordermill/templates/trial.yaml
apiVersion: v1
kind: Secret
metadata:
  name: ordermill-trial
stringData:
  event-store: GENERATED-PASSWORD
  operations: GENERATED-PASSWORD
  order: GENERATED-PASSWORD
  payment: GENERATED-PASSWORD
  postgresql: GENERATED-PASSWORD
  voucher: GENERATED-PASSWORD
  webhook: GENERATED-PASSWORD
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
        { "name": "order", "password": "GENERATED-PASSWORD", "tags": "" },
        { "name": "payment", "password": "GENERATED-PASSWORD", "tags": "" },
        { "name": "voucher", "password": "GENERATED-PASSWORD", "tags": "" },
        { "name": "event-store", "password": "GENERATED-PASSWORD", "tags": "" },
        { "name": "operations", "password": "GENERATED-PASSWORD", "tags": "" },
        { "name": "webhook", "password": "GENERATED-PASSWORD", "tags": "" }
      ],
      "permissions": [
        { "user": "order", "vhost": "/", "configure": "^ordermill\\.", "write": "^(ordermill\\.|amq\\.default$)", "read": "^ordermill\\." },
        { "user": "payment", "vhost": "/", "configure": "^ordermill\\.", "write": "^(ordermill\\.|amq\\.default$)", "read": "^ordermill\\." },
        { "user": "voucher", "vhost": "/", "configure": "^ordermill\\.", "write": "^(ordermill\\.|amq\\.default$)", "read": "^ordermill\\." },
        { "user": "event-store", "vhost": "/", "configure": "^ordermill\\.", "write": "^(ordermill\\.|amq\\.default$)", "read": "^ordermill\\." },
        { "user": "operations", "vhost": "/", "configure": "^ordermill\\.", "write": "^(ordermill\\.|amq\\.default$)", "read": "^ordermill\\." },
        { "user": "webhook", "vhost": "/", "configure": "^ordermill\\.", "write": "^(ordermill\\.|amq\\.default$)", "read": "^ordermill\\." }
      ],
      "topic_permissions": [
        { "user": "order", "vhost": "/", "exchange": "ordermill.events", "write": "^order\\.", "read": ".*" },
        { "user": "payment", "vhost": "/", "exchange": "ordermill.events", "write": "^payment\\.", "read": ".*" },
        { "user": "voucher", "vhost": "/", "exchange": "ordermill.events", "write": "^voucher\\.", "read": ".*" },
        { "user": "event-store", "vhost": "/", "exchange": "ordermill.events", "write": "^(?!(order|payment|voucher)\\.)", "read": ".*" },
        { "user": "operations", "vhost": "/", "exchange": "ordermill.events", "write": "^operations\\.", "read": ".*" },
        { "user": "webhook", "vhost": "/", "exchange": "ordermill.events", "write": "^webhook\\.", "read": ".*" }
      ]
    }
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
# Source: ordermill/templates/trial.yaml
apiVersion: v1
kind: Service
metadata:
  name: ordermill-postgresql
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: postgresql
spec:
  selector:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: postgresql
  ports:
    - name: server
      port: 5432
      targetPort: server
---
# Source: ordermill/templates/trial.yaml
apiVersion: v1
kind: Service
metadata:
  name: ordermill-rabbitmq
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: rabbitmq
spec:
  selector:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: rabbitmq
  ports:
    - name: server
      port: 5672
      targetPort: server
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
  replicas: 1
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
          image: ordermill/order-service:VERSION
          env:
            - name: AMQP_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-trial
                  key: order
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-trial
                  key: postgresql
            - name: ALLOW_STATIC_AUTH
              value: "true"
            - name: AMQP_URL
              value: "amqp://order:$(AMQP_PASSWORD)@ordermill-rabbitmq:5672"
            - name: AUTH_STATIC_TOKENS
              value: "thisisajwttoken=demo,thisisanadmintoken=admin:admin"
            - name: DATABASE_URL
              value: "postgres://postgres:$(DATABASE_PASSWORD)@ordermill-postgresql:5432/postgres"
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
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 192Mi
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
  replicas: 1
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
          image: ordermill/payment-service:VERSION
          env:
            - name: AMQP_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-trial
                  key: payment
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-trial
                  key: postgresql
            - name: ALLOW_STATIC_AUTH
              value: "true"
            - name: AMQP_URL
              value: "amqp://payment:$(AMQP_PASSWORD)@ordermill-rabbitmq:5672"
            - name: AUTH_STATIC_TOKENS
              value: "thisisajwttoken=demo,thisisanadmintoken=admin:admin"
            - name: DATABASE_URL
              value: "postgres://postgres:$(DATABASE_PASSWORD)@ordermill-postgresql:5432/postgres"
            - name: PUBLIC_URL
              value: "http://localhost:8000"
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
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 192Mi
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
          image: ordermill/operations:VERSION
          env:
            - name: AMQP_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-trial
                  key: operations
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-trial
                  key: postgresql
            - name: ALLOW_STATIC_AUTH
              value: "true"
            - name: AMQP_URL
              value: "amqp://operations:$(AMQP_PASSWORD)@ordermill-rabbitmq:5672"
            - name: AUTH_STATIC_TOKENS
              value: "thisisajwttoken=demo,thisisanadmintoken=admin:admin"
            - name: DATABASE_URL
              value: "postgres://postgres:$(DATABASE_PASSWORD)@ordermill-postgresql:5432/postgres"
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
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 192Mi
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
  replicas: 1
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
          image: ordermill/gateway:VERSION
          env:
            - name: DATABASE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ordermill-trial
                  key: postgresql
            - name: ALLOW_STATIC_AUTH
              value: "true"
            - name: AUTH_STATIC_TOKENS
              value: "thisisajwttoken=demo,thisisanadmintoken=admin:admin"
            - name: DATABASE_URL
              value: "postgres://postgres:$(DATABASE_PASSWORD)@ordermill-postgresql:5432/postgres"
            - name: EVENT_STORE_URL
              value: "http://ordermill-event-store:8000"
            - name: OPERATIONS_URL
              value: "http://ordermill-operations:8000"
            - name: ORDER_URL
              value: "http://ordermill-order:8000"
            - name: PAYMENT_URL
              value: "http://ordermill-payment:8000"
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
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 192Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
---
# Source: ordermill/templates/trial.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ordermill-postgresql
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: postgresql
spec:
  serviceName: ordermill-postgresql
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: postgresql
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ordermill
        app.kubernetes.io/instance: ordermill
        app.kubernetes.io/component: postgresql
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
        - name: postgresql
          image: postgres:18
          # Without a request, a server gets almost no CPU time while other pods start, and the services' calls time out.
          resources:
            requests: { cpu: 250m, memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          env:
            - name: POSTGRES_PASSWORD
              valueFrom:
                secretKeyRef: { name: ordermill-trial, key: postgresql }
          ports:
            - name: server
              containerPort: 5432
          readinessProbe:
            tcpSocket: { port: server }
            periodSeconds: 2
          volumeMounts:
            - name: data
              mountPath: /var/lib/postgresql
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
# Source: ordermill/templates/trial.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ordermill-rabbitmq
  labels:
    app.kubernetes.io/name: ordermill
    app.kubernetes.io/instance: ordermill
    app.kubernetes.io/component: rabbitmq
spec:
  serviceName: ordermill-rabbitmq
  selector:
    matchLabels:
      app.kubernetes.io/name: ordermill
      app.kubernetes.io/instance: ordermill
      app.kubernetes.io/component: rabbitmq
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ordermill
        app.kubernetes.io/instance: ordermill
        app.kubernetes.io/component: rabbitmq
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
        - name: rabbitmq
          image: rabbitmq:4.3
          # Without a request, a server gets almost no CPU time while other pods start, and the services' calls time out.
          resources:
            requests: { cpu: 250m, memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          # fsGroup lets the group read the cookie of the last run, and Erlang refuses such a cookie. One node can take a new one.
          command: [sh, -c, 'rm -f /var/lib/rabbitmq/.erlang.cookie && exec docker-entrypoint.sh rabbitmq-server']
          ports:
            - name: server
              containerPort: 5672
          readinessProbe:
            tcpSocket: { port: server }
            periodSeconds: 2
          volumeMounts:
            - name: data
              mountPath: /var/lib/rabbitmq
            - name: configuration
              mountPath: /etc/rabbitmq/conf.d
      volumes:
        - name: configuration
          secret:
            secretName: ordermill-trial
            items:
              - { key: rabbitmq.conf, path: rabbitmq.conf }
              - { key: definitions.json, path: definitions.json }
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
