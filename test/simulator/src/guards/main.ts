import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  EXIT_FAILURE,
  exitOnBrokenPipe,
  exitWithError,
  onlyOptions,
  UsageError,
  wholeNumberFrom,
} from '../../../../packages/redis-store/dist/cli-helpers.js';
import { findMutants } from './find.js';
import { append, Journal, type Plan, type PlannedMutant } from './journal.js';

const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
const STATE_DIRECTORY = '.synod/guards';
const HOUR_MS = 3_600_000;

const HELP = `npm run guards -- --in PATHS [options]

Mutation testing: makes one small change to the sources at a time, and lists the changes (mutants) that no test detects.
A mutant forces a condition, drops an argument of Math.min or Math.max, swaps < and <=, drops a + 1 or - 1, or removes a statement.
The packages must be built. Only code that runs in the test's own thread is mutated.

  --in PATHS          comma-separated source files or folders, such as packages/core/src/consensus/multi-paxos/acceptor
  --tests PATHS       comma-separated test files or folders, run in this order, so put the fastest first. Folders exclude *.e2e.test.ts
                      (default: the test folder that mirrors the sources)
  --only FILE         try only the mutants in FILE, which holds the --json output of an earlier run
  --max-test-ms N     do not run slower tests against mutants (default: 200)
  --max-mutant-ms N   once tests have passed with a mutant for this long, try only tests that take under 5 ms (default: 1000)
  --timeout SECONDS   count a mutant as killed if it blocks the process for this long (default: 60)
  --json              print each surviving mutant as a line of JSON
  --help

An interrupted run resumes, provided that the sources and tests are unchanged.
Exit status: 0 if every mutant is killed, 1 if any survives, 2 for a usage error.`;

const OPTIONS = {
  in: { type: 'string' },
  tests: { type: 'string' },
  only: { type: 'string' },
  'max-test-ms': { type: 'string', default: '200' },
  'max-mutant-ms': { type: 'string', default: '1000' },
  timeout: { type: 'string', default: '60' },
  json: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

/** Specifications and invariants check a node, and are not part of it. */
const isProductCode = (file: string): boolean => !/\/(invariants|specification|simulation)\/|\/(specification|worlds)\.ts$/.test(file);
/** Model checks are slow and run no roles. */
const isInProcessTest = (file: string): boolean => file.endsWith('.test.ts') && !/\.e2e\.test\.ts$|\/specification[^/]*$/.test(file);

/** Expands folders to their TypeScript files that satisfy `include`. Paths are relative to the repository's root. */
const expand = (option: string, paths: readonly string[], include: (file: string) => boolean): readonly string[] => {
  const files = paths.flatMap((path) => {
    const absolute = join(ROOT, path);
    if (!existsSync(absolute)) throw new UsageError(`--${option}: no such file or folder: ${JSON.stringify(path)}`);
    if (!statSync(absolute).isDirectory()) return [join(path)];
    const names = readdirSync(absolute, { recursive: true, encoding: 'utf8' }).sort();
    return names.map((name) => join(path, name)).filter((file) => file.endsWith('.ts') && include(file));
  });
  return [...new Set(files)];
};

/** Returns the deepest test folder that mirrors a source file: `test/P/a/b` or one of its parents for `packages/P/src/a/b/x.ts`. */
const testFolderOf = (source: string): string => {
  const [, name = '', , ...path] = source.split('/');
  const folders = path.map((_, depth) => join('test', name, ...path.slice(0, depth)));
  return folders.findLast((folder) => existsSync(join(ROOT, folder))) ?? join('test', name);
};

/** Runs Vitest. Resolves to false if a mutant blocked it for `timeoutMs`. Rejects if a test file cannot be loaded. */
const runVitest = (planFile: string, { tests, journal }: Plan, timeoutMs: number): Promise<boolean> =>
  new Promise((resolve, reject) => {
    const args = [
      'node_modules/vitest/vitest.mjs',
      'run',
      '--mode',
      'built',
      '--config',
      'test/guards.config.ts',
      '--reporter',
      'minimal',
      ...tests,
    ];
    // One worker, because the runner tracks which mutants are still alive.
    const env = { ...process.env, SYNOD_MUTATION_PLAN: planFile, VITEST_MAX_WORKERS: '1', NO_COLOR: '1' };
    const child = spawn(process.execPath, args, { cwd: ROOT, stdio: ['ignore', 'ignore', 'pipe'], env, detached: true });
    const killProcessGroup = (): void => void process.kill(-(child.pid as number), 'SIGKILL');
    const interrupt = (): void => {
      killProcessGroup();
      process.exit(EXIT_FAILURE);
    };
    process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
    let errors = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      errors += text;
    });
    const startedAt = Date.now();
    const watchdog = setInterval(() => {
      const isStalled = Date.now() - Math.max(startedAt, statSync(journal).mtimeMs) > timeoutMs;
      if (isStalled && 'trying' in (new Journal(journal).last ?? {})) killProcessGroup();
    }, 1000);
    child.on('error', reject);
    child.on('close', (_, signal) => {
      clearInterval(watchdog);
      process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
      if (/Failed Suites|Startup Error/.test(errors)) reject(new Error(errors));
      else resolve(signal === null);
    });
  });

