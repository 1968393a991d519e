/** Runs the scripts that `code-cache.ts` and `bundled-modules.ts` write. */
const { existsSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const { cachedDataVersionTag, setFlagsFromString } = require('node:v8');
const { Script } = require('node:vm');
const { threadId } = require('node:worker_threads');

/** Compiles every function at once, so that the processes that use the cache compile none. */
const compileAndSave = (source, filename, cacheFile) => {
  setFlagsFromString('--no-lazy');
  const script = new Script(source, { filename });
  setFlagsFromString('--lazy');
  // Other processes must not read a partial file.
  const temporary = `${cacheFile}.${process.pid}.${threadId}`;
  writeFileSync(temporary, script.createCachedData());
  renameSync(temporary, cacheFile);
  return script;
};

/** Calls the function in `file`. A cache is valid for one version and one set of flags of V8, and the first process to need it writes it. */
exports.runCachedScript = (file, filename, args) => {
  const source = readFileSync(file, 'utf8');
  const cacheFile = `${file}.${cachedDataVersionTag()}.cache`;
  const script = existsSync(cacheFile)
    ? new Script(source, { filename, cachedData: readFileSync(cacheFile) })
    : compileAndSave(source, filename, cacheFile);
  return script.runInThisContext()(...args);
};
