// CommonJS, because `require` in `try` is the form of an optional dependency that Node, Jest and bundlers all understand.
const loadOpenTelemetry = (): unknown => {
  try {
    const api = require('@opentelemetry/api') as object;
    // An application may have any version. Those without metrics also lack functions that every `publish` calls.
    return 'metrics' in api ? api : undefined;
  } catch {
    // Each bundler has an error of its own for a missing package.
    return undefined;
  }
};

export = loadOpenTelemetry;
