module.exports = {
  spec: 'dist/test/**/*.spec.js',
  'node-option': ['enable-source-maps'],
  // Some tests start a PostgreSQL server.
  timeout: 60_000,
};
