import type { Random } from '@synod/core';
import { SeededRandom } from '@synod/core/simulation';
import { Schedule } from './schedule.js';

/** The parameters of a random walk. */
export interface Walk {
  /** The node names, separated by commas. */
  readonly nodes: string;
  readonly commands: number;
  /** The number of distinct keys. With several keys, nodes also exchange progress reports, and so truncate their logs. */
  readonly keys?: number;
  /** The number of random events. */
  readonly steps: number;
  /** Instances that a node executes between two snapshots. */
  readonly snapshot?: number;
  /** True if callers also read the number of executed commands. */
  readonly reads?: boolean;
  /** True if one node may lose its disk, after which it forwards its commands. */
  readonly losesData?: boolean;
}

const RECOVERY_TIMEOUT_MS = 20;

/**
 * Runs a random schedule of Egalitarian Paxos. Messages are reordered, duplicated and lost, and nodes restart and recover each other's
 * instances. Then the faults stop. Throws if an invariant is violated, the nodes diverge, a command is executed twice, or the history is
 * not linearizable.
 */
export const runRandomWalk = (
  seed: number,
  { nodes, commands, keys = 1, steps, snapshot = 1000, losesData = false, reads = false }: Walk,
): void => {
  const random = new SeededRandom(seed);
  // The short timeout makes nodes recover instances whose fast path is still open.
  const s = new Schedule(nodes, { snapshot, timeout: RECOVERY_TIMEOUT_MS, retry: 100 * RECOVERY_TIMEOUT_MS });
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
  /** The highest count that a read has returned. */
  let known = 0;
  const read = (): void => {
    const least = Math.max(known, answered().length);
    s.read(random.pick(members), (count) => {
      if (count < least) throw new Error(`Linearizable: ${count} read, after ${least} were known`);
      known = Math.max(known, count);
    });
  };
  /** The node that is currently cut off. */
  let isolated: string | undefined;
  const deliver = (): void => {
    const arriving = s.wire.filter(({ from, to }) => from.node === to.node || (from.node !== isolated && to.node !== isolated));
    const envelope = arriving[random.below(arriving.length)];
    if (envelope === undefined) return submit();
    if (!random.chance(100)) s.take((one) => one === envelope);
    if (!random.chance(100)) s.deliverEnvelope(envelope);
  };
  submit();
  submit();
  for (let step = 0; step < steps; step++) {
    const roll = random.below(100);
    if (keys > 1 && random.chance(100)) s.fire(random.pick(members), 'tell', 'acceptor');
    if (roll < 80) deliver();
    else if (roll < 84) (reads && random.chance(600) ? read : submit)();
    else if (roll < 88) isolated = random.chance(300) ? undefined : random.pick(members);
    else if (roll < 94) s.expireRecoveryTimer(random.pick(members), 40 * RECOVERY_TIMEOUT_MS);
    else if (roll < 98) resend(s, random, members);
    else if (losesData && random.chance(300)) {
      // Only one node may lose its data, because the others must be a majority.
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
      if (String(of(key, other)) !== String(of(key, first))) throw new Error(`SameExecutionOrder: one executed ${first}, another ${other}`);
  if (new Set(first).size < first.length) throw new Error(`ExactlyOnce: ${first}`);
  for (const [command, { before }] of submitted)
    for (const one of before)
      if (first.includes(command) && !first.slice(0, first.indexOf(command)).includes(one))
        throw new Error(`Linearizable: ${command} began after ${one} was answered, and comes first: ${first}`);
};

const keyOf = (command: string): string => command.slice(command.indexOf(' ') + 1);
const of = (key: string, commands: readonly string[]): readonly string[] => commands.filter((command) => keyOf(command) === key);

const resend = (s: Schedule, random: Random & SeededRandom, members: readonly string[]): void => {
  s.now += random.below(200 * RECOVERY_TIMEOUT_MS);
  s.fire(random.pick(members), 'resend', 'leader');
};
