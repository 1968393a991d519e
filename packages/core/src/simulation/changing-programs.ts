import { between } from './delay.js';
import type { NodeParts } from './host.js';
import type { SeededRandom } from './seeded-random.js';
import type { World } from './world.js';

/** Delay in ms between changing the program of one node and the next. */
const NODE_UPGRADE_DELAY_MS = between(50, 500);
/** Duration in ms of the initial phase, in which nodes may also be rolled back to the old program. */
const ROLLBACK_PHASE_MS = between(0, 2500);

/**
 * Simulates a rolling upgrade from one program to the next, node by node. At first nodes may also be rolled back, as long as at least one
 * member runs the old program. Then every node is upgraded for good. After any fault, a node restarts with the program that it had.
 */
export class ChangingPrograms {
  readonly #next = new Set<string>();

  /** Returns true if this incarnation of a node runs the new program. All nodes start with the old one. */
  runsNext({ id, life }: Pick<NodeParts, 'id' | 'life'>): boolean {
    // A first incarnation starts a new history, so clear any state left from the previous one.
    if (life === 1) this.#next.delete(id);
    return this.#next.has(id);
  }

  /** The operator to pass as `Subject.operate`. Nodes that still run the old program when the faults end are upgraded then. */
  readonly operate = (world: World): (() => void) => {
    const random = world.random.split('programs');
    const goOnAt = world.now() + ROLLBACK_PHASE_MS(random);
    let ended = false;
    const change = (): void => {
      if (ended) return;
      const node = world.now() < goOnAt ? this.#anyOf(world, random) : this.#oldIn(world)[0];
      if (node !== undefined) this.#replace(world, node);
      world.scheduler.schedule(change, NODE_UPGRADE_DELAY_MS(random));
    };
    world.scheduler.schedule(change, NODE_UPGRADE_DELAY_MS(random));
    return () => {
      ended = true;
      for (const node of this.#oldIn(world)) this.#replace(world, node);
    };
  };

  /**
   * Makes the node's next incarnation run the other program. Returns false if it must keep its program: rollback is not allowed once all
   * members are upgraded, or while a member is down that may have observed that.
   */
  change(world: World, node: string): boolean {
    const mayGoBack = world.members.every((id) => world.host(id).running) && world.members.some((id) => !this.#next.has(id));
    if (this.#next.has(node) && !mayGoBack) return false;
    this.#turn(node);
    return true;
  }

  /** Picks a random node whose program to change. Returns undefined if a member is down, or if no other member runs the old program. */
  #anyOf(world: World, random: SeededRandom): string | undefined {
    const node = random.pick(world.options.nodes);
    const isWhole = world.members.every((id) => world.host(id).running);
    const old = world.members.filter((id) => !this.#next.has(id));
    return isWhole && old.some((id) => id !== node) ? node : undefined;
  }

  #oldIn(world: World): readonly string[] {
    return world.options.nodes.filter((id) => !this.#next.has(id));
  }

  #turn(node: string): void {
    if (!this.#next.delete(node)) this.#next.add(node);
  }

  #replace(world: World, node: string): void {
    this.#turn(node);
    world.crash(node, 'kill');
    world.restartSoon(node);
  }
}
