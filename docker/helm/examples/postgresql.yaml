# `npm run derive` writes this file from the services in packages/contracts.
# Three PostgreSQL nodes, and a database for each service and the gateway, with a role that owns it. Needs CloudNativePG.
# Passwords are in Secrets of the type kubernetes.io/basic-auth, see docs/guides/shop/run-on-kubernetes.md.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: ordermill-postgresql
spec:
  instances: 3
  storage: { size: 20Gi }
  postgresql:
    # The default of 100 is too low for the six replicas that values-production.yaml allows.
    parameters: { max_connections: '400' }
  managed:
    roles:
      - { name: ordermill_order, login: true, passwordSecret: { name: ordermill-postgresql-order } }
      - { name: ordermill_payment, login: true, passwordSecret: { name: ordermill-postgresql-payment } }
      - { name: ordermill_voucher, login: true, passwordSecret: { name: ordermill-postgresql-voucher } }
      - { name: ordermill_event-store, login: true, passwordSecret: { name: ordermill-postgresql-event-store } }
      - { name: ordermill_webhook, login: true, passwordSecret: { name: ordermill-postgresql-webhook } }
      - { name: ordermill_gateway, login: true, passwordSecret: { name: ordermill-postgresql-gateway } }
      # Reads and changes the databases of all services.
      - name: ordermill_operations
        login: true
        inRoles: [ordermill_order, ordermill_payment, ordermill_voucher, ordermill_event-store, ordermill_webhook]
        passwordSecret: { name: ordermill-postgresql-operations }
      # Migrates every database as its owner.
      - name: ordermill_migrate
        login: true
        inRoles:
          [ordermill_order, ordermill_payment, ordermill_voucher, ordermill_event-store, ordermill_webhook, ordermill_gateway]
        passwordSecret: { name: ordermill-postgresql-migrate }
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: ordermill-order
spec:
  cluster: { name: ordermill-postgresql }
  name: ordermill_order
  owner: ordermill_order
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: ordermill-payment
spec:
  cluster: { name: ordermill-postgresql }
  name: ordermill_payment
  owner: ordermill_payment
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: ordermill-voucher
spec:
  cluster: { name: ordermill-postgresql }
  name: ordermill_voucher
  owner: ordermill_voucher
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: ordermill-event-store
spec:
  cluster: { name: ordermill-postgresql }
  name: ordermill_event-store
  owner: ordermill_event-store
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: ordermill-webhook
spec:
  cluster: { name: ordermill-postgresql }
  name: ordermill_webhook
  owner: ordermill_webhook
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: ordermill-gateway
spec:
  cluster: { name: ordermill-postgresql }
  name: ordermill_gateway
  owner: ordermill_gateway
