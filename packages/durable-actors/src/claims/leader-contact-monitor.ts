import type { RuntimeContext } from '../context/runtime-context.js';

/**
 * Detects that this host is cut off from a working leader: its replica advances, through a peer, while its node knows no leader. Each step
 * of a turn then takes about twice as long as on another host. During an election, the replica does not advance.
 */
export class LeaderContactMonitor {
  isCutOff = false;
  /** The number of commands in the replica when this node was first seen without a leader. */
  #commandsAtLoss: number | undefined;

  constructor(private readonly context: RuntimeContext) {}

  tick(): void {
    const { directory, replica, obstacle } = this.context;
    const { appliedCommands } = replica.tables;
    const lacksLeader = (this.isCutOff || directory.hasDownPeer) && obstacle?.() !== undefined;
    this.#commandsAtLoss = lacksLeader ? (this.#commandsAtLoss ?? appliedCommands) : undefined;
    this.isCutOff = appliedCommands > (this.#commandsAtLoss ?? appliedCommands);
  }
}