/** Runs Vitest until it completes the plan, and restarts it whenever a mutant crashes or hangs it. */
const execute = async (planFile: string, plan: Plan, timeoutMs: number): Promise<Journal> => {
  for (;;) {
    const completed = await runVitest(planFile, plan, timeoutMs);
    const journal = new Journal(plan.journal);
    const { last } = journal;
    if (last === undefined) throw new Error(`No test ran. To see why, run: npx vitest run ${plan.tests.join(' ')}`);
    if ('trying' in last) append(plan.journal, { killed: last.trying, by: last.test });
    else if (completed) return journal;
  }
};

const report = ({ mutants }: Plan, { killed, passes, failing }: Journal, json: boolean): number => {
  const survivors = mutants.filter(({ id }) => !killed.has(id));
  for (const { id, file, line, kind, original, replacement } of survivors) {
    const passed = passes.get(id) ?? 0;
    const change = kind === 'statement' ? 'removed' : `-> ${replacement}`;
    const evidence = passed === 0 ? 'not reached' : `${passed} tests pass`;
    console.log(
      json ? JSON.stringify({ file, line, kind, original, replacement, passed }) : `${file}:${line}: ${original} ${change} (${evidence})`,
    );
  }
  for (const file of new Set(mutants.map((mutant) => mutant.file))) {
    const inFile = mutants.filter((mutant) => mutant.file === file);
    console.error(`${file}: ${inFile.filter(({ id }) => killed.has(id)).length} of ${inFile.length} killed`);
  }
  for (const test of failing) console.error(`Ignored, because it fails without a mutant: ${test}`);
  console.error(`${mutants.length} mutants, ${survivors.length} survived`);
  return survivors.length === 0 ? 0 : EXIT_FAILURE;
};

/** Identifies a mutant across runs. */
const keyOf = ({ file, line, original, replacement }: Omit<PlannedMutant, 'id'>): string => [file, line, original, replacement].join('\n');

const run = async (): Promise<number> => {
  const options = onlyOptions(OPTIONS);
  if (options.help) {
    console.log(HELP);
    return 0;
  }
  if (options.in === undefined) throw new UsageError('--in is required. It names the sources to mutate.');
  const sources = expand('in', options.in.split(','), isProductCode);
  const tests = expand('tests', options.tests?.split(',') ?? sources.map(testFolderOf), isInProcessTest);
  if (tests.length === 0) throw new UsageError('--tests: no test files found');
  const listed = options.only === undefined ? undefined : readFileSync(options.only, 'utf8').split('\n').filter(Boolean);
  const selected = listed && new Set(listed.map((line) => keyOf(JSON.parse(line))));
  const mutants = sources
    .flatMap((file) => findMutants(readFileSync(join(ROOT, file), 'utf8')).map((mutant) => ({ ...mutant, file })))
    .filter((mutant) => selected?.has(keyOf(mutant)) ?? true)
    .map((mutant, id) => ({ ...mutant, id }));
  const maxTestMs = wholeNumberFrom('max-test-ms', options['max-test-ms'], 1, HOUR_MS);
  const maxMutantMs = wholeNumberFrom('max-mutant-ms', options['max-mutant-ms'], 1, HOUR_MS);
  const timeoutMs = wholeNumberFrom('timeout', options.timeout, 1, 3600) * 1000;

  const hash = createHash('sha256').update(JSON.stringify([mutants, maxTestMs, maxMutantMs]));
  for (const file of tests) hash.update(readFileSync(join(ROOT, file)));
  const name = join(ROOT, STATE_DIRECTORY, hash.digest('hex').slice(0, 12));
  const plan: Plan = { mutants, tests, maxTestMs, maxMutantMs, journal: `${name}.jsonl` };
  mkdirSync(join(ROOT, STATE_DIRECTORY), { recursive: true });
  writeFileSync(`${name}.json`, JSON.stringify(plan));
  writeFileSync(plan.journal, '', { flag: 'a' });
  console.error(`${mutants.length} mutants. Progress is recorded in ${plan.journal}`);
  return report(plan, await execute(`${name}.json`, plan, timeoutMs), options.json ?? false);
};

exitOnBrokenPipe();
try {
  process.exitCode = await run();
} catch (error) {
  exitWithError(error);
}
