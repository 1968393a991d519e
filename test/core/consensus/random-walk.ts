import { colocated } from '@synod/core';
import { multiPaxosInvariants, SeededRandom } from '@synod/core/simulation';
import { ScriptedCluster } from './scripted-cluster.js';

/** What happens on the way. */
export interface Walk {
  readonly nodes: string;
  readonly commands: number;
  /** So many things happen, one at a time. */
  readonly steps: number;
  readonly reads?: 'by lease';
}

/** Snapshots, checkpoints and truncation after a few commands. */
const SMALL = {
  election: { least: 150, most: 1500 },
  window: { slots: 4, bytes: 1 << 20 },
  snapshot: { slots: 6, bytes: 1024 },
  tail: 2,
} as const;

/** Of what lies on the wire, one of so many of the oldest comes next. */
const NEAR = 10;

class Wandering extends ScriptedCluster {
  /** One of the oldest messages arrives, and perhaps not only once; or it is lost. */
  stray(random: SeededRandom, lost: number, doubled: number): void {
    const all = this.wire.take('*→*');
    const [one] = all.splice(random.below(Math.min(NEAR, all.length)), 1);
    for (const envelope of all) this.wire.push(envelope);
    if (one === undefined) return;
    if (random.chance(doubled)) this.wire.push(one);
    if (one.from.node === one.to.node || !random.chance(lost)) this.hand(one);
  }
}

/**
 * The roles of Multi-Paxos on a random way: messages come in any order, twice or never, and nodes are cut off, die and begin again. Then they are left
 * in peace. Throws if an invariant is violated, or if they do not all come to the same list, with every command where its caller was told.
 */
export const wander = (seed: number, { nodes, commands, steps, reads }: Walk): void => {
  const random = new SeededRandom(seed);
  const members = [...nodes];
  const topology = colocated(members);
  const settings = { ...SMALL, ...(reads && { reads: 'lease' as const }) };
  const t = new Wandering({ topology, options: settings, newcomers: [], invariants: multiPaxosInvariants({ topology, settings }) });
  t.form().elect('A').deliverAll();
  const up = new Set(members);
  const asked = new Map<number, string>();
  /** What somebody was told last. */
  let known = 0;
  const readAfter = new Map<number, number>();
  const ask = (): void => {
    if (up.size === 0 || asked.size >= commands) return;
    const node = random.pick([...up]);
    if (random.chance(300)) readAfter.set(t.query(node), known);
    else {
      const command = `c${asked.size}`;
      asked.set(t.submit(node, command), command);
    }
  };
  const hear = (): void => {
    for (const { ticket, outcome } of t.told.splice(0)) {
      if (outcome instanceof Error) continue;
      const length = Array.isArray(outcome) ? outcome.length : (outcome as number);
      const before = readAfter.get(ticket);
      if (before !== undefined && length < before) throw new Error(`Linearizable: ${length} read, after ${before} were known`);
      places.set(ticket, length);
      known = Math.max(known, length);
    }
  };
  const places = new Map<number, number>();
  for (let step = 0; step < steps; step++) {
    const what = random.below(1000);
    if (what < 800) t.stray(random, 30, 30);
    else if (what < 900) t.wait(random.below(random.pick([5, 50, 300])));
    else if (what < 970) ask();
    else if (what < 985) {
      t.heal();
      const away = random.pick(members);
      if (random.chance(600)) t.cut(`${away as 'A'}→*`, `*→${away as 'A'}`);
    } else {
      const node = random.pick(members);
      if (up.delete(node)) t.crash(node);
      else t.start(node) && up.add(node);
    }
    hear();
  }
  t.heal();
  for (const node of members) if (!up.has(node)) t.start(node);
  const last = members.map((node) => t.submit(node, `last ${node}`, 20_000));
  const lists = () => members.map((node) => String(t.applied(node)));
  const isDone = (): boolean => last.every((ticket) => places.has(ticket)) && new Set(lists()).size === 1;
  for (let tries = 0; tries < 100 && !isDone(); tries++) {
    t.runFor(200);
    hear();
  }
  const [text = '', other] = new Set(lists());
  if (other !== undefined) throw new Error(`EventualProgress: one has ${text}, another ${other}`);
  const list = text.split(',');
  if (new Set(list).size < list.length) throw new Error(`ExactlyOnce: ${list}`);
  for (const ticket of last) if (!places.has(ticket)) throw new Error('EventualProgress: not all are answered');
  for (const [ticket, command] of asked) {
    const place = places.get(ticket);
    if (place !== undefined && list[place - 1] !== command) throw new Error(`${command} was told place ${place}: ${list}`);
  }
};
