# `npm run derive` writes this file from the services in packages/contracts.
# Three RabbitMQ nodes, and an account for each service. Needs the RabbitMQ Cluster Operator and the Messaging Topology Operator, which
# generates each password in the Secret ordermill-SERVICE-user-credentials.
#
# Each service can publish only its own events to the exchange. It can write to any queue, because retries and replays do.
# This prevents mistakes, not attacks by a service that was taken over.
apiVersion: rabbitmq.com/v1beta1
kind: RabbitmqCluster
metadata:
  name: ordermill-rabbitmq
spec:
  replicas: 3
---
# RabbitMQ refuses a topic permission for a missing exchange. The services declare this exchange with the same settings.
apiVersion: rabbitmq.com/v1beta1
kind: Exchange
metadata:
  name: ordermill-events
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  name: ordermill.events
  vhost: /
  type: topic
  durable: true
---
apiVersion: rabbitmq.com/v1beta1
kind: User
metadata:
  name: ordermill-order
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  tags: [management] # for KEDA, which asks for the length of the queue
---
apiVersion: rabbitmq.com/v1beta1
kind: Permission
metadata:
  name: ordermill-order
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  userReference: { name: ordermill-order }
  vhost: /
  permissions: { configure: '^ordermill\.', write: '^(ordermill\.|amq\.default$)', read: '^ordermill\.' }
---
apiVersion: rabbitmq.com/v1beta1
kind: TopicPermission
metadata:
  name: ordermill-order
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  userReference: { name: ordermill-order }
  vhost: /
  permissions: { exchange: ordermill.events, write: '^order\.', read: '.*' }
---
apiVersion: rabbitmq.com/v1beta1
kind: User
metadata:
  name: ordermill-payment
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  tags: [management] # for KEDA, which asks for the length of the queue
---
apiVersion: rabbitmq.com/v1beta1
kind: Permission
metadata:
  name: ordermill-payment
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  userReference: { name: ordermill-payment }
  vhost: /
  permissions: { configure: '^ordermill\.', write: '^(ordermill\.|amq\.default$)', read: '^ordermill\.' }
---
apiVersion: rabbitmq.com/v1beta1
kind: TopicPermission
metadata:
  name: ordermill-payment
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  userReference: { name: ordermill-payment }
  vhost: /
  permissions: { exchange: ordermill.events, write: '^payment\.', read: '.*' }
---
apiVersion: rabbitmq.com/v1beta1
kind: User
metadata:
  name: ordermill-voucher
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  tags: [management] # for KEDA, which asks for the length of the queue
---
apiVersion: rabbitmq.com/v1beta1
kind: Permission
metadata:
  name: ordermill-voucher
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  userReference: { name: ordermill-voucher }
  vhost: /
  permissions: { configure: '^ordermill\.', write: '^(ordermill\.|amq\.default$)', read: '^ordermill\.' }
---
apiVersion: rabbitmq.com/v1beta1
kind: TopicPermission
metadata:
  name: ordermill-voucher
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  userReference: { name: ordermill-voucher }
  vhost: /
  permissions: { exchange: ordermill.events, write: '^voucher\.', read: '.*' }
---
apiVersion: rabbitmq.com/v1beta1
kind: User
metadata:
  name: ordermill-event-store
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  tags: [management] # for KEDA, which asks for the length of the queue
---
apiVersion: rabbitmq.com/v1beta1
kind: Permission
metadata:
  name: ordermill-event-store
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  userReference: { name: ordermill-event-store }
  vhost: /
  permissions: { configure: '^ordermill\.', write: '^(ordermill\.|amq\.default$)', read: '^ordermill\.' }
---
apiVersion: rabbitmq.com/v1beta1
kind: TopicPermission
metadata:
  name: ordermill-event-store
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  userReference: { name: ordermill-event-store }
  vhost: /
  permissions: { exchange: ordermill.events, write: '^(?!(order|payment|voucher)\.)', read: '.*' }
---
apiVersion: rabbitmq.com/v1beta1
kind: User
metadata:
  name: ordermill-webhook
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  tags: [management] # for KEDA, which asks for the length of the queue
---
apiVersion: rabbitmq.com/v1beta1
kind: Permission
metadata:
  name: ordermill-webhook
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  userReference: { name: ordermill-webhook }
  vhost: /
  permissions: { configure: '^ordermill\.', write: '^(ordermill\.|amq\.default$)', read: '^ordermill\.' }
---
apiVersion: rabbitmq.com/v1beta1
kind: TopicPermission
metadata:
  name: ordermill-webhook
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  userReference: { name: ordermill-webhook }
  vhost: /
  permissions: { exchange: ordermill.events, write: '^webhook\.', read: '.*' }
---
apiVersion: rabbitmq.com/v1beta1
kind: User
metadata:
  name: ordermill-operations
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
---
# Reads all queues, locks dead letters with queues of its own, and sends copies of dead letters to the queues of services.
apiVersion: rabbitmq.com/v1beta1
kind: Permission
metadata:
  name: ordermill-operations
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }
  userReference: { name: ordermill-operations }
  vhost: /
  permissions: { configure: '^ordermill\.', write: '^amq\.default$', read: '^ordermill\.' }
