import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { drawHistory } from './draw-history.js';
import { formatHistory, type History } from './history.js';
import { type Outcome, play } from './play.js';
import { RunTotals } from './run-totals.js';
import { shrink } from './shrink.js';

const HELP = `Plays the operator's week: random deployments, and random steps of their operator. Exits with 1 if a check fails.

  npm run week -- --minutes 60        search for an hour
  npm run week -- --replay 17         print the events in the history of a seed
  npm run week -- --replay FILE       the same for a saved history

  --seed N       the first seed (default: 1)
  --every N    play every Nth seed, such as --seed 1 --every 10 for switches of protocol (default: 1)
  --runs N       stop after this many histories (default: no limit)
  --minutes N    stop after this time (default: 1)
  --no-shrink    save a failed history as it is
  --shrink       with --replay, shrink and save the history if it fails
  --out FOLDER   where to save failed histories (default: .synod/operator-week)`;

const PROGRESS_INTERVAL_MS = 15_000;

const OPTIONS = {
  seed: { type: 'string', default: '1' },
  every: { type: 'string', default: '1' },
  runs: { type: 'string', default: 'Infinity' },
  minutes: { type: 'string', default: '1' },
  replay: { type: 'string' },
  shrink: { type: 'boolean' },
  'no-shrink': { type: 'boolean' },
  out: { type: 'string', default: join('.synod', 'operator-week') },
  help: { type: 'boolean' },
} as const;

const numberOf = (option: string, text: string): number => {
  if (!(Number(text) > 0)) throw new RangeError(`--${option} is "${text}". Pass a positive number`);
  return Number(text);
};

/** Returns a violation's rule and the start of its message without names and numbers, so that shrinking keeps to one fault. */
const kindOf = ({ violation }: Outcome): string | undefined =>
  violation &&
  `${violation.rule} ${violation.message.split(/[:.(]/)[0]!.replace(/\b([a-k]|\d+|web|orders|stock|users|jobs|locks)\b/g, '')}`;

const save = async (history: History, outcome: Outcome, folder: string, shrinks: boolean): Promise<void> => {
  const played = { ...history, steps: history.steps.slice(0, outcome.steps) };
  const saved = shrinks ? await shrink(played, async (smaller) => kindOf(await play(smaller)) === kindOf(outcome)) : played;
  const file = join(folder, `${history.seed}.json`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, `${formatHistory(saved)}\n`);
  console.log(`${shrinks ? `${formatHistory(saved)}\n` : ''}To replay it: npm run week -- --replay ${file}\n`);
};

const replay = async (source: string, folder: string, shrinks: boolean): Promise<boolean> => {
  const history: History = /^\d+$/.test(source) ? drawHistory(Number(source)) : JSON.parse(readFileSync(source, 'utf8'));
  const outcome = await play(history);
  const { journal, violation, ending } = outcome;
  console.log([JSON.stringify(history.deployment), ...journal].join('\n'));
  console.log(violation ? `FAILED (${violation.rule}): ${violation.message}` : `passed, and ${ending}`);
  if (violation && shrinks) await save(history, outcome, folder, true);
  return violation === undefined;
};

const search = async (
  seedOf: (run: number) => number,
  runs: number,
  minutes: number,
  folder: string,
  shrinks: boolean,
): Promise<boolean> => {
  const totals = new RunTotals();
  const report = (): void => {
    const cpuSeconds = Math.round(process.cpuUsage().user / 1e6);
    console.log(
      `${(performance.now() / 60_000).toFixed(1)} min, ${cpuSeconds} s of CPU, up to seed ${seedOf(totals.histories - 1)}: ${totals}`,
    );
  };
  for (let reportedAt = 0; totals.histories < runs && performance.now() < minutes * 60_000; await new Promise(setImmediate)) {
    const history = drawHistory(seedOf(totals.histories));
    const outcome = await play(history);
    totals.add(outcome);
    if (outcome.violation) {
      console.log(`seed ${history.seed} FAILED (${outcome.violation.rule}): ${outcome.violation.message}`);
      await save(history, outcome, folder, shrinks);
    }
    if (performance.now() - reportedAt < PROGRESS_INTERVAL_MS) continue;
    reportedAt = performance.now();
    report();
  }
  report();
  return totals.count('failed') === 0;
};

const main = async (): Promise<boolean> => {
  const { values } = parseArgs({ options: OPTIONS });
  if (values.help) console.log(HELP);
  else if (values.replay !== undefined) return replay(values.replay, values.out, values.shrink === true);
  else {
    const [seed, every, runs, minutes] = (['seed', 'every', 'runs', 'minutes'] as const).map((option) => numberOf(option, values[option]));
    return search((run) => seed! + run * every!, runs!, minutes!, values.out, !values['no-shrink']);
  }
  return true;
};

try {
  process.exitCode = (await main()) ? 0 : 1;
} catch (error) {
  console.error(`${(error as Error).message}. See --help`);
  process.exitCode = 2;
}
