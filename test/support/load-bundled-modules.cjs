/**
 * Preloaded into every process and thread of the e2e tests: loads the substitutes that `bundled-modules.ts` has written.
 *
 * Node 20 runs module hooks in a thread, which would cost most of the saving. Its loader reads modules with `fs.promises.readFile`, so this
 * wraps that function. Newer versions read them differently, and have hooks that run in the same thread.
 */
const { existsSync, promises, readFileSync } = require('node:fs');
const { registerHooks } = require('node:module');
const { join } = require('node:path');

const SUBSTITUTES = join(__dirname, '../dist/modules/substitutes');

const substituteOf = ({ pathname }) => {
  const file = join(SUBSTITUTES, pathname);
  return existsSync(file) ? readFileSync(file) : undefined;
};

if (registerHooks === undefined) {
  const { readFile } = promises;
  promises.readFile = async (path, options) =>
    (path instanceof URL && options === undefined && substituteOf(path)) || readFile(path, options);
} else
  registerHooks({
    load: (url, context, nextLoad) => {
      const source = url.startsWith('file:') && substituteOf(new URL(url));
      return source ? { format: 'module', source, shortCircuit: true } : nextLoad(url, context);
    },
  });

// RxJS is CommonJS, and ships a bundle of itself.
const loadScript = require.extensions['.js'];
require.extensions['.js'] = (module, file) => {
  const [, dist, operators] = /^(.*\/rxjs@7[^/]*\/node_modules\/rxjs\/dist)\/cjs\/(operators\/)?index\.js$/.exec(file) ?? [];
  if (dist === undefined) return loadScript(module, file);
  const rxjs = require(`${dist}/bundles/rxjs.umd.js`);
  module.exports = operators ? rxjs.operators : rxjs;
};
