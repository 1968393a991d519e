import type { ActorContext, Effects } from '@synod/core/consensus';
import type { Command } from '../command.js';
import type { SpeculativeMessage } from '../messages.js';
import type { Hash } from './hash-chained-log.js';
import type { SpeculativeLog } from './speculative-log.js';

/**
 * Sends proposers the outcomes of their commands. Each reply says how many matching replies the proposer needs before it may use the
 * outcome.
 */
export class ReplySender {
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly log: SpeculativeLog,
  ) {}

  /**
   * Sends the results of the command executed in `slot` to its proposer, with the quorum of matching replies that the proposer must wait
   * for.
   */
  sendOutcome(slot: number): void {
    const { history, viewState, chosen } = this.log;
    const command = history.at(slot);
    const outcomes = this.log.outcomesToSend(command);
    if (outcomes === undefined) return;
    const byMajority = viewState.order === 'leader' || slot < viewState.began;
    const needs = slot < chosen ? 'nobody else' : byMajority ? 'majority' : 'fast quorum';
    const { incarnation, number, origin } = command;
    const hash = history.hashAt(slot + 1) as Hash;
    const proposer = this.context.address('proposer', origin);
    this.effects.send(proposer, { kind: 'executed', incarnation, number, view: viewState.view, slot, hash, needs, outcomes });
  }

  /** Sends the outcome of a command that was chosen so long ago that its slot has been truncated. */
  sendCompactedOutcome({ incarnation, number, origin }: Command): void {
    const outcomes = this.log.outcomesOf({ incarnation, number }) ?? [];
    const proposer = this.context.address('proposer', origin);
    const { view } = this.log.viewState;
    this.effects.send(proposer, { kind: 'executed', incarnation, number, view, slot: 0, hash: 0, needs: 'nobody else', outcomes });
  }
}
