import { between } from './delay-distributions.js';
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
export class RollingUpgradeOperator {
  readonly #upgraded = new Set<string>();

  /** Returns true if this incarnation of a node runs the new program. All nodes start with the old one. */
  runsNewProgram({ id, incarnation }: Pick<NodeParts, 'id' | 'incarnation'>): boolean {
    // A node's first start (`incarnation` is 1) means that a new simulation run has begun, so reset the node to the old program.
    if (incarnation === 1) this.#upgraded.delete(id);
    return this.#upgraded.has(id);
  }

  /**
   * Performs the rolling upgrade during a simulation; pass it as `Subject.operate`. Nodes that still run the old program when the faults
   * end are upgraded then.
   */
  readonly operate = (world: World): (() => void) => {
    const random = world.random.split('programs');
    const rollbackEndsAt = world.now() + ROLLBACK_PHASE_MS(random);
    let ended = false;
    const change = (): void => {
      if (ended) return;
      const node = world.now() < rollbackEndsAt ? this.#pickNode(world, random) : this.#nodesOnOldProgram(world)[0];
      if (node !== undefined) this.#switchAndRestart(world, node);
      world.scheduler.schedule(change, NODE_UPGRADE_DELAY_MS(random));
    };
    world.scheduler.schedule(change, NODE_UPGRADE_DELAY_MS(random));
    return () => {
      ended = true;
      for (const node of this.#nodesOnOldProgram(world)) this.#switchAndRestart(world, node);
    };
  };

  /**
   * Switches a node between the old and the new program, from its next start on. Returns false for a rollback that is not allowed: once all
   * members are upgraded, or while a member is down that may have seen them all upgraded.
   */
  switchProgram(world: World, node: string): boolean {
    const mayRollBack = world.members.every((id) => world.host(id).running) && world.members.some((id) => !this.#upgraded.has(id));
    if (this.#upgraded.has(node) && !mayRollBack) return false;
    this.#toggleProgram(node);
    return true;
  }

  /**
   * Picks a random node to upgrade or roll back. Returns undefined if a member is down, or if no member other than the picked node runs the
   * old program.
   */
  #pickNode(world: World, random: SeededRandom): string | undefined {
    const node = random.pick(world.options.nodes);
    const areAllRunning = world.members.every((id) => world.host(id).running);
    const old = world.members.filter((id) => !this.#upgraded.has(id));
    return areAllRunning && old.some((id) => id !== node) ? node : undefined;
  }

  #nodesOnOldProgram(world: World): readonly string[] {
    return world.options.nodes.filter((id) => !this.#upgraded.has(id));
  }

  #toggleProgram(node: string): void {
    if (!this.#upgraded.delete(node)) this.#upgraded.add(node);
  }

  #switchAndRestart(world: World, node: string): void {
    this.#toggleProgram(node);
    world.crash(node, 'kill');
    world.restartSoon(node);
  }
}
