import type { WriteTurnStatus } from '@synod/core';
import { nodeOf, type WriteTurnState } from './statements/write-turn-state.js';

/** Measures on the local clock how long a node has held the write turn without writing, for status reports. */
export class WriteTurnMonitor {
  #last: { readonly turn: WriteTurnState; readonly heldSince: number; readonly expiresAt: number } | undefined;

  constructor(private readonly now: () => number) {}

  /** Updates the measurement; call it after each applied command. `time` is the command's timestamp in the log. */
  onApplied(turn: WriteTurnState, time: number): void {
    const last = this.#last;
    if (turn === last?.turn) return;
    const now = this.now();
    const continues = last?.turn.holder === turn.holder && last.turn.writes === turn.writes && time < last.turn.expiresAt;
    this.#last = { turn, heldSince: continues ? last.heldSince : now, expiresAt: now + turn.expiresAt - time };
  }

  /** The holder of the write turn and the waiting nodes, or undefined if the turn is free or its lease has expired. */
  get status(): WriteTurnStatus | undefined {
    if (this.#last === undefined) return undefined;
    const { turn, heldSince, expiresAt } = this.#last;
    const now = this.now();
    if (turn.holder === null || now >= expiresAt) return undefined;
    return { holder: nodeOf(turn.holder), heldMs: Math.round(now - heldSince), waiting: turn.queue.map(nodeOf) };
  }
}
