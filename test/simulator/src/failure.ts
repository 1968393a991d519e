import { join } from 'node:path';
import { type History, type Run, shrink, simulate } from '@synod/core/simulation';
import { HISTORY_DEFAULTS } from '../../../packages/core/dist/simulation/simulation-types.js';
import { type Failure, subjectOf } from './campaign.js';
import { log } from './log.js';
import { FAULT_KINDS, type SimulateOptions } from './options.js';
import { save } from './play.js';
import { lookAt, RECORDING } from './recorded.js';
import { savedFrom } from './saved-history.js';
import { verdictIn } from './verdict.js';
import { turn } from './yield-event-loop.js';

/** The maximum time for shrinking a failing history, in ms. */
const MAX_SHRINK_MS = 30_000;
/** The number of trailing transcript lines that are printed. */
const LINES_SHOWN = 60;

type Setting = Pick<SimulateOptions, 'protocol' | 'kinds' | 'out' | 'mutant'>;

/** Prints a failure and the command that reproduces it, then shrinks the history and saves the result. */
export const reportFailure = async ({ size, history, run }: Failure, setting: Setting): Promise<void> => {
  const { protocol, mutant } = setting;
  log(`\n${verdictIn(run)}\n`);
  log(`replay:     ${commandFor(size, history, setting)}`);
  const subject = subjectOf(protocol, size);
  const begun = performance.now();
  const hasTime = (): boolean => performance.now() - begun < MAX_SHRINK_MS;
  const happen = async (less: History): Promise<Run> => {
    await turn();
    return simulate({ ...subject, ...less });
  };
  const shrunk = run.verdict.verdict === 'violated' ? await shrink(history, run, happen, hasTime) : undefined;
  const least = shrunk?.history ?? { ...history, plan: run.plan };
  if (shrunk !== undefined) log(`shrunk:     ${comparison(run, history, least)}, in ${shrunk.tried} histories`);
  const directory = join(setting.out, `${protocol}-${size}-${history.seed}`);
  const saved = savedFrom({ protocol, nodes: size, ...(mutant !== undefined && { mutant }) }, least);
  try {
    const { last, recording } = save(saved, directory, LINES_SHOWN);
    log(`saved:      ${directory}: schedule.json, transcript.txt, trace.jsonl, history.jsonl, ${RECORDING}`);
    log(lookAt(recording));
    log(`play again: npm run simulate -- --replay ${join(directory, 'schedule.json')}\n`);
    log(last.join('\n'));
  } catch (error) {
    // A failure to save must neither lose the finding nor end the campaign.
    log(`NOT SAVED:  ${(error as Error).message}; --out names another directory. What it would hold as schedule.json:`);
    log(JSON.stringify(saved));
  }
  log(`\n${verdictIn(shrunk?.run ?? run)}`);
};

/** Returns the command that reproduces this history. It includes the fault kinds, because they affect which faults the seed draws. */
const commandFor = (size: number, history: History, { protocol, kinds, mutant }: Setting): string => {
  const { seed, duration, clients } = { ...HISTORY_DEFAULTS, ...history };
  return [
    `npm run simulate -- --protocol ${protocol} --nodes ${size} --seed ${seed} --runs 1 --duration ${duration / 1000} --clients ${clients}`,
    ...(FAULT_KINDS.every((kind) => kinds.includes(kind)) ? [] : [`--faults ${kinds.join(',') || 'none'}`]),
    ...(mutant === undefined ? [] : [`--mutant ${mutant}`]),
  ].join(' ');
};

const comparison = ({ plan }: Run, longer: History, shorter: History): string => {
  const [before, after] = [
    { ...HISTORY_DEFAULTS, ...longer },
    { ...HISTORY_DEFAULTS, ...shorter },
  ];
  return [
    `${plan.length} faults to ${after.plan?.length ?? 0}`,
    `${before.clients} clients to ${after.clients}`,
    `${before.duration / 1000} s to ${after.duration / 1000} s`,
  ].join(', ');
};
