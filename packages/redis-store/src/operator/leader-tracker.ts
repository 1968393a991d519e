import type { NodeEvent } from '@synod/core';
import type { EventView } from '@synod/core/internal/text';
import { compareParsedBallots, type ParsedBallot, parseBallotText } from './parse-ballot.js';

/** Tracks the current leader from the events of all nodes. The highest ballot wins, no matter which node reports it. */
export class LeaderTracker {
  #highest: ParsedBallot = { era: 0, round: 0, node: '' };

  /** `changed` is called with the first leader, and at every change of leader. */
  constructor(private readonly changed: (leader: string) => void) {}

  /** The current leader; empty until there is one. */
  get leader(): string {
    return this.#highest.node;
  }

  onEvent(nodeEvent: NodeEvent): void {
    const { event, ballot } = nodeEvent as EventView;
    if (event !== 'leading' && event !== 'following') return;
    const reported = parseBallotText(String(ballot));
    if (reported === undefined || compareParsedBallots(reported, this.#highest) < 0) return;
    const isNewLeader = reported.node !== this.leader;
    this.#highest = reported;
    if (isNewLeader) this.changed(reported.node);
  }
}
