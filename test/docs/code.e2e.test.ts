import { execFile } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, test } from 'vitest';
import { run as runCli } from '../../packages/operator/src/command/run-cli.js';
import { parseConfig } from '../../packages/redis-store/src/config.js';
import { BUNDLED } from '../support/program.js';
import { API_SOURCES } from './api-examples.js';
import { type Block, blocksOf, clearGenerated, PAGES as EVERY_PAGE, GENERATED, generate, textOf, withPackagesOfClone } from './blocks.js';
import { type Composed, isQuotation, type Quotation } from './program.js';
import { PROGRAMS } from './programs.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const run = promisify(execFile);

/** Their programs are deployments of several processes, which `security.e2e.test.ts` runs. */
const RUN_AS_A_WHOLE: readonly string[] = ['docs/security.md', 'packages/transport-zmq/CURVE.md', 'packages/transport-nats/CREDENTIALS.md'];
const PAGES = EVERY_PAGE.filter((page) => !RUN_AS_A_WHOLE.includes(page));

const nameOf = ({ page, line }: Block): string => `${page}:${line}`;
const written = (language: string): readonly Block[] =>
  PAGES.flatMap((page) => blocksOf(page).filter((block) => block.language === language));

describe('code on the pages', () => {
  const blocks = PAGES.flatMap((page) =>
    blocksOf(page)
      .filter(({ language }) => language === 'ts')
      .map((block, i) => ({ name: nameOf(block), block, program: PROGRAMS[page]?.[i] })),
  );
  const paths = new Map<string, string>();

  beforeAll(() => {
    clearGenerated();
    for (const { name, block, program } of blocks)
      if (program !== undefined && !isQuotation(program)) paths.set(name, generate(block, programOf(block, program)));
    // Other tests run the examples of the API reference.
    for (const [file, code] of API_SOURCES) writeFileSync(join(GENERATED, file), code);
  });

  test('each block of TypeScript is part of a program, and each program has its block', () => {
    expect(blocks.filter(({ program }) => program === undefined).map(({ name }) => name)).toEqual([]);
    expect(Object.values(PROGRAMS).flat()).toHaveLength(blocks.length);
  });

  test('every block is in a language that a test runs or parses', () => {
    // The store's JavaScript blocks need third-party packages. `redis-store/recipes.e2e.test.ts` runs them.
    const languages = PAGES.flatMap(blocksOf)
      .filter(({ page, language }) => page !== 'packages/redis-store/README.md' || language !== 'js')
      .map((block) => block.language);
    expect(languages.filter((language) => !['', 'json', 'yaml', 'ts', 'sh'].includes(language))).toEqual([]);
  });

  test.each(written('json').map((block) => [nameOf(block), block] as const))(
    '%s is a valid fragment of a store configuration',
    (_name, block) => {
      const nodes = [{ id: 'a', address: 'tcp://127.0.0.1:7101', redis: '127.0.0.1:7001' }];
      const config = { cluster: 'demo', transport: 'zmq', data: 'data', nodes, ...JSON.parse(`{${block.code}}`) };
      expect(parseConfig(config, 'kv.json', '.')).toMatchObject({ cluster: 'demo' });
    },
  );

  test('the manual, the API reference and the playground’s programs type-check', async () => {
    const tsc = join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin/tsc');
    const { stdout, stderr } = await run(process.execPath, [tsc, '-p', GENERATED]).catch((error) => error);
    // The fixtures that the programs import may use syntax that Node.js cannot strip.
    expect(stdout.replace(/^test\/support\/.* error TS1294: .*\n/gm, '') + stderr).toBe('');
  });

  test.each(blocks)('$name behaves as documented', async ({ name, block, program }) => {
    if (program === undefined) throw new Error(`${name} is part of no program`);
    if (isQuotation(program)) checkQuotation(program, block.code);
    else expect((await import(paths.get(name) as string)).observed).toEqual(program.expected);
  });
});

const checkQuotation = (quotation: Quotation, quoted: string): void => {
  const code = withPackagesOfClone(quoted);
  if ('file' in quotation) return expect(code).toBe(withPackagesOfClone(textOf(quotation.file)));
  const text = withPackagesOfClone(textOf(quotation.excerptOf));
  const [first, ...others] = code.split('\n');
  const begins = text.split('\n').find((line) => line.trim() === first) ?? '';
  const indentation = begins.slice(0, begins.length - begins.trimStart().length);
  const indented = [first, ...others].map((line) => (line === '' ? '' : indentation + line)).join('\n');
  expect(`\n${text}`).toContain(`\n${indented}`);
};

