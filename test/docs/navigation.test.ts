import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { PAGES, textOf, UNLISTED_PAGES } from './blocks.js';

interface Pages {
  readonly GUIDE: readonly string[];
  navigation(): readonly {
    readonly part: string;
    readonly pages: readonly string[];
    readonly sections: readonly { readonly pages: readonly string[] }[];
  }[];
}

const { GUIDE, navigation } = (await import(new URL('../../scripts/website/pages.js', import.meta.url).href)) as Pages;

const matches = (page: string, pattern: RegExp): readonly (string | undefined)[] =>
  [...textOf(page).matchAll(pattern)].map(([, match]) => match);

test("every current page is in the website's navigation (scripts/website/pages.js) exactly once", () => {
  const listed = navigation().flatMap(({ pages, sections }) => [...pages, ...sections.flatMap((section) => section.pages)]);
  expect(listed.sort()).toEqual(PAGES.filter((page) => !UNLISTED_PAGES.includes(page)).sort());
});

test('the index and the website show the same parts', () => {
  const parts = navigation().map(({ part }) => part);
  expect(matches('docs/README.md', /^## (.+)$/gm)).toEqual(parts);
});

test('the index, the website and the last line of each page agree on the order of the guide', () => {
  const order = GUIDE.map((page) => basename(page));
  expect(matches('docs/README.md', /^\d+\. \[.+?\]\(guide\/(.+?)\)/gm)).toEqual(order);
  expect(GUIDE.slice(0, -1).flatMap((page) => matches(page, /^Next: \[.+?\]\((.+?)\)/gm))).toEqual(order.slice(1));
});

test.each([
  ['the guide', 10_000, GUIDE],
  ['the operating pages', 12_000, navigation().flatMap(({ part, pages }) => (part === 'Operating' ? pages : []))],
])('%s: at most %i words, so corner cases belong in the reference', (_, maxWords, pages) => {
  const words = pages.flatMap((page) => textOf(page).match(/\S+/g) ?? []).length;
  expect(words).toBeGreaterThan(0);
  expect(words).toBeLessThanOrEqual(maxWords);
});
