import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { builtPlayground } from '../browser/site.js';
import { withRegistryAccess } from '../support/registry-access.js';

/** Search queries, each with a page that must be among the first three results. A model that had not read the manual chose the first 20. */
const QUERIES: readonly (readonly [query: string, page: string])[] = [
  ['getting started', 'docs/guide/getting-started.html'],
  ['paxos vs raft', 'docs/design/comparison.html'],
  ['consistency guarantees', 'docs/design/guarantees.html'],
  ['benchmarks', 'docs/design/benchmarks.html'],
  ['production ready', 'docs/operate.html'],
  ['custom state machine', 'docs/guide/replicated-values.html'],
  ['nats transport', 'packages/transport-nats/'],
  ['supported redis commands', 'packages/redis-store/compatibility.html'],
  ['sqlite transactions', 'packages/sqlite/'],
  ['distributed lock', 'packages/coordination/'],
  ['retry idempotency', 'docs/guide/calls.html'],
  ['configuration options', 'docs/reference/options.html'],
  ['kubernetes deployment', 'examples/deploy/'],
  ['add remove node', 'docs/membership.html'],
  ['leader election', 'docs/design/protocols.html'],
  ['snapshot log compaction', 'docs/design/concepts.html'],
  ['backup restore', 'docs/backup.html'],
  ['metrics monitoring', 'docs/monitoring.html'],
  ['tls authentication', 'docs/security.html'],
  ['custom transport', 'docs/extend/transport.html'],
  ['sharding', 'docs/apps/sharding.html'],
  ['logging', 'docs/monitoring.html'],
  ['dependency injection', 'docs/apps/dependency-injection.html'],
  ['error codes', 'docs/reference/errors.html'],
  ['github pages', 'packages/playground/'],
  ['startNode', 'api/startNode.html'],
  ['fileStorage', 'api/fileStorage.html'],
];

interface Index {
  search(query: string): readonly { readonly id: string }[];
}
interface SearchOptions {
  readonly miniSearch: { readonly options: object; readonly searchOptions: object };
}

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
/** Neither address is contacted. The website is built for a path other than `/`, as on GitHub Pages. */
const SITE = 'https://example.org/synod/';
const REPOSITORY = 'https://example.org/sources/synod';

const folder = mkdtempSync(join(tmpdir(), 'synod-website-'));
const read = (path: string): string => readFileSync(join(folder, path), 'utf8');
const filesIn = (path: string): string[] => readdirSync(join(folder, path), { recursive: true, encoding: 'utf8' });

beforeAll(async () => {
  writeFileSync(join(folder, 'CNAME'), 'example.org');
  const args = ['scripts/playground.js', '--manual', '--build', folder, '--url', SITE, '--repository', REPOSITORY];
  args.push('--scripts', await builtPlayground());
  await withRegistryAccess(() => promisify(execFile)(process.execPath, args, { cwd: ROOT }));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('the search', () => {
  let index: Index;

  // Loads the built index as VitePress's search box does.
  beforeAll(async () => {
    const MiniSearch = createRequire(join(ROOT, 'website/package.json'))('minisearch') as {
      loadJSON(json: string, options: object): Index;
    };
    const { miniSearch } = (await import(pathToFileURL(join(ROOT, 'website/search.js')).href)) as SearchOptions;
    const chunk = filesIn('assets/chunks').find((name) => name.startsWith('@localSearchIndex'));
    const { default: json } = await import(`data:text/javascript,${encodeURIComponent(read(`assets/chunks/${chunk}`))}`);
    const fields = { fields: ['title', 'titles', 'text'], storeFields: ['title', 'titles'] };
    index = MiniSearch.loadJSON(json, { ...fields, searchOptions: miniSearch.searchOptions, ...miniSearch.options });
  });

  test.each(QUERIES)('for "%s" has %s among its first three results', (query, page) => {
    const results = index.search(query).slice(0, 3);
    expect(results.map(({ id }) => id.replace(/^\/synod\/|#.*/g, ''))).toContain(page);
  });
});

test('no page has a dead link, anchor or image', () => {
  const pages = new Map(filesIn('.').flatMap((path) => (path.endsWith('.html') ? [[path, read(path)] as const] : [])));
  const isAlive = ({ href, hash }: URL): boolean => {
    const address = decodeURIComponent(href.replace(/#.*/, ''));
    if (address.startsWith(`${REPOSITORY}/blob/HEAD/`)) return existsSync(join(ROOT, address.slice(`${REPOSITORY}/blob/HEAD/`.length)));
    if (!address.startsWith(SITE)) return address === REPOSITORY || !address.startsWith(new URL(SITE).origin);
    const path = address.slice(SITE.length).replace(/(^|\/)$/, '$1index.html');
    if (hash === '') return existsSync(join(folder, path));
    return pages.get(path)?.includes(` id="${decodeURIComponent(hash.slice(1))}"`) === true;
  };
  const links = [...pages].flatMap(([path, html]) =>
    [...html.matchAll(/<(?:a|img|link|script)\s(?:[^>]*\s)?(?:href|src)="([^"]+)"/g)].map(([, target = '']) => ({ path, target })),
  );
  expect(links.length).toBeGreaterThan(1000);
  const dead = links.filter(({ path, target }) => !isAlive(new URL(target, SITE + path)));
  expect([...new Set(dead.map(({ path, target }) => `${path}: ${target}`))]).toEqual([]);
});

test('the API reference has the exports of each entry point, without internal names', () => {
  const core = read('api/modules/synod.html');
  expect(core).toContain(' id="TransferLeadershipOptions"');
  expect(core).not.toContain(' id="HandOverOptions"');
  expect(core).not.toContain(' id="runGroups"');
  expect(core).not.toContain(' id="ByteReader"');
  expect(read('api/modules/core-consensus.html')).toContain(' id="ByteReader"');
  expect(existsSync(join(folder, 'api/modules/operator-browser.html'))).toBe(false);
  for (const section of ['parameters', 'errors', 'example']) expect(read('api/startNode.html')).toContain(` id="${section}"`);
});

test('the index of the API reference begins with the functions of the framework, and each has a page with an example', () => {
  const names = ['startNode', 'runNode', 'connect', 'plugin', 'defineTransport', 'defineStorage', 'swapTransport'];
  const listed = [...read('api/index.html').matchAll(/<li><a href="[^"]*\/(\w+)\.html"><code>/g)].map(([, name]) => name);
  expect(listed.slice(0, names.length)).toEqual(names);
  for (const name of names) expect(read(`api/${name}.html`)).toContain(' id="example"');
});

test.each([
  ['index.html', 'playground/index.html'],
  ['regions.html', 'playground/regions.html'],
  ['broken.html', 'playground/broken.html'],
])('an old link to %s#… leads into the playground', (page, target) => {
  expect(read(page).replaceAll('"', "'").replaceAll(' ', '')).toContain(`location.replace('${target}'+location.hash)`);
  expect(existsSync(join(folder, target))).toBe(true);
});

test('the build keeps the files that were already in its folder', () => {
  expect(read('CNAME')).toBe('example.org');
});
