import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path/posix';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { NOTES, PAGES, textOf } from './blocks.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/** Returns the targets of a page's links within the repository, relative to the root. */
const linksOf = (page: string): readonly string[] =>
  [...textOf(page).matchAll(/\]\(([^)\s#]+)[^)]*\)/g)]
    .map(([, target]) => target as string)
    .filter((target) => !/^\w+:/.test(target))
    .map((target) => join(dirname(page), target));

test('every relative link leads to an existing file', () => {
  const dead = [...PAGES, ...NOTES]
    .flatMap((page) => linksOf(page).map((target) => `${page}: ${target}`))
    .filter((link) => !existsSync(join(ROOT, link.split(': ')[1] as string)));
  expect(dead).toEqual([]);
});

/** Returns the anchor that GitHub generates for a heading. */
const slugOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, '')
    .replace(/\s/g, '-');

/** Returns the anchors of a page's headings, and those that it declares as `<a id="name"></a>`. */
const anchorsOf = (page: string): readonly string[] =>
  [...textOf(page).matchAll(/^#+ (.*)$|<a id="([^"]+)"><\/a>/gm)].map(([, heading = '', id]) => id ?? slugOf(heading));

test('every link to a heading names an existing heading', () => {
  const links = [...PAGES, ...NOTES].flatMap((page) =>
    [...textOf(page).matchAll(/\]\(([^):#]*)#([^)]+)\)/g)].map(([, target = '', anchor = '']) => ({
      link: `${page}: ${target}#${anchor}`,
      to: target === '' ? page : join(dirname(page), target),
      anchor,
    })),
  );
  expect(links.length).toBeGreaterThan(0);
  expect(links.filter(({ to, anchor }) => !anchorsOf(to).includes(anchor)).map(({ link }) => link)).toEqual([]);
});

test('links to the sections that the page of durable actors had in 0.6 and 0.7 still find exactly one anchor', () => {
  const released = `durable-actors define-and-call-an-actor turns effects-outside-the-cluster methods-that-never-return when-a-node-fails
    state unions-and-optional-fields references-to-the-state random-values-and-timestamps warnings histories messages callbacks timers tasks
    inject-services deploy-new-code test-actors options-and-limits actors-on-disk a-damaged-file operate size-and-speed how-it-works`.split(
    /\s+/,
  );
  const anchors = anchorsOf('packages/durable-actors/README.md');
  expect(anchors.filter((anchor) => released.includes(anchor)).sort()).toEqual(released.sort());
});

test('every page of docs/ and every package is in the index', () => {
  const linked = ['docs/README.md', ...linksOf('docs/README.md')];
  expect(PAGES.filter((page) => /^docs\/|^packages\/[^/]+\/README/.test(page) && !linked.includes(page))).toEqual([]);
});

test('every package and example in the tables of docs/README.md has a page of its own', () => {
  const folders = linksOf('docs/README.md').filter((target) => /^(packages|examples)\//.test(target));
  expect(folders.length).toBeGreaterThan(10);
  expect(folders.filter((folder) => !PAGES.includes(folder) && !PAGES.includes(join(folder, 'README.md')))).toEqual([]);
});

test('no page links to its own top', () => {
  expect(PAGES.filter((page) => textOf(page).includes(`](${basename(page)})`))).toEqual([]);
});
