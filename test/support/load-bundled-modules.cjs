/**
 * Preloaded into every process and thread of the e2e tests: loads the substitutes that `bundled-modules.ts` has written.
 *
 * Node 20 runs module hooks in a thread, which would cost most of the saving. Its loader reads modules with `fs.promises.readFile`, so this
 * wraps that function. A Node that reads them differently loads the original modules.
 */
const { existsSync, promises, readFileSync } = require('node:fs');
const { join } = require('node:path');

const SUBSTITUTES = join(__dirname, '../dist/modules/substitutes');

const { readFile } = promises;
promises.readFile = async (path, options) => {
  const substitute = path instanceof URL && options === undefined && join(SUBSTITUTES, path.pathname);
  return substitute && existsSync(substitute) ? readFileSync(substitute) : readFile(path, options);
};

// RxJS is CommonJS, and ships a bundle of itself.
const loadScript = require.extensions['.js'];
require.extensions['.js'] = (module, file) => {
  const [, dist, operators] = /^(.*\/rxjs@7[^/]*\/node_modules\/rxjs\/dist)\/cjs\/(operators\/)?index\.js$/.exec(file) ?? [];
  if (dist === undefined) return loadScript(module, file);
  const rxjs = require(`${dist}/bundles/rxjs.umd.js`);
  module.exports = operators ? rxjs.operators : rxjs;
};
