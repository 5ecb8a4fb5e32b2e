import { catalog } from '@ordermill/contracts';
import type { Catalog } from '@ordermill/eventing/event-sourcing';
import type { ServiceDescription } from '@ordermill/service-kit/internal';
import { describeOrigin, listEvents } from './asyncapi.js';
import { isSchema, type JsonSchema, sampleOf } from './schemas.js';

/** Swagger UI writes style attributes, and embeds its icons in the page. */
export const contentSecurityPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self' data:",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

/** The page of the HTTP API, which Swagger UI renders. */
export const apiPage = (): string =>
  layout(
    'Ordermill API',
    `<p id="needs-token" role="status" hidden>
      You are not signed in, so requests return 401. <a href="/sign-in?returnTo=/docs">Sign in</a>, or choose <strong>Authorize</strong>
      and enter a token.
    </p>
    <main id="reference"></main>
    <script src="/docs/swagger-ui-bundle.js"></script>
    <script type="module" src="/docs/page.js"></script>`,
  );

/** The page of events: every type with its fields and an example. It needs no script. */
export const eventsPage = (added: readonly ServiceDescription[]): string => {
  const events = listEvents(added);
  const types = events.map(({ type }) => escapeHtml(type));
  const sections = events.map((event) => {
    const type = escapeHtml(event.type);
    const consumers = (catalog as Catalog)[event.type]?.consumers;
    return `<section aria-labelledby="${type}">
      <h2 id="${type}">${type}</h2>
      <p>${escapeHtml(event.description)}</p>
      <p>${escapeHtml(describeOrigin(event))}${consumers ? ` Handled by ${consumers.join(', ') || 'no built-in service'}.` : ''}</p>
      <div class="wide">
        <table>
          <thead><tr><th scope="col">Field</th><th scope="col">Type</th><th scope="col">Present</th></tr></thead>
          <tbody>${fieldRows(event.payload)}</tbody>
        </table>
      </div>
      <details><summary>Example</summary><pre>${escapeHtml(JSON.stringify(sampleOf(event.payload, {}), null, 2))}</pre></details>
    </section>`;
  });
  return layout(
    'Ordermill events',
    `<main class="events">
      <h1>Events</h1>
      <p>CloudEvents 1.0 in structured JSON, on the topic exchange <code>ordermill.events</code>; the routing key is the type.
        To receive events, bind a queue of your own. <a href="/asyncapi.json">AsyncAPI</a> has all details for tools.</p>
      <ul>${types.map((type) => `<li><a href="#${type}">${type}</a></li>`).join('')}</ul>
      ${sections.join('\n')}
    </main>`,
  );
};

const escapeHtml = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');

/** One row for each field of an object and of the objects in it, such as `decision.policy` and `items[].name`. */
const fieldRows = ({ properties = {}, required = [] }: JsonSchema, prefix = ''): string =>
  Object.entries(properties)
    .map(([name, property]) => {
      if (!isSchema(property)) return '';
      const path = prefix + name;
      const presence = required.includes(name) ? 'always' : 'optional';
      const row = `<tr><th scope="row"><code>${escapeHtml(path)}</code></th><td>${escapeHtml(typeOf(property))}</td><td>${presence}</td></tr>`;
      return row + (isSchema(property.items) ? fieldRows(property.items, `${path}[].`) : fieldRows(property, `${path}.`));
    })
    .join('');

const typeOf = ({ const: constant, enum: values, anyOf, type, format, items }: JsonSchema): string => {
  if (constant !== undefined) return JSON.stringify(constant);
  if (values) return values.map((value) => JSON.stringify(value)).join(' | ');
  if (anyOf) return anyOf.map(typeOf).join(' | ');
  if (type === 'array' && isSchema(items)) return `${typeOf(items)}[]`;
  return `${[type ?? 'any'].flat().join(' | ')}${format === undefined ? '' : ` (${format})`}`;
};

