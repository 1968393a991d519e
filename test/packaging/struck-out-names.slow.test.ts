import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { blocksOf, PAGES, textOf, UNLISTED_PAGES } from '../docs/blocks.js';
import { ROOT } from './checkout.js';

const { publishedExports, struckOutIn } = (await import(new URL('./struck-out-names.js', import.meta.url).href)) as {
  publishedExports(): readonly { readonly entry: string; readonly names: readonly string[]; readonly hidden: readonly string[] }[];
  struckOutIn(texts: readonly string[]): readonly (readonly string[])[];
};

/** Returns `LABEL: NAME` for each struck-out name. */
const struckOut = (sources: readonly (readonly [label: string, text: string])[]): readonly string[] =>
  struckOutIn(sources.map(([, text]) => text)).flatMap((names, i) => names.map((name) => `${sources[i]?.[0]}: ${name}`));

const importOf = (names: readonly string[], entry: string): string => `import { ${names.join(', ')} } from '${entry}';\n`;

describe('with the published declarations, an editor strikes out', { timeout: 120_000 }, () => {
  test('every internal or deprecated export, and no public one', () => {
    const entries = publishedExports();
    const found = struckOut(entries.map(({ entry, names }) => [entry, importOf(names, entry)]));
    expect(found).toEqual(entries.flatMap(({ entry, hidden }) => hidden.map((name) => `${entry}: ${name}`)));
    expect(found).toEqual(expect.arrayContaining(['synod: runGroups', 'synod/run/settings: flagIn', 'synod/sqlite: Db']));
  });

  test('an internal member', () => {
    const text =
      "declare const transport: import('synod/core/transport').Transport; transport.capabilities.frameBytesBeforeSwap; transport.clientInstance;";
    expect(struckOutIn([text])).toEqual([['frameBytesBeforeSwap']]);
  });

  test('no name that a built-in transport imports', () => {
    const sources = ['nats', 'tcp', 'zmq']
      .map((name) => `packages/transport-${name}/src`)
      .flatMap((folder) => readdirSync(join(ROOT, folder), { recursive: true }).map((path) => `${folder}/${path}`))
      .filter((path) => path.endsWith('.ts'))
      .flatMap((path) => [...textOf(path).matchAll(/^import [^;]* from '@synod\/.*/gm)].map(([text]) => [path, text] as const));
    expect(sources.length).toBeGreaterThan(30);
    expect(struckOut(sources)).toEqual([]);
  });

  test('no name in a code block of the manual', () => {
    // Most blocks omit their imports. Supply them, from an entry point where the name is public if there is one.
    const entryByName = new Map<string, string>();
    for (const { entry, names, hidden } of publishedExports())
      for (const name of names) if (!entryByName.has(name) || !hidden.includes(name)) entryByName.set(name, entry);
    const withImports = (code: string, pageText = ''): string =>
      [...new Set(code.match(/(?<![.\w])\w+(?=[(<])|(?<=[(<]|: |implements |extends )[A-Z]\w+/g))]
        .filter((name) => entryByName.has(name) && !new RegExp(`(import [^;]*|^ +)\\b${name}\\b`, 'm').test(code))
        .filter((name) => !new RegExp(`(const|function|class|interface|type|async) ${name}\\b`).test(pageText))
        .reduce((text, name) => importOf([name], entryByName.get(name) as string) + text, code);
    expect(struckOutIn([withImports('new Tally(report);')])).toEqual([['Tally']]);

    const blocks = PAGES.filter((page) => !UNLISTED_PAGES.includes(page))
      .flatMap(blocksOf)
      .filter(({ language }) => /^[jt]s$/.test(language));
    expect(blocks.length).toBeGreaterThan(100);
    expect(struckOut(blocks.map(({ page, line, code }) => [`${page}:${line}`, withImports(code, textOf(page))]))).toEqual([]);
  });
});
