import type { Random } from '@synod/core';
import { SeededRandom } from '@synod/core/simulation';
import { Schedule } from './schedule.js';

/** What happens on the way. */
export interface Walk {
  /** As a schedule has them. */
  readonly nodes: string;
  readonly commands: number;
  /** Each touches one of so many keys. If there are several, nodes also tell each other on the way what they have saved, and so forget it. */
  readonly keys?: number;
  /** So many things happen, one at a time. */
  readonly steps: number;
  /** Instances that a node executes between two snapshots. */
  readonly snapshot?: number;
  /** Whether it is also asked how many commands were executed. */
  readonly reads?: boolean;
  /** One node may lose its disk; from then on others lead its commands. */
  readonly losesData?: boolean;
}

/** ms */
const PATIENCE = 20;

/**
 * The roles of Egalitarian Paxos on a random way: messages are delivered in any order, twice or never, nodes see to each other's commands,
 * die and begin again. Then they are left in peace. Throws if an invariant is violated, or if they do not all come to the same state, with
 * each command in it once at most, and none before one that was executed where it was submitted when the other began; or if somebody reads
 * less than was known when he began.
 */
export const wander = (
  seed: number,
  { nodes, commands, keys = 1, steps, snapshot = 1000, losesData = false, reads = false }: Walk,
): void => {
  const random = new SeededRandom(seed);
  // Who has no patience sees to others' commands while their fast path is still open.
  const s = new Schedule(nodes, { snapshot, patience: PATIENCE, retry: 100 * PATIENCE });
  const members = nodes.split(',');
  const submitted = new Map<string, { readonly node: string; readonly before: readonly string[] }>();
  const answered = (): readonly string[] =>
    [...submitted].filter(([command, { node }]) => s.executed.get(node)?.includes(command)).map(([command]) => command);
  const submit = (): void => {
    if (submitted.size === commands) return;
    const node = random.pick(members);
    const key = keys === 1 ? '' : `key ${random.below(keys)}`;
    const command = `${node}${submitted.size} ${key}`;
    submitted.set(command, { node, before: of(key, answered()) });
    s.submit(node, command, undefined, key);
  };
  /** What somebody was told last, or has seen executed. */
  let known = 0;
  const read = (): void => {
    const least = Math.max(known, answered().length);
    s.read(random.pick(members), (count) => {
      if (count < least) throw new Error(`Linearizable: ${count} read, after ${least} were known`);
      known = Math.max(known, count);
    });
  };
  /** Nothing reaches or leaves it for a while. */
  let away: string | undefined;
  const deliver = (): void => {
    const arriving = s.wire.filter(({ from, to }) => from.node === to.node || (from.node !== away && to.node !== away));
    const said = arriving[random.below(arriving.length)];
    if (said === undefined) return submit();
    if (!random.chance(100)) s.take((one) => one === said);
    if (!random.chance(100)) s.hand(said);
  };
  submit();
  submit();
  for (let step = 0; step < steps; step++) {
    const what = random.below(100);
    if (keys > 1 && random.chance(100)) s.fire(random.pick(members), 'tell', 'acceptor');
    if (what < 80) deliver();
    else if (what < 84) (reads && random.chance(600) ? read : submit)();
    else if (what < 88) away = random.chance(300) ? undefined : random.pick(members);
    else if (what < 94) s.see(random.pick(members), 40 * PATIENCE);
    else if (what < 98) resend(s, random, members);
    else if (losesData && random.chance(300)) {
      // One of them: the others must be a majority.
      losesData = false;
      s.restart(random.pick(members), 'lost');
    } else s.restart(random.pick(members));
  }
  const end = s.now + 60_000;
  const isDone = (): boolean =>
    members.every(
      (node) => s.gauges(node, 'acceptor').undecided === 0 && s.executed.get(node)?.length === s.executed.get(members[0] as string)?.length,
    );
  do s.runFor(1000);
  while (!isDone() && s.now < end);
  const [first = [], ...others] = s.executed.values();
  for (const other of others)
    for (const key of new Set(first.map(keyOf)))
      if (String(of(key, other)) !== String(of(key, first))) throw new Error(`ExecSame: one executed ${first}, another ${other}`);
  if (new Set(first).size < first.length) throw new Error(`ExactlyOnce: ${first}`);
  for (const [command, { before }] of submitted)
    for (const one of before)
      if (first.includes(command) && !first.slice(0, first.indexOf(command)).includes(one))
        throw new Error(`Linearizable: ${command} began after ${one} was answered, and comes first: ${first}`);
};

const keyOf = (command: string): string => command.slice(command.indexOf(' ') + 1);
const of = (key: string, commands: readonly string[]): readonly string[] => commands.filter((command) => keyOf(command) === key);

const resend = (s: Schedule, random: Random & SeededRandom, members: readonly string[]): void => {
  s.now += random.below(200 * PATIENCE);
  s.fire(random.pick(members), 'resend', 'leader');
};
