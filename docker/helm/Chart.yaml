apiVersion: v2
name: ordermill
description: Orders, payments, fulfilment and vouchers on RabbitMQ and PostgreSQL.
version: 0.12.0
appVersion: 0.12.0
# The `sleep` before a pod stops needs Kubernetes 1.30.
kubeVersion: '>=1.30.0-0'
