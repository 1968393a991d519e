import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const PACKAGES = fileURLToPath(new URL('../../packages/', import.meta.url));

type ImportGraph = ReadonlyMap<string, readonly string[]>;

const withoutExtension = (path: string): string => path.replace(/\.(js|tsx?)$/, '');

/** Returns the modules that a source file imports or re-exports statically by a relative path, including type-only imports. */
const importsOf = (path: string, source: string): readonly string[] =>
  [...source.matchAll(/^(?:import|export .*\bfrom|import .*\bfrom|\} from) '(\.[^']+)';$/gm)].map(([, target = '']) =>
    withoutExtension(join(dirname(path), target)),
  );

/** Returns one cycle for each back edge of a depth-first search. */
const cyclesIn = (graph: ImportGraph): readonly string[] => {
  const cycles: string[] = [];
  const visited = new Set<string>();
  const visit = (module: string, path: readonly string[]): void => {
    if (path.includes(module)) cycles.push([...path.slice(path.indexOf(module)), module].join(' → '));
    if (visited.has(module)) return;
    visited.add(module);
    for (const target of graph.get(module) ?? []) visit(target, [...path, module]);
  };
  for (const module of graph.keys()) visit(module, []);
  return cycles;
};

const graphOf = (sources: readonly (readonly [path: string, source: string])[]): ImportGraph =>
  new Map(sources.map(([path, source]) => [withoutExtension(path), importsOf(path, source)]));

test('a cycle is found through type imports, re-exports and imports of several lines', () => {
  const graph = graphOf([
    ['a.ts', "import type { B } from './b.js';"],
    ['b.ts', "export * from './c.js';"],
    ['c.tsx', "import {\n  a,\n} from './a.js';"],
  ]);
  expect(cyclesIn(graph)).toEqual(['a → b → c → a']);
});

// To break a cycle, move the shared declaration into a file of its own, or depend on a narrow interface.
test('the source files of a package have no import cycles', () => {
  const paths = readdirSync(PACKAGES).flatMap((name) =>
    readdirSync(join(PACKAGES, name, 'src'), { recursive: true, encoding: 'utf8' })
      .filter((file) => /\.tsx?$/.test(file))
      .map((file) => join(name, 'src', file)),
  );
  expect(cyclesIn(graphOf(paths.map((path) => [path, readFileSync(join(PACKAGES, path), 'utf8')])))).toEqual([]);
});