const layout = (title: string, content: string): string => `<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8" />
    <meta name="viewport" content="width=device-width, initial-scale=1" />
    <title>${title}</title>
    <link rel="icon" type="image/png" href="/docs/favicon-32x32.png" />
    <link rel="stylesheet" href="/docs/swagger-ui.css" />
    <link rel="stylesheet" href="/docs/page.css" />
  </head>
  <body>
    <header>
      <a href="/">Ordermill</a>
      <nav>
        <a href="/docs">API</a> <a href="/docs/events">Events</a> <a href="/openapi.json">OpenAPI</a> <a href="/asyncapi.json">AsyncAPI</a>
      </nav>
    </header>
    ${content}
  </body>
</html>
`;

export const style = `body { margin: 0; }
header { display: flex; justify-content: space-between; padding: 0.75rem 1.25rem; background: #1f2937; font: 1rem sans-serif; }
header a { color: #fff; text-decoration: none; }
header nav a { margin-left: 1rem; }
header a:hover, header a:focus-visible { text-decoration: underline; }
#needs-token { position: sticky; top: 0; z-index: 1; margin: 0; padding: 0.75rem 1.25rem; background: #fef3c7; color: #1f2937; font: 1rem sans-serif; }
.events { max-width: 60rem; margin: 0 auto; padding: 1rem 1.25rem 4rem; font: 1rem/1.5 sans-serif; color: #1f2937; }
.events ul { columns: 14rem; padding-left: 1.25rem; }
.events section { border-top: 1px solid #d1d5db; margin-top: 2rem; }
.events .wide { overflow-x: auto; }
.events table { border-collapse: collapse; width: 100%; }
.events th, .events td { text-align: left; font-weight: normal; padding: 0.25rem 0.75rem 0.25rem 0; border-bottom: 1px solid #e5e7eb; }
.events thead th { font-weight: 600; }
.events summary { cursor: pointer; margin: 0.75rem 0; }
.events pre { overflow-x: auto; padding: 1rem; background: #f3f4f6; }
@media (max-width: 40rem) { header { flex-direction: column; gap: 0.5rem; } header nav a:first-child { margin-left: 0; } }
`;

export const script = `const needsToken = document.querySelector('#needs-token');
const load = async (path) => (await fetch(path)).json();
const [spec, { user }] = await Promise.all([load('/openapi.json'), load('/auth/session')]);
needsToken.hidden = user !== null;

// Swagger UI sends the example or the default of a parameter unless it is changed. Optional parameters start empty.
for (const { parameters = [] } of Object.values(spec.paths).flatMap(Object.values))
  for (const parameter of parameters.filter(({ schema, required }) => schema && !required)) {
    delete parameter.examples;
    delete parameter.schema.default;
  }

// The document with only one path or component, and the components that it refers to.
const excerptOf = (whole, keys) => {
  const excerpt = { ...whole, paths: {}, components: {} };
  const add = ([section, group, name]) => {
    const [from, to, key] = name ? [whole[section][group], (excerpt[section][group] ??= {}), name] : [whole[section], excerpt[section], group];
    if (from?.[key] === undefined || key in to) return;
    to[key] = from[key];
    for (const [reference] of JSON.stringify(to[key]).matchAll(/(?<="#[/])components[/][^"]+/g)) add(reference.split('/'));
  };
  add(keys[0] === 'paths' ? keys.slice(0, 2) : keys);
  return excerpt;
};

// Swagger UI converts the whole document whenever it resolves a part of it, which takes seconds.
const resolveInExcerpts = ({ fn: { resolveSubtree } }) => ({
  fn: { resolveSubtree: (whole, keys, options) => resolveSubtree(excerptOf(whole, keys), keys, options) },
});

SwaggerUIBundle({
  spec,
  plugins: [resolveInExcerpts],
  dom_id: '#reference',
  deepLinking: true,
  displayRequestDuration: true,
  docExpansion: 'list',
  defaultModelsExpandDepth: 0,
  filter: true,
  persistAuthorization: false,
  syntaxHighlight: { activated: true },
  tryItOutEnabled: true,
  validatorUrl: null,
  responseInterceptor: (response) => {
    needsToken.hidden = response.status !== 401;
    return response;
  },
});
`;
