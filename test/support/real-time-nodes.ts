import { colocated, type JoinOptions, MemoryNetwork, type NodeOptions, type Part, type RunningNode, startNode } from '@synod/core';
import { onTestFinished } from 'vitest';

export interface RealTimeNodesOptions {
  /** The initial members, each with every role. Default: a, b and c. */
  readonly ids?: readonly string[];
  /** The name of the cluster. */
  readonly name?: string;
  /** The parts of each node. `network` is for `memoryTransport`. */
  readonly parts?: (id: string, network: MemoryNetwork) => readonly Part[];
  /** Replaces `startNode`, for a program that has a function of its own to start a node. */
  readonly startNode?: (options: NodeOptions | JoinOptions, ...parts: readonly Part[]) => Promise<RunningNode>;
}

/**
 * Starts nodes in the test's own process, and stops them when the test ends. It is for tests that await real I/O, which a `VirtualCluster`
 * cannot do, and that need the `RunningNode`, which a `ProcessCluster` cannot give. It injects no faults.
 *
 * Create it after the directories and servers that the nodes use, because a test's cleanup runs in reverse order.
 */
export class RealTimeNodes {
  readonly ids: readonly string[];
  /** The latest incarnation of each node, until `stop` or `stopAll` removes it. */
  readonly running = new Map<string, RunningNode>();
  readonly #network = new MemoryNetwork();
  readonly #options: RealTimeNodesOptions;

  constructor(options: RealTimeNodesOptions = {}) {
    this.#options = options;
    this.ids = options.ids ?? ['a', 'b', 'c'];
    onTestFinished(() => this.stopAll());
  }

  /** Starts a node, given its id or all its options. An id that is not in `ids` may join. `parts` precede the parts of every node. */
  async start(which: string | NodeOptions | JoinOptions, ...parts: readonly Part[]): Promise<RunningNode> {
    const options = typeof which === 'string' ? this.#optionsOf(which) : which;
    const start = this.#options.startNode ?? startNode;
    const node = await start(options, ...parts, ...(this.#options.parts?.(options.self, this.#network) ?? []));
    this.running.set(options.self, node);
    return node;
  }

  /** Starts nodes concurrently. Waits for every start before it rejects, so that no node starts after the cleanup. */
  async startAll(ids = this.ids): Promise<RunningNode[]> {
    const starting = ids.map((id) => this.start(id));
    await Promise.allSettled(starting);
    return Promise.all(starting);
  }

  node(id: string): RunningNode {
    const node = this.running.get(id);
    if (node === undefined) throw new Error(`node ${id} is not running`);
    return node;
  }

  /** Stops nodes gracefully and concurrently. Waits for every stop before it rejects. */
  async stop(...ids: readonly string[]): Promise<void> {
    const stopping = ids.map((id) => this.running.get(id)?.stop());
    await Promise.allSettled(stopping);
    for (const id of ids) this.running.delete(id);
    await Promise.all(stopping);
  }

  stopAll(): Promise<void> {
    return this.stop(...this.running.keys());
  }

  #optionsOf(self: string): NodeOptions {
    const { name } = this.#options;
    return { self, cluster: colocated(this.ids), joins: !this.ids.includes(self), ...(name !== undefined && { name }) };
  }
}
