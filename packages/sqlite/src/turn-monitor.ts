import type { WriteTurnStatus } from '@synod/core';
import { nodeOf, type TurnState } from './statements/write-turn.js';

/** Measures on the local clock how long the holder of the write turn has had it without writing. */
export class TurnMonitor {
  #last: { readonly turn: TurnState; readonly heldSince: number; readonly expiresAt: number } | undefined;

  constructor(private readonly now: () => number) {}

  /** Call after each command. `time` is its log time. */
  applied(turn: TurnState, time: number): void {
    const last = this.#last;
    if (turn === last?.turn) return;
    const now = this.now();
    const continues = last?.turn.holder === turn.holder && last.turn.writes === turn.writes && time < last.turn.expiresAt;
    this.#last = { turn, heldSince: continues ? last.heldSince : now, expiresAt: now + turn.expiresAt - time };
  }

  /** Undefined if the turn is free, or its lease has expired. */
  get status(): WriteTurnStatus | undefined {
    if (this.#last === undefined) return undefined;
    const { turn, heldSince, expiresAt } = this.#last;
    const now = this.now();
    if (turn.holder === null || now >= expiresAt) return undefined;
    return { holder: nodeOf(turn.holder), heldMs: Math.round(now - heldSince), waiting: turn.queue.map(nodeOf) };
  }
}