const programOf = ({ code, ...where }: Block, { before = '', replace = {}, after = 'export {};' }: Composed): string => {
  let mine = withPackagesOfClone(code);
  for (const [found, instead] of Object.entries(replace)) {
    if (!mine.includes(found)) throw new Error(`${where.page}:${where.line} has no ${found}`);
    mine = mine.replaceAll(found, instead);
  }
  return `${before}\n${mine}\n${after}\n`;
};

describe('commands on the pages', () => {
  const { scripts } = JSON.parse(textOf('package.json')) as { scripts: Record<string, string> };
  /** Third-party programs, and the commands that `test/packaging` runs. */
  const ELSEWHERE = /^(\(umask|export|git|redis-cli|curl|docker|kubectl|helm|sudo|for|((npm|pnpm|yarn|bun) (install|add|pack|--prefix)))\b/;
  /** The admin command, also when it runs through a container or a package manager. */
  const SYNOD = /(?:^|[ /])synod (?=[a-z])/;

  const commands = written('sh').flatMap((block) =>
    block.code
      .replaceAll(/\\\n\s*/g, '')
      .split('\n')
      .map((line) => line.replace(/\s+#.*$/, '').trim())
      .filter((line) => line !== '' && (SYNOD.test(line) || !ELSEWHERE.test(line)))
      .map((line) => ({ line, name: nameOf(block) })),
  );

  /** Returns the last command of `npm run NAME`, which receives the arguments. */
  const programOfScript = (name: string): readonly string[] => {
    const script = scripts[name];
    if (script === undefined) throw new Error(`there is no script ${name}; there are ${Object.keys(scripts).join(', ')}`);
    const last = script.split('&&').at(-1) as string;
    return last.replace(/^ *([A-Z_]+=\S+ )*/, '').split(' ');
  };

  /** The paths of installed commands in a clone. */
  const HERE: Readonly<Record<string, string>> = { 'redis-store': 'packages/redis-store/dist/command.js' };

  const parsed = (line: string): readonly string[] => {
    const [command, ...words] = line.replace(/^([A-Z_]+=\S+ )+/, '').split(/\s+/) as [string, ...string[]];
    if (command === 'npm') {
      const [name, ...args] = words[0] === 'run' ? words.slice(1) : words;
      return [...programOfScript(name as string), ...args.filter((word) => word !== '--')];
    }
    const program = HERE[command];
    return program === undefined ? [command, ...words] : ['node', program, ...words];
  };

  /** With `--help`, a program parses its other options, prints its usage, and exits. */
  const usages = new Map<string, Promise<{ readonly stdout: string }>>();
  const usageOf = (args: readonly string[]): Promise<{ readonly stdout: string }> => {
    const key = JSON.stringify(args);
    const usage = usages.get(key) ?? run('node', [...args, '--help'], { cwd: ROOT });
    usages.set(key, usage);
    return usage;
  };

  test.each(commands.filter(({ line }) => SYNOD.test(line)))('$name: $line has options that synod accepts', async ({ line }) => {
    // In a command substitution, the arguments end at the parenthesis.
    const [args = ''] = (line.split(SYNOD)[1] ?? '').split(')');
    const printed: string[] = [];
    const print = (text: string): void => void printed.push(text);
    expect(await runCli([...args.split(/\s+/), '--help'], {}, { print, printError: print }), printed.join('\n')).toBe(0);
    expect(printed).not.toEqual([]);
  });

  test.each(commands.filter(({ line }) => !SYNOD.test(line)))(
    '$name: $line names a program, and options that it accepts',
    async ({ line }) => {
      const [program, ...args] = parsed(line);
      expect(['node', 'vitest', 'tsc', 'npm']).toContain(program);
      const [file = '', ...options] = args.slice(args.findIndex((word) => /\.[jt]s$/.test(word)));
      // These run this test suite or build the packages.
      if (program !== 'node' || file === 'scripts/build.js') return;
      // Most examples ignore `--help`, and would run to their end. The tests in `test/examples` run them.
      if (file === 'scripts/example.js' && options.length === 1)
        expect((await usageOf([file])).stdout.split(/[\s,]+/)).toContain(options[0]);
      else if (file.startsWith('examples/') && options.length === 0) expect(existsSync(join(ROOT, file))).toBe(true);
      else {
        const bundled = args.map((word) =>
          word.replace(/^packages\/redis-store\/dist\//, BUNDLED).replace(/^test\/bench\/dist\//, `${BUNDLED}bench/`),
        );
        expect((await usageOf(bundled)).stdout).not.toBe('');
      }
    },
  );
});
