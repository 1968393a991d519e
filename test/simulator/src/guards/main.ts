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
import { tell } from '../log.js';
import { guardsIn } from './find.js';
import { Journal, type NumberedGuard, type Plan, write } from './journal.js';

const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
const DIR = '.synod/guards';

const HELP = `npm run guards -- --in PATHS [options]

Runs each test again without each guard that makes a difference to it, one after the other, and says which guards no test misses.

  --in PATHS        sources or folders of them, with commas between, as packages/core/src/consensus/multi-paxos/acceptor; of a folder without
                    what only judges: specifications, their worlds, and invariants
  --tests PATHS     the tests, with commas between; the folder in test that is named as that of the sources unless said
  --longest MS      tests that take longer judge nothing; 200 unless said
  --patience S      a guard is missed if nothing happens without it for so many seconds; 60 unless said
  --json            one line of JSON for each guard that is not missed
  --help

If it is interrupted, it goes on where it was, as long as sources and tests are the same.
Ends with 0 if all are missed, with 1 if one is not, with 2 if it was called wrongly.`;

const OPTIONS = {
  in: { type: 'string' },
  tests: { type: 'string' },
  longest: { type: 'string' },
  patience: { type: 'string' },
  json: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

/** The files at a path, named from the root. */
const filesAt = (option: string, path: string): readonly string[] => {
  const whole = join(ROOT, path);
  if (!existsSync(whole)) throw new UsageError(`--${option}: found ${JSON.stringify(path)}, and there is no such file or folder`);
  if (!statSync(whole).isDirectory()) return [path];
  const files = readdirSync(whole, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  return files.sort().map((file) => join(path, file));
};

/** In a folder of sources, they do nothing that a node does. */
const ONLY_JUDGES = /\/(invariants|specification|simulation)\/|\/(specification|worlds)\.ts$/;

/** The folder of tests that is named as the closest folder of a source: `test/core/synod` for `packages/core/src/consensus/synod/learner/vote-tally.ts`. */
const testsOf = (source: string): string => {
  const [, name = '', , ...path] = source.split('/');
  const folders = path.slice(0, -1).map((folder) => join('test', name, folder));
  return folders.reverse().find((folder) => existsSync(join(ROOT, folder))) ?? join('test', name);
};

/** They take long, and run no roles. */
const EXPLORATIONS = '**/specification*.test.ts';

/** Runs the tests. Whether they ended, and did not stand still. Throws if some cannot run at all. */
const runTests = (plan: string, journal: string, tests: readonly string[], patience: number): Promise<boolean> =>
  new Promise((resolve, reject) => {
    const args = ['vitest', 'run', '--config', 'test/guards.config.ts', '--project', 'together', '--exclude', EXPLORATIONS, ...tests];
    const env = { ...process.env, SYNOD_WITHOUT: plan, NO_COLOR: '1' };
    const child = spawn('npx', args, { cwd: ROOT, stdio: ['ignore', 'ignore', 'pipe'], env, detached: true });
    let errors = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      errors += text;
    });
    let size = 0;
    let since = Date.now();
    const watch = setInterval(() => {
      const now = statSync(journal).size;
      if (now !== size) since = Date.now();
      size = now;
      // It has workers of its own.
      if (Date.now() - since > patience) process.kill(-(child.pid as number), 'SIGKILL');
    }, 1000);
    child.on('error', reject);
    child.on('close', (_, signal) => {
      clearInterval(watch);
      if (errors.includes('Failed Suites')) reject(new Error(errors));
      else resolve(signal === null);
    });
  });

const run = async (): Promise<number> => {
  const { in: paths, tests, longest = '200', patience = '60', json, help } = onlyOptions(OPTIONS);
  if (help) {
    console.log(HELP);
    return 0;
  }
  if (paths === undefined) throw new UsageError('--in: it is missing; it names the sources in which guards are looked for');
  const sources = paths.split(',').flatMap((path) => filesAt('in', path).filter((file) => file === path || !ONLY_JUDGES.test(file)));
  const folders = tests?.split(',') ?? [...new Set(sources.map(testsOf))];
  const guards: readonly NumberedGuard[] = sources
    .flatMap((file) => guardsIn(readFileSync(join(ROOT, file), 'utf8')).map((guard) => ({ ...guard, file })))
    .map((guard, number) => ({ ...guard, number }));

  const state = createHash('sha256').update(JSON.stringify([guards, longest]));
  for (const file of folders.flatMap((path) => filesAt('tests', path))) state.update(readFileSync(join(ROOT, file)));
  const name = join(ROOT, DIR, state.digest('hex').slice(0, 12));
  const plan: Plan = { guards, longest: wholeNumberFrom('longest', longest, 1, 3_600_000), journal: `${name}.jsonl` };
  mkdirSync(join(ROOT, DIR), { recursive: true });
  writeFileSync(`${name}.json`, JSON.stringify(plan));
  writeFileSync(plan.journal, '', { flag: 'a' });
  tell(`${guards.length} guards; ${plan.journal} says how far it is`);

  const ms = wholeNumberFrom('patience', patience, 1, 3600) * 1000;
  for (let ended = false; !ended; ) {
    ended = await runTests(`${name}.json`, plan.journal, folders, ms);
    const { last } = new Journal(plan.journal);
    if (last === undefined) throw new Error(`no test has run: npx vitest run --project together ${folders.join(' ')} says why`);
    if (!('without' in last)) continue;
    write(plan.journal, { missed: last.without, by: last.test });
    ended = false;
  }
  const journal = new Journal(plan.journal);
  const left = guards.filter(({ number }) => !journal.missed.has(number));
  for (const { number, file, line, what, instead } of left) {
    const passed = journal.passed.get(number) ?? 0;
    console.log(
      json
        ? JSON.stringify({ file, line, what, instead, passed })
        : `${file}:${line}: nobody misses ${what} (${instead} instead; ${passed === 0 ? 'it makes no difference to any' : `${passed} tests pass`})`,
    );
  }
  for (const file of sources) {
    const here = guards.filter((guard) => guard.file === file);
    const by = here.flatMap(({ number }) => journal.missed.get(number)?.split(' > ')[0] ?? []);
    if (here.length > 0) tell(`${file}: ${by.length} of ${here.length} are missed, by ${[...new Set(by)].join(', ') || 'nobody'}`);
  }
  for (const test of journal.failing) tell(`fails with all guards, and judges none: ${test}`);
  tell(`${guards.length} guards, ${left.length} that nobody misses`);
  return left.length === 0 ? 0 : EXIT_FAILURE;
};

exitOnBrokenPipe();
try {
  process.exitCode = await run();
} catch (error) {
  exitWithError(error);
}
