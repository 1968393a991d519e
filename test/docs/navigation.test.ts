import { expect, test } from 'vitest';
import { PAGES, UNLISTED_PAGES } from './blocks.js';

interface Pages {
  navigation(): readonly { readonly group: string; readonly pages: readonly string[] }[];
}

const { navigation } = (await import(new URL('../../scripts/website/pages.js', import.meta.url).href)) as Pages;

test("every current page is in the website's navigation (scripts/website/pages.js) exactly once", () => {
  const listed = navigation().flatMap(({ pages }) => pages);
  expect(listed.sort()).toEqual(PAGES.filter((page) => !UNLISTED_PAGES.includes(page)).sort());
});
