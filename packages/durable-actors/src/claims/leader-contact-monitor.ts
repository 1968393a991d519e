import type { RuntimeContext } from '../context/runtime-context.js';

/**
 * Detects that this host is cut off from a working leader: its replica advances, through a peer, while its node knows no leader. Each step
 * of a turn then takes about twice as long as on another host, so calls are directed there. During an election, the replica does not advance.
 *
 * The host keeps serving, because its messages cannot move to another host while it renews the claim of a long turn or a task.
 */
export class LeaderContactMonitor {
  /** The number of commands in the replica when this node was first seen without a leader. */
  #commandsAtLoss: number | undefined;

  constructor(private readonly context: RuntimeContext) {}

  /** Returns true if this host is cut off. */
  tick(): boolean {
    const { directory, replica, obstacle } = this.context;
    const { appliedCommands } = replica.tables;
    const lacksLeader = (directory.isAvoided || directory.hasDownPeer) && obstacle?.() !== undefined;
    this.#commandsAtLoss = lacksLeader ? (this.#commandsAtLoss ?? appliedCommands) : undefined;
    return appliedCommands > (this.#commandsAtLoss ?? appliedCommands);
  }
}
