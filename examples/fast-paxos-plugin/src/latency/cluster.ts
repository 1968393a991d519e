import { filter, firstValueFrom } from 'rxjs';
import {
  colocated,
  type Group,
  group,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  type ProtocolPart,
  type ReplicatedClient,
  type ReplicatesStateMachine,
  type RunningNode,
  startNode,
  state,
  tracing,
} from 'synod';
import { farAway } from './far-away.ts';

type Counters = Group<ReplicatedClient<number, number>>;
type Followers = [RunningNode, RunningNode, RunningNode, RunningNode];

/** On an overloaded machine, a command may take longer than the default deadline of 5 s. */
const LONG_DEADLINE = { deadline: 60_000 };

const counter = state({
  initial: { total: 0 },
  apply: (sum, add: number) => (sum.total += add),
  read: (sum) => sum.total,
});

/** Five nodes far from each other: one leads, and commands come from another. */
export class Cluster {
  private readonly counters: Counters;
  readonly leader: RunningNode;
  readonly others: Followers;

  private constructor(counters: Counters, leader: RunningNode, others: Followers) {
    this.counters = counters;
    this.leader = leader;
    this.others = others;
  }

  /** Resolves once a leader is elected and known to the node that submits commands. */
  static async start(protocol: ProtocolPart<ReplicatesStateMachine>, oneWayMs: number): Promise<Cluster> {
    const counters: Counters = group('counters', protocol, counter);
    const cluster = colocated(['a', 'b', 'c', 'd', 'e']);
    const network = new MemoryNetwork();
    const start = (self: string) =>
      startNode({ self, cluster }, memoryTransport(network), memoryStorage(), farAway(oneWayMs), tracing('rules'), counters);
    const nodes = await Promise.all(cluster.nodes.map(start));
    await nodes[0]!.of(counters).submit(0, LONG_DEADLINE);
    const isLeader = (node: RunningNode): boolean => node.status().groups.counters?.phase === 'active';
    const [leader] = nodes.filter(isLeader) as [RunningNode];
    const others = nodes.filter((node) => node !== leader) as Followers;
    for (const node of others) await node.of(counters).submit(0, LONG_DEADLINE);
    return new Cluster(counters, leader, others);
  }

  /** Submits a command, and resolves with its latency in ms. */
  async timeCommand(node: RunningNode): Promise<number> {
    const startedAt = performance.now();
    await node.of(this.counters).submit(1, LONG_DEADLINE);
    return performance.now() - startedAt;
  }

  /** The group status that the leader reports. */
  get status(): Readonly<Record<string, unknown>> {
    return this.leader.status().groups.counters ?? {};
  }

  /** Submits commands at `node` until the leader finds a gain, and opens the fast path. Does nothing if the protocol has none. */
  async openFastPath(node: RunningNode): Promise<void> {
    while (this.status.fast === false) await this.timeCommand(node);
  }

  /** Resolves once the fast path is closed. */
  async waitForClassicPath(): Promise<void> {
    if (this.status.fast !== true) return;
    await firstValueFrom(this.leader.status$.pipe(filter(({ groups }) => groups.counters?.fast !== true)));
  }

  async stop(): Promise<void> {
    await Promise.all([this.leader, ...this.others].map((node) => node.stop()));
  }
}
