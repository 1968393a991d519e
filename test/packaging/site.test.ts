import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { directory } from '../support/machine.js';

interface Site {
  readonly texts: { readonly load: { readonly filter: { readonly id: RegExp }; handler(id: string): string } };
}

const { texts } = (await import(new URL('../../scripts/playground/static-site.js', import.meta.url).href)) as Site;

test('a `?raw` import returns the text of its file, even in a folder whose name contains "#"', async () => {
  const folder = join(await directory(), 'project #1');
  mkdirSync(folder);
  const file = join(folder, 'main.ts');
  writeFileSync(file, 'console.log("a");\n');
  const { filter, handler } = texts.load;
  expect([`${file}?raw`, file].map((id) => filter.id.test(id))).toEqual([true, false]);
  expect(handler(`${file}?raw`)).toBe(String.raw`export default "console.log(\"a\");\n"`);
});
