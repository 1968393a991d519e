import type { World } from '@synod/core/simulation';
import { MembershipChangeQueue } from './membership-change-queue.js';
import { type Act, MAX_NODES, nodesOf } from './scenario.js';
import type { TraceReader } from './trace-reader.js';

/** A user action that changes the membership. */
export type MemberAct = Extract<Act, { readonly do: 'add' | 'remove' | 'replace' }>;

/** Simulates membership changes: adds machines to a running cluster, removes them and replaces them, as an operator would. */
export class MembershipActions {
  readonly #operator: MembershipChangeQueue;
  readonly #removed = new Set<string>();

  constructor(
    private readonly world: World,
    private readonly reader: TraceReader,
    private readonly initialNodes: readonly string[],
  ) {
    this.#operator = new MembershipChangeQueue(
      world,
      () => reader.members,
      (change) => reader.setPendingChange(world.now(), change),
    );
  }

  /** True if the node must start by joining the cluster, not as one of its initial members. */
  mustJoin(node: string): boolean {
    return !this.initialNodes.includes(node) || (this.world.wiped.has(node) && this.reader.haveMembersChanged);
  }

  apply(act: MemberAct): void {
    if (act.do === 'add') return this.#add();
    const { node } = act;
    if (this.#removed.has(node)) return;
    if (act.do === 'remove') return this.#remove(node);
    // The replacement is a new machine with the same name and no data.
    if (!this.reader.isWiped(node)) this.world.wipe(node);
    this.world.restart(node);
    this.#operator.enqueue({ what: `${node} is replaced`, changes: { replace: [node] } });
  }

  #add(): void {
    const { world, reader } = this;
    if (world.hosts.size - this.#removed.size >= MAX_NODES)
      return reader.addLine(world.now(), `cannot add a node: the limit is ${MAX_NODES}`);
    const node = nodesOf(world.hosts.size + 1).at(-1) as string;
    world.add(node);
    reader.addNode(node);
    world.restart(node);
    // A single-node cluster can grow only with `force`, because it will depend on the new node.
    this.#operator.enqueue({ what: `${node} joins`, changes: { add: [node], force: reader.members.length === 1 } });
  }

  #remove(node: string): void {
    this.#operator.cancelAdd(node);
    const done = (): void => {
      this.#removed.add(node);
      this.world.crash(node);
      this.reader.removeNode(this.world.now(), node);
    };
    this.#operator.enqueue({ what: `${node} leaves`, changes: { remove: [node] }, done });
  }
}
