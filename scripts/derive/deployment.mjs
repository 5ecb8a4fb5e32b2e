// @ts-check
import { parseDocument } from 'yaml';
import { postgresqlAccounts, rabbitmqAccounts } from './accounts.mjs';
import { notice } from './files.mjs';

/** @type {(services: readonly string[]) => import('./files.mjs').DerivedFiles} */
export const deploymentFiles = (services) => {
  const programs = [...services, 'webhook', 'operations', 'gateway'];
  return {
    'docker/compose.yaml': (text) => withContainers(text, services),
    'docker/prometheus/prometheus.yaml': () => prometheusOf(programs),
    'docker/helm/services.txt': () => `${services.join(' ')}\n`,
    'docker/helm/examples/postgresql.yaml': () => postgresqlAccounts([...services, 'webhook']),
    'docker/helm/examples/rabbitmq.yaml': () => rabbitmqAccounts(services),
  };
};

/**
 * Adds the missing containers. The others have settings of their own, and stay as they are.
 * @type {(text: string, services: readonly string[]) => string}
 */
const withContainers = (text, services) => {
  const compose = parseDocument(text);
  const missing = services.filter((name) => !compose.hasIn(['services', name]));
  for (const name of missing) {
    const container = parseDocument(`<<: *program
image: ordermill/${name}-service
build: { context: .., dockerfile: docker/Dockerfile, args: { SERVICE: ${name}-service } }
environment: *settings`);
    compose.setIn(['services', name], container.contents);
    compose.setIn(
      ['services', 'gateway', 'environment', `${name.replaceAll('-', '_').toUpperCase()}_URL`],
      `http://${name}:8000`,
    );
  }
  return missing.length === 0 ? text : compose.toString({ lineWidth: 0 });
};

/** @type {(programs: readonly string[]) => string} */
const prometheusOf = (programs) => `# For docker/compose.yaml. ${notice}
global:
  scrape_interval: 15s

rule_files: [alerts.yaml]

scrape_configs:
  - job_name: ordermill
    static_configs:
      - targets:
${programs.map((name) => `          - ${name}:8000`).join('\n')}
`;
