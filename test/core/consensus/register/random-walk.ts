import { SeededRandom } from '@synod/core/simulation';
import { type CallResult, ScriptedRegisters } from './scripted-registers.js';

/** The parameters of a random walk. */
export interface Walk {
  /** The number of random events. */
  readonly steps: number;
  readonly cachedKeys: number;
}

const PROPOSERS = ['P1', 'P2', 'P3'];
const ACCEPTORS = ['a1', 'a2', 'a3'];
/** The next message to arrive is one of this many oldest ones. */
const REORDERING_WINDOW = 8;

interface Asked {
  readonly result: CallResult;
  /** The highest count that any caller had received when this call started. */
  readonly after: number;
  isChecked: boolean;
}

/**
 * Runs a random schedule in which proposers increment one key. Messages are reordered, duplicated and lost, and nodes restart. Then the
 * faults stop. Throws if a result is stale or duplicated, if a call never settles, or if the count exceeds the number of calls.
 */
export const runRandomWalk = (seed: number, { steps, cachedKeys }: Walk): void => {
  const random = new SeededRandom(seed);
  const script = new ScriptedRegisters({ cachedKeys });
  const asked: Asked[] = [];
  let known = 0;
  const counts = new Set<number>();
  const ask = (node: string): Asked => {
    const one = {
      result: script.ask(node, (count: number | undefined) => (count ?? 0) + 1, undefined, 60_000),
      after: known,
      isChecked: false,
    };
    asked.push(one);
    return one;
  };
  const checkResults = (): void => {
    for (const one of asked) {
      const { settlement } = one.result;
      if (one.isChecked || settlement === undefined) continue;
      one.isChecked = true;
      if (settlement.status !== 'done') continue;
      const count = (settlement.value as { readonly value: number }).value;
      if (count <= one.after) throw new Error(`Linearizable: ${count} returned, after ${one.after} was known`);
      if (counts.has(count)) throw new Error(`ExactlyOnce: ${count} returned twice`);
      counts.add(count);
      known = Math.max(known, count);
    }
  };
  const deliverOne = (): void => {
    const all = script.wire.take('*→*');
    const [one] = all.splice(random.below(Math.min(REORDERING_WINDOW, all.length)), 1);
    if (one !== undefined && !random.chance(70)) {
      script.wire.push(one);
      script.deliver('*→*');
    }
    if (one !== undefined && random.chance(70)) script.wire.push(one);
    for (const envelope of all) script.wire.push(envelope);
  };
  for (let step = 0; step < steps; step++) {
    const roll = random.below(1000);
    if (roll < 800) deliverOne();
    else if (roll < 880) ask(random.pick(PROPOSERS));
    else if (roll < 980) {
      script.now += random.below(250);
      script.fire(random.pick(PROPOSERS), random.chance(700) ? 'again k' : 'look');
    } else if (roll < 990) script.startProposer(random.pick(PROPOSERS));
    else script.startAcceptor(random.pick(ACCEPTORS));
    checkResults();
  }
  const last = PROPOSERS.map(ask);
  for (let tries = 0; tries < 200 && last.some(({ isChecked }) => !isChecked); tries++) {
    script.now += 100;
    for (const node of PROPOSERS) script.fire(node, 'again k').fire(node, 'look').deliverAll(node);
    checkResults();
  }
  if (last.some(({ isChecked }) => !isChecked)) throw new Error('EventualProgress: not all are answered');
  if (known > asked.length) throw new Error(`ExactlyOnce: ${known} counted, ${asked.length} asked`);
};
