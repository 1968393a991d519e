/**
 * A process spends a third of a second on parsing its bundles if nothing caches their code. This plug-in moves the
 * body of each large chunk into a script, which `run-cached-script.cjs` compiles with V8's code cache. The chunk keeps its imports and exports.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { OutputChunk, Plugin } from 'rolldown';
import { parseSync } from 'rolldown/utils';

const RUNNER = new URL('run-cached-script.cjs', import.meta.url).href;
/** A smaller chunk is parsed in less time than its cache is read. */
const MIN_CHUNK_CHARS = 30_000;

/** msgpackr assigns this variable only while it loads. */
const FINAL_VARIABLE = 'isNativeAccelerationEnabled';

type Edit = readonly [start: number, end: number, replacement: string];

const edited = (code: string, edits: readonly Edit[]): string => {
  const sorted = edits.toSorted(([a], [b]) => a - b);
  const parts = sorted.map(([start, , replacement], i) => code.slice(sorted[i - 1]?.[1] ?? 0, start) + replacement);
  return parts.join('') + code.slice(sorted.at(-1)?.[1] ?? 0);
};

/** The last statement of a chunk that has exports. */
const EXPORTS = /\nexport \{(.*)\};\s*$/;

/** Returns the local names of a chunk's exports. */
const exportedNames = (code: string): readonly string[] =>
  (EXPORTS.exec(code)?.[1] ?? '').split(',').flatMap((specifier) => specifier.trim().split(' ')[0] || []);

/** True if the chunk exports a binding that is declared with `let`, or without a value. */
const exportsVariable = ({ code }: OutputChunk): boolean => {
  const variables = new Set(code.match(/^(?:let [^=\n]*|var [^=\n]*;)/gm)?.flatMap((declaration) => declaration.split(/[^\w$]+/)));
  return exportedNames(code).some((name) => variables.has(name) && name !== FINAL_VARIABLE);
};

/** A script receives copies of its imports and returns copies of its exports, so all of them must be final when it runs. */
const hasFinalBindings = (chunk: OutputChunk, chunks: ReadonlyMap<string, OutputChunk>): boolean => {
  const importsOf = ({ imports }: OutputChunk): OutputChunk[] => imports.flatMap((name) => chunks.get(name) ?? []);
  const reachable = new Set(importsOf(chunk));
  for (const other of reachable) for (const imported of importsOf(other)) reachable.add(imported);
  return !reachable.has(chunk) && ![chunk, ...importsOf(chunk)].some(exportsVariable);
};

/** Writes the chunk's script into `directory`, and returns the module that runs it. */
const splitChunk = ({ fileName, code }: OutputChunk, directory: string, mayAwait: boolean): string => {
  const { staticImports, dynamicImports, importMetas } = parseSync(fileName, code, { sourceType: 'module' }).module;
  const imported = staticImports.flatMap(({ entries }) => entries.map(({ localName }) => localName.value));
  const exported = [...new Set(exportedNames(code))].filter((name) => !imported.includes(name));
  const matches = [/^#!.*/, EXPORTS].map((pattern) => pattern.exec(code)).filter((match) => match !== null);
  const declarations = [...staticImports, ...matches.map(({ index, 0: text }) => ({ start: index, end: index + text.length }))];
  declarations.sort((a, b) => a.start - b.start);
  const body = edited(code, [
    ...declarations.map(({ start, end }): Edit => [start, end, '']),
    ...dynamicImports.map(({ start }): Edit => [start, start + 'import'.length, '$import']),
    ...importMetas.map(({ start, end }): Edit => [start, end, '$importMeta']),
  ]);
  const script = `(${mayAwait ? 'async ' : ''}function ($import, $importMeta, ${imported}) { 'use strict'; ${body}\nreturn { ${exported} }; })`;
  // V8 accepts the cache of any source that has the same length, so the name must identify the source.
  const file = join(directory, `${createHash('sha1').update(script).digest('hex')}.js`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(file, script);
  const call = `$run(${JSON.stringify(file)}, import.meta.url, [(...args) => import(args[0], args[1]), import.meta, ${imported}])`;
  return [
    ...declarations.map(({ start, end }) => code.slice(start, end)),
    `import { runCachedScript as $run } from ${JSON.stringify(RUNNER)};`,
    `const { ${exported} } = ${mayAwait ? 'await ' : ''}${call};`,
  ].join('\n');
};

export interface CodeCacheOptions {
  /** The directory for the scripts and their caches. */
  readonly directory: string;
  /** True if the entries are programs, which may use top-level `await`. */
  readonly hasPrograms?: boolean;
  /** Returns true for a chunk that must remain a module. */
  readonly excludes?: (chunk: OutputChunk) => boolean;
}

export const codeCache = ({ directory, hasPrograms = false, excludes = () => false }: CodeCacheOptions): Plugin => ({
  name: 'code-cache',
  generateBundle: (_, bundle) => {
    const chunks = new Map(Object.values(bundle).flatMap((file) => (file.type === 'chunk' ? [[file.fileName, file] as const] : [])));
    const selected = [...chunks.values()].filter(
      (chunk) => chunk.code.length >= MIN_CHUNK_CHARS && !excludes(chunk) && hasFinalBindings(chunk, chunks),
    );
    for (const chunk of selected) chunk.code = splitChunk(chunk, directory, hasPrograms && chunk.isEntry);
  },
});
