// @ts-check
import { notice } from './files.mjs';

/** @type {(services: readonly string[]) => string} */
export const postgresqlAccounts = (services) => `# ${notice}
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
${[...services, 'gateway'].map(roleOf).join('\n')}
      # Reads and changes the databases of all services.
      - name: ordermill_operations
        login: true
        inRoles: [${services.map((name) => `ordermill_${name}`).join(', ')}]
        passwordSecret: { name: ordermill-postgresql-operations }
      # Migrates every database as its owner.
      - name: ordermill_migrate
        login: true
        inRoles: [${services.map((name) => `ordermill_${name}`).join(', ')}, ordermill_gateway]
        passwordSecret: { name: ordermill-postgresql-migrate }
${[...services, 'gateway'].map(databaseOf).join('')}`;

/** @type {(name: string) => string} */
const roleOf = (name) =>
  `      - { name: ordermill_${name}, login: true, passwordSecret: { name: ordermill-postgresql-${name} } }`;

/** @type {(name: string) => string} */
const databaseOf = (name) => `---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: ordermill-${name}
spec:
  cluster: { name: ordermill-postgresql }
  name: ordermill_${name}
  owner: ordermill_${name}
`;

/** @type {(services: readonly string[]) => string} */
export const rabbitmqAccounts = (services) => `# ${notice}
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
${objectOf('Exchange', 'events')}
  name: ordermill.events
  vhost: /
  type: topic
  durable: true
${[...services, 'webhook'].map((name) => accountOf(name, typesOf(name, services))).join('')}---
${objectOf('User', 'operations')}
---
# Reads all queues, locks dead letters with queues of its own, and sends copies of dead letters to the queues of services.
${permissionOf('Permission', 'operations', `configure: '^ordermill\\.', write: '^amq\\.default$', read: '^ordermill\\.'`)}
`;

/**
 * The types that a service may publish. The archive publishes those of other producers.
 * @type {(name: string, services: readonly string[]) => string}
 */
const typesOf = (name, services) =>
  name === 'event-store' ? `^(?!(${services.filter((other) => other !== name).join('|')})\\.)` : `^${name}\\.`;

/** @type {(name: string, types: string) => string} */
const accountOf = (name, types) => `---
${objectOf('User', name)}
  tags: [management] # for KEDA, which asks for the length of the queue
---
${permissionOf('Permission', name, `configure: '^ordermill\\.', write: '^(ordermill\\.|amq\\.default$)', read: '^ordermill\\.'`)}
---
${permissionOf('TopicPermission', name, `exchange: ordermill.events, write: '${types}', read: '.*'`)}
`;

/** @type {(kind: string, name: string, permissions: string) => string} */
const permissionOf = (kind, name, permissions) => `${objectOf(kind, name)}
  userReference: { name: ordermill-${name} }
  vhost: /
  permissions: { ${permissions} }`;

/** @type {(kind: string, name: string) => string} */
const objectOf = (kind, name) => `apiVersion: rabbitmq.com/v1beta1
kind: ${kind}
metadata:
  name: ordermill-${name}
spec:
  rabbitmqClusterReference: { name: ordermill-rabbitmq }`;
