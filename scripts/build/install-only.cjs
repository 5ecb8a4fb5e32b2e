// @ts-check
// A plugin for Yarn. It hides all dependencies of the workspaces from an install, but those that the variable INSTALL_ONLY names.
// `yarn workspaces focus --production` alone cannot keep some development dependencies.

/** @typedef {Map<string, { scope: string | null, name: string }>} Dependencies */
/** @typedef {{ workspaces: { manifest: { dependencies: Dependencies, devDependencies: Dependencies } }[] }} Project */

/** @type {(project: Project) => void} */
const hideOthers = ({ workspaces }) => {
  const wanted = new Set(process.env.INSTALL_ONLY?.split(' '));
  for (const { manifest } of workspaces)
    for (const dependencies of [manifest.dependencies, manifest.devDependencies])
      for (const [key, { scope, name }] of dependencies)
        if (!wanted.has(scope ? `@${scope}/${name}` : name)) dependencies.delete(key);
};

// Yarn calls this hook before it resolves the dependencies.
module.exports = { name: 'install-only', factory: () => ({ hooks: { validateProject: hideOthers } }) };
