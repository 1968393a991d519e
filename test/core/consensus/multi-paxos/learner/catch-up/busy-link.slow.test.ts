import { colocated, group, multiPaxos, stateMachine, topology } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

const MBIT_PER_SECOND = 5;
const LINK_BYTES_PER_SECOND = MBIT_PER_SECOND * 125_000;
/** The writes use 60% of the link. */
const [COMMAND, COMMANDS_PER_SECOND] = [new Uint8Array(37_500), 10];
const STATE_BYTES = 6_000_000;
/** The time in which the rest of the link carries the state. */
const IDEAL_MS = (1000 * STATE_BYTES) / (LINK_BYTES_PER_SECOND - COMMAND.length * COMMANDS_PER_SECOND);

/** A counter whose snapshot has a short header, and then padding in chunks of `chunkBytes`. */
const paddedCounter = (chunkBytes: number) => {
  const padding = Array.from<Uint8Array>({ length: Math.round(STATE_BYTES / chunkBytes) }).fill(new Uint8Array(chunkBytes));
  let count = 0;
  return {
    apply: (_: Uint8Array) => ++count,
    query: () => count,
    snapshot: () => [new Uint8Array(Float64Array.of(count).buffer), ...padding],
    restore: ([header]: Iterable<Uint8Array>) => {
      count = new Float64Array(Uint8Array.from(header as Uint8Array).buffer)[0] as number;
    },
  };
};

type Receiver = 'joining member' | 'restarted voter' | 'read replica';

/** A cluster in which `d` has just started, lacks the whole state, and receives everything over slow links. */
class CopyingCluster extends VirtualCluster {
  /** The events of `d` about snapshots. */
  readonly copies: string[] = [];
  readonly #archive;

  constructor(receiver: Receiver, { chunkBytes = 256 * 1024, overtaking = false } = {}) {
    const settings = { snapshot: { slots: 1000, bytes: 2_000_000 }, tail: 3 };
    const archive = group(
      'archive',
      multiPaxos(settings),
      stateMachine(() => paddedCounter(chunkBytes)),
    );
    const topologies = {
      'joining member': colocated(['a', 'b', 'c']),
      'restarted voter': colocated(['a', 'b', 'd']),
      'read replica': topology({ a: ['*'], b: ['*'], c: ['*'], d: ['proposer', 'learner'] }),
    };
    super({ topology: topologies[receiver], parts: [archive], network: { ...calm, delay: always(1) } });
    this.#archive = archive;
    this.startAll();
    if (receiver !== 'joining member') this.crash('d').run(2000);
    // `d` asks a first. As the leader, a sends the copy and the writes over one link.
    if (this.leader() !== 'a') void this.node(this.leader()).transferLeadership({ to: 'a' });
    this.runUntil(() => this.node('a').status().groups.archive?.leader === 'a');
    for (let i = 0; i < 30; i++) this.outcome(this.node('a').of(archive).submit$(new Uint8Array(500_000)));
    this.run(5000);
    this.network.bandwidthOf = (_, to) => (to === 'd' ? { mbitPerSecond: MBIT_PER_SECOND, overtaking } : undefined);
    this.start('d', { joins: receiver === 'joining member' }).events$.subscribe(({ event }) => {
      if (event.startsWith('snapshot ')) this.copies.push(event);
    });
    if (receiver === 'joining member')
      this.node('a')
        .members.change$({ add: ['d'] })
        .subscribe({ error: () => {} });
  }

  /** The number of slots by which `d` trails `a`. */
  get lag(): number {
    const [ahead = 0, behind = 0] = ['a', 'd'].map((id) => this.node(id).status().groups.archive?.applied);
    return ahead - behind;
  }

  /** Writes at the fixed rate, until `isDone` or for `ms`. */
  write(ms: number, isDone = (): boolean => false): void {
    for (const end = this.scheduler.now() + ms; this.scheduler.now() < end && !isDone(); this.run(1000 / COMMANDS_PER_SECOND))
      this.node('a').of(this.#archive).submit$(COMMAND).subscribe();
  }
}

const ONE_COPY = ['snapshot transfer', 'snapshot installed'];

test.each(['joining member', 'restarted voter', 'read replica'] as const)(
  'a %s on a busy link catches up with one copy, in little more time than the link needs',
  (receiver) => {
    const cluster = new CopyingCluster(receiver);
    cluster.write(1.3 * IDEAL_MS, () => cluster.lag <= 2);
    expect(cluster.copies).toEqual(ONE_COPY);
    expect(cluster.lag).toBeLessThanOrEqual(2);
  },
);

test('a read replica copies at the full speed of its link, also if the short end of each chunk overtakes its first fragment', () => {
  const cluster = new CopyingCluster('read replica', { chunkBytes: 300_000, overtaking: true });
  cluster.write((1100 * STATE_BYTES) / LINK_BYTES_PER_SECOND);
  expect(cluster.copies).toEqual(ONE_COPY);
});
