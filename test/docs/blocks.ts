import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/** The folder of the programs that are generated from code blocks. */
export const GENERATED = join(ROOT, 'test/dist/docs');

export const textOf = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** A block of code on a page. */
export interface Block {
  readonly page: string;
  /** The line of the opening fence, counted from 1. */
  readonly line: number;
  readonly language: string;
  readonly code: string;
}

const pagesIn = (folder: string): readonly string[] =>
  readdirSync(join(ROOT, folder))
    .filter((name) => name.endsWith('.md'))
    .map((name) => posix.join(folder, name));

const pagesBelow = (folder: string): readonly string[] =>
  readdirSync(join(ROOT, folder), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => pagesIn(posix.join(folder, name)));

/** Every page that a user reads, relative to the root. */
export const PAGES: readonly string[] = [
  ...pagesIn('.'),
  ...pagesIn('docs'),
  ...pagesBelow('docs'),
  ...pagesBelow('packages'),
  ...pagesIn('examples'),
  ...pagesBelow('examples'),
];

/** Pages outside the navigation. */
export const UNLISTED_PAGES: readonly string[] = ['CHANGELOG.md', 'SECURITY.md'];

/** The notes for maintainers that are kept beside the code. */
export const NOTES: readonly string[] = [
  'packages/core/src/DESIGN.md',
  'packages/core/src/WALKTHROUGHS.md',
  'packages/core/src/consensus/RULES.md',
  'packages/core/src/specification/README.md',
  'packages/durable-actors/src/DESIGN.md',
  'packages/operator/src/DESIGN.md',
  'packages/playground/src/DESIGN.md',
  'packages/redis-store/src/DESIGN.md',
  'packages/sqlite/src/DESIGN.md',
  ...['epaxos', 'fast-paxos', 'speculative-paxos'].map((name) => `packages/${name}/src/RULES.md`),
  ...['storage-file', 'storage-level', 'transport-nats', 'transport-tcp', 'transport-zmq'].map((name) => `packages/${name}/src/DESIGN.md`),
  'scripts/distribution/README.md',
  'scripts/website/README.md',
  'test/README.md',
  'test/bench/README.md',
  'test/deploy/README.md',
  'test/operator-week/README.md',
  'test/released/README.md',
  'test/simulator/README.md',
];

const FENCE = /^```(\w*)\n([\s\S]*?)^```$/gm;

export const blocksOf = (page: string): readonly Block[] => {
  const text = textOf(page);
  return [...text.matchAll(FENCE)].map(({ index, 1: language = '', 2: code = '' }) => ({
    page,
    line: text.slice(0, index).split('\n').length,
    language,
    code,
  }));
};

const TSCONFIG = {
  extends: '../../../tsconfig.base.json',
  compilerOptions: {
    noEmit: true,
    composite: false,
    incremental: false,
    declaration: false,
    declarationMap: false,
    // NestJS needs them.
    experimentalDecorators: true,
    // Node.js runs the programs by stripping their types.
    erasableSyntaxOnly: true,
    allowImportingTsExtensions: true,
    types: ['node'],
  },
  include: ['*.ts'],
};

/** Empties the folder of generated programs. */
export const clearGenerated = (): void => {
  rmSync(GENERATED, { recursive: true, force: true });
  mkdirSync(GENERATED, { recursive: true });
  writeFileSync(join(GENERATED, 'tsconfig.json'), JSON.stringify(TSCONFIG));
};

/** Writes a program into that folder, and returns its path. */
export const generate = ({ page, line }: Block, program: string): string => {
  const path = join(GENERATED, `${page.replace(/\W+/g, '-')}-${line}.ts`);
  writeFileSync(path, program);
  return path;
};

/** The pages import everything from the package `synod`, as users do. In a clone, each entry point is a separate package. */
export const withPackagesOfClone = (code: string): string =>
  code.replace(/(['"])synod(\/[\w/-]+)?\1/g, (_, quote: string, path = '/core') => `${quote}@synod${path}${quote}`);
