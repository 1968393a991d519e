import { colocated } from '@synod/core';
import { multiPaxosInvariants, SeededRandom } from '@synod/core/simulation';
import { ScriptedCluster } from './scripted-cluster.js';

/** The parameters of a random walk. */
export interface Walk {
  readonly nodes: string;
  readonly commands: number;
  /** The number of random events. */
  readonly steps: number;
  readonly reads?: 'by lease';
}

/** Snapshots, checkpoints and truncation after a few commands. */
const SMALL = {
  election: { min: 150, max: 1500 },
  window: { slots: 4, bytes: 1 << 20 },
  snapshot: { slots: 6, bytes: 1024 },
  tail: 2,
} as const;

/** The next message is picked from this many of the oldest pending messages. */
const REORDER_WINDOW = 10;

class RandomCluster extends ScriptedCluster {
  /** Delivers, duplicates or drops one of the oldest messages. The probabilities are per mille. */
  deliverRandomly(random: SeededRandom, lost: number, doubled: number): void {
    const all = this.wire.take('*→*');
    const [one] = all.splice(random.below(Math.min(REORDER_WINDOW, all.length)), 1);
    for (const envelope of all) this.wire.push(envelope);
    if (one === undefined) return;
    if (random.chance(doubled)) this.wire.push(one);
    if (one.from.node === one.to.node || !random.chance(lost)) this.deliverNow(one);
  }
}

/**
 * Runs Multi-Paxos under random reordering, duplication, loss, partitions and crashes, and then without faults. Throws if an invariant is
 * violated, or unless all nodes converge on one list that has each command at the position reported to its caller.
 */
export const runRandomWalk = (seed: number, { nodes, commands, steps, reads }: Walk): void => {
  const random = new SeededRandom(seed);
  const members = [...nodes];
  const topology = colocated(members);
  const settings = { ...SMALL, ...(reads && { reads: 'lease' as const }) };
  const t = new RandomCluster({ topology, options: settings, newcomers: [], invariants: multiPaxosInvariants({ topology, settings }) });
  t.form().elect('A').deliverAll();
  const up = new Set(members);
  const submitted = new Map<number, string>();
  /** The greatest list length that any caller has observed. */
  let known = 0;
  const readAfter = new Map<number, number>();
  const call = (): void => {
    if (up.size === 0 || submitted.size >= commands) return;
    const node = random.pick([...up]);
    if (random.chance(300)) readAfter.set(t.query(node), known);
    else {
      const command = `c${submitted.size}`;
      submitted.set(t.submit(node, command), command);
    }
  };
  const collectOutcomes = (): void => {
    for (const { ticket, outcome } of t.outcomes.splice(0)) {
      if (outcome instanceof Error) continue;
      const length = Array.isArray(outcome) ? outcome.length : (outcome as number);
      const before = readAfter.get(ticket);
      if (before !== undefined && length < before) throw new Error(`Linearizable: ${length} read, after ${before} were known`);
      positions.set(ticket, length);
      known = Math.max(known, length);
    }
  };
  const positions = new Map<number, number>();
  for (let step = 0; step < steps; step++) {
    const draw = random.below(1000);
    if (draw < 800) t.deliverRandomly(random, 30, 30);
    else if (draw < 900) t.wait(random.below(random.pick([5, 50, 300])));
    else if (draw < 970) call();
    else if (draw < 985) {
      t.heal();
      const isolated = random.pick(members);
      if (random.chance(600)) t.cut(`${isolated as 'A'}→*`, `*→${isolated as 'A'}`);
    } else {
      const node = random.pick(members);
      if (up.delete(node)) t.crash(node);
      else t.start(node) && up.add(node);
    }
    collectOutcomes();
  }
  t.heal();
  for (const node of members) if (!up.has(node)) t.start(node);
  const last = members.map((node) => t.submit(node, `last ${node}`, 20_000));
  const lists = () => members.map((node) => String(t.applied(node)));
  const isDone = (): boolean => last.every((ticket) => positions.has(ticket)) && new Set(lists()).size === 1;
  for (let tries = 0; tries < 100 && !isDone(); tries++) {
    t.runFor(200);
    collectOutcomes();
  }
  const [text = '', other] = new Set(lists());
  if (other !== undefined) throw new Error(`EventualProgress: one has ${text}, another ${other}`);
  const list = text.split(',');
  if (new Set(list).size < list.length) throw new Error(`ExactlyOnce: ${list}`);
  for (const ticket of last) if (!positions.has(ticket)) throw new Error('EventualProgress: not all are answered');
  for (const [ticket, command] of submitted) {
    const position = positions.get(ticket);
    if (position !== undefined && list[position - 1] !== command)
      throw new Error(`${command} was acknowledged at position ${position}: ${list}`);
  }
};
