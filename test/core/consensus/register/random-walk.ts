import { SeededRandom } from '@synod/core/simulation';
import { Bench, type Told } from './harness.js';

/** What happens on the way. */
export interface Walk {
  /** So many things happen, one at a time. */
  readonly steps: number;
  readonly cachedKeys: number;
}

const PROPOSERS = ['P1', 'P2', 'P3'];
const ACCEPTORS = ['a1', 'a2', 'a3'];
/** Of what lies on the wire, one of so many of the oldest comes next. */
const NEAR = 8;

interface Asked {
  readonly told: Told;
  /** The highest count that anybody was told before. */
  readonly after: number;
  heard: boolean;
}

/**
 * The roles of registers on a random way, with one key that proposers count up: messages come in any order, twice or never, and nodes die and begin
 * again. Then they are left in peace. Throws if somebody is told less than was known when he asked, if two are told the same, or if the count is not
 * one that all of this can have led to.
 */
export const wander = (seed: number, { steps, cachedKeys }: Walk): void => {
  const random = new SeededRandom(seed);
  const bench = new Bench({ cachedKeys });
  const asked: Asked[] = [];
  let known = 0;
  const counts = new Set<number>();
  const ask = (node: string): Asked => {
    const one = { told: bench.ask(node, (count: number | undefined) => (count ?? 0) + 1, undefined, 60_000), after: known, heard: false };
    asked.push(one);
    return one;
  };
  const hear = (): void => {
    for (const one of asked) {
      const { settlement } = one.told;
      if (one.heard || settlement === undefined) continue;
      one.heard = true;
      if (settlement.status !== 'done') continue;
      const count = (settlement.value as { readonly value: number }).value;
      if (count <= one.after) throw new Error(`Linearizable: ${count} told, after ${one.after} was known`);
      if (counts.has(count)) throw new Error(`ExactlyOnce: ${count} told twice`);
      counts.add(count);
      known = Math.max(known, count);
    }
  };
  const stray = (): void => {
    const all = bench.wire.take('*→*');
    const [one] = all.splice(random.below(Math.min(NEAR, all.length)), 1);
    if (one !== undefined && !random.chance(70)) {
      bench.wire.push(one);
      bench.deliver('*→*');
    }
    if (one !== undefined && random.chance(70)) bench.wire.push(one);
    for (const envelope of all) bench.wire.push(envelope);
  };
  for (let step = 0; step < steps; step++) {
    const what = random.below(1000);
    if (what < 800) stray();
    else if (what < 880) ask(random.pick(PROPOSERS));
    else if (what < 980) {
      bench.now += random.below(250);
      bench.fire(random.pick(PROPOSERS), random.chance(700) ? 'again k' : 'look');
    } else if (what < 990) bench.startProposer(random.pick(PROPOSERS));
    else bench.startAcceptor(random.pick(ACCEPTORS));
    hear();
  }
  const last = PROPOSERS.map(ask);
  for (let tries = 0; tries < 200 && last.some(({ heard }) => !heard); tries++) {
    bench.now += 100;
    for (const node of PROPOSERS) bench.fire(node, 'again k').fire(node, 'look').deliverAll(node);
    hear();
  }
  if (last.some(({ heard }) => !heard)) throw new Error('EventualProgress: not all are answered');
  if (known > asked.length) throw new Error(`ExactlyOnce: ${known} counted, ${asked.length} asked`);
};
