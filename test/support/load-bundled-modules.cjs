/** Preloaded into every process and thread of the e2e tests: loads the substitutes that `bundled-modules.ts` has written. */
const { existsSync, readFileSync } = require('node:fs');
const { createRequire, registerHooks } = require('node:module');
const { join } = require('node:path');
const { pathToFileURL } = require('node:url');

const SUBSTITUTES = join(__dirname, '../dist/modules/substitutes');

const substituteOf = ({ pathname }) => {
  const file = join(SUBSTITUTES, pathname);
  return existsSync(file) ? readFileSync(file) : undefined;
};

registerHooks({
  load: (url, context, nextLoad) => {
    const source = url.startsWith('file:') && substituteOf(new URL(url));
    return source ? { format: 'module', source, shortCircuit: true } : nextLoad(url, context);
  },
});

// The CommonJS libraries are bundled into scripts, which have a code cache.
const loadScript = require.extensions['.js'];
require.extensions['.js'] = (module, file) => {
  const script = file.endsWith('index.js') && `${join(SUBSTITUTES, pathToFileURL(file).pathname)}.script`;
  if (!script || !existsSync(script)) return loadScript(module, file);
  require('./run-cached-script.cjs').runCachedScript(script, file, [module, module.exports, createRequire(file)]);
};
