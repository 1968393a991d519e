import { expect, test } from 'vitest';
import { PAGES } from './blocks.js';

interface Pages {
  navigation(): readonly { readonly group: string; readonly pages: readonly string[] }[];
}

const { navigation } = (await import(new URL('../../scripts/website/pages.js', import.meta.url).href)) as Pages;

test("every page is in the website's navigation (scripts/website/pages.js) exactly once", () => {
  const listed = navigation().flatMap(({ pages }) => pages);
  // These files belong to the repository, and are not pages of the manual.
  expect(listed.sort()).toEqual(PAGES.filter((page) => !['CHANGELOG.md', 'SECURITY.md'].includes(page)).sort());
});
