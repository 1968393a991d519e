import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { offsetIn, SYNC_SITES, sourcePath } from './sync-sites.js';

const PACKAGES = fileURLToPath(new URL('../../packages', import.meta.url));

/** System calls and options that sync, in any package. */
const SYSTEM_SYNC = /\bf(data)?sync(Sync|Async)?\)?\((?!\w+: )|constants\.O_D?SYNC|\b(sync|flush): true|synchronous = [A-Z\d]/g;
/** Calls of the wrappers around them, in the packages that write files. */
const WRAPPED_SYNC = /(?<!^ *)\b(syncDirectory|writeDurably|sync)\((?!\): )|, DURABLE\)/gm;
const WRITES_FILES = /^(storage-|operator\/command\/backup|sqlite\/)/;
/** Expressions that start no sync, but return the promise of the one that `DirectoryStore` started at its checkpoint. */
const AWAITS_LISTED_SYNC = /^sqlite\/\S+ sync: .*=> (this\.#files\?\.)?onDisk\.sync\(\),$/;

const modules = readdirSync(PACKAGES).flatMap((name) =>
  readdirSync(`${PACKAGES}/${name}/src`, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => `${name}/${file.slice(0, -'.ts'.length)}`),
);

test('every sync in the product is listed, so that a test removes it', () => {
  const unlisted = modules.flatMap((module) => {
    const source = readFileSync(sourcePath(module), 'utf8');
    const sites = Object.values(SYNC_SITES).filter((site) => site.module === module);
    const isListed = (at: number): boolean =>
      sites.some((site) => at >= offsetIn(source, site) && at < offsetIn(source, site) + site.code.length);
    return [...source.matchAll(SYSTEM_SYNC), ...(WRITES_FILES.test(module) ? source.matchAll(WRAPPED_SYNC) : [])]
      .filter(({ index }) => !isListed(index))
      .map(({ index }) => `${module}: ${source.slice(source.lastIndexOf('\n', index) + 1, source.indexOf('\n', index)).trim()}`)
      .filter((line) => !/^\S+ (\/?\*|\/\/)/.test(line) && !AWAITS_LISTED_SYNC.test(line));
  });
  expect(unlisted).toEqual([]);
});

test('every listed sync is still in the product', () => {
  const missing = Object.entries(SYNC_SITES).filter(([, site]) => offsetIn(readFileSync(sourcePath(site.module), 'utf8'), site) < 0);
  expect(missing.map(([name]) => name)).toEqual([]);
});
