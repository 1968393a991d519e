import { ContainerModule } from 'inversify';
import type { RunningNode } from '../../api/node.js';
import { multiPaxos } from '../../consensus/multi-paxos/protocol.js';
import { memoryStorage } from '../../deployment/in-memory-modules.js';
import { startNode } from '../../node/start-node.js';
import { MemoryStorage } from '../../storage/memory-storage.js';
import { group, state } from '../../wiring/group.js';
import { TRANSPORT } from '../../wiring/injection-tokens.js';
import { colocated, type Topology } from '../../wiring/topology.js';
import { check } from '../assertions.js';
import type { TransportCases, TransportFixture } from './transport-fixture.js';

const counters = () =>
  group(
    'counters',
    // Small limits keep the messages within the frame size of any transport.
    multiPaxos({ commandBytes: 1_024, batchBytes: 4_096, resultBytes: 1_024 }),
    state({
      initial: { total: 0 },
      apply: (value, command: { add: number }) => {
        value.total += command.add;
        return value.total;
      },
      read: (value, _query: 'total') => value.total,
    }),
  );

/** Real nodes that run over the network of one test. */
class TestCluster {
  readonly counters = counters();
  readonly #running = new Set<RunningNode>();

  constructor(
    readonly fixture: TransportFixture,
    readonly cluster: Topology,
    readonly name: string,
    readonly deadline: number,
  ) {}

  async start(self: string, storage?: MemoryStorage, foreign?: string): Promise<RunningNode> {
    const transport = new ContainerModule(({ bind }) => {
      bind(TRANSPORT).toConstantValue(this.fixture.network.transport(self, foreign));
    });
    const parts = storage ? [memoryStorage(storage), this.counters] : [this.counters];
    const node = await startNode({ self, cluster: this.cluster, name: foreign ?? this.name }, transport, ...parts);
    this.#running.add(node);
    return node;
  }

  async stop(node: RunningNode): Promise<void> {
    this.#running.delete(node);
    await this.fixture.waiter.result(`node ${node.id} stops`, () => node.stop());
  }

  async stopAll(): Promise<void> {
    for (const node of [...this.#running]) await this.stop(node);
  }

  add(node: RunningNode, add: number): Promise<number> {
    return node.of(this.counters).submit({ add }, { deadline: this.deadline });
  }

  total(node: RunningNode): Promise<number> {
    return node.of(this.counters).query('total', { deadline: this.deadline });
  }
}

/** Registers the end-to-end conformance tests, which run a Multi-Paxos cluster over the transport. */
export const deploymentCases = (transportCases: TransportCases): void => {
  const cluster = 'conformance';
  const clients = transportCases.subject.capabilities.clients ? ['shop'] : [];

  transportCases.addTest('carries a deployment of three nodes, one of which starts again', { cluster, clients }, async (fixture) => {
    const deployment = new TestCluster(fixture, colocated(['a', 'b', 'c']), cluster, transportCases.timeoutMs);
    try {
      const storages = [new MemoryStorage(), new MemoryStorage(), new MemoryStorage()] as const;
      const [a, b, c] = (await Promise.all((['a', 'b', 'c'] as const).map((node, i) => deployment.start(node, storages[i])))) as [
        RunningNode,
        RunningNode,
        RunningNode,
      ];
      let sum = 0;
      const addAt = async (...nodes: RunningNode[]): Promise<void> => {
        for (const node of nodes) {
          sum += 1;
          const total = await deployment.add(node, 1);
          check(total === sum, `commands are executed exactly once: ${node.id} returned ${total} instead of ${sum}`);
        }
      };
      await addAt(a, b, c);
      await deployment.stop(c);
      // Restart node c before sending more commands. A new cluster cannot elect a leader until every acceptor, including c, has recorded
      // the candidate's data directory.
      const restarted = await deployment.start('c', storages[2]);
      await addAt(restarted, a, b);
      if (clients.length > 0) await addAt(await deployment.start('shop'));
      const total = await deployment.total(restarted);
      check(total === sum, `a node that started again reads ${total} and not ${sum}`);
    } finally {
      await deployment.stopAll();
    }
  });

  transportCases.addTest('isolates a deployment from a node of another deployment', { cluster }, async (fixture) => {
    const ours = new TestCluster(fixture, colocated(['a', 'b']), cluster, transportCases.timeoutMs);
    const theirs = new TestCluster(fixture, colocated(['a', 'b', 'c']), cluster, 500);
    try {
      const a = await ours.start('a', new MemoryStorage());
      const foreign = await theirs.start('c', new MemoryStorage(), 'another-deployment');
      const refused = theirs.add(foreign, 1_000).then(
        () => false,
        () => true,
      );
      const b = await ours.start('b', new MemoryStorage());
      check((await ours.add(a, 1)) === 1, 'the first command of a deployment finds its initial state');
      check((await ours.add(b, 1)) === 2, 'a node of another deployment changes nothing');
      check(await refused, 'a node of another deployment was answered');
      check((await ours.total(b)) === 2, 'a node of another deployment changed the state');
    } finally {
      await theirs.stopAll();
      await ours.stopAll();
    }
  });
};
