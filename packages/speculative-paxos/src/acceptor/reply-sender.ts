import type { ActorContext, Effects } from '@synod/core/consensus';
import type { Command } from '../command.js';
import type { SpeculativeMessage } from '../messages.js';
import type { Hash } from './history.js';
import type { Log } from './log.js';

/** Sends proposers the outcomes of their commands, with the quorum of matching replies that each needs. */
export class ReplySender {
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly log: Log,
  ) {}

  /** Sends the outcome of the executed command in `slot` to its proposer. */
  tell(slot: number): void {
    const { history, place, chosen } = this.log;
    const command = history.at(slot);
    const outcomes = this.log.answerTo(command);
    if (outcomes === undefined) return;
    const byMajority = place.order === 'leader' || slot < place.began;
    const needs = slot < chosen ? 'nobody else' : byMajority ? 'majority' : 'fast quorum';
    const { life, number, origin } = command;
    const hash = history.hashAt(slot + 1) as Hash;
    const proposer = this.context.address('proposer', origin);
    this.effects.send(proposer, { kind: 'executed', life, number, view: place.view, slot, hash, needs, outcomes });
  }

  /** Sends the outcome of a command that was chosen so long ago that its slot has been truncated. */
  tellForgotten({ life, number, origin }: Command): void {
    const outcomes = this.log.outcomesOf({ life, number }) ?? [];
    const proposer = this.context.address('proposer', origin);
    const { view } = this.log.place;
    this.effects.send(proposer, { kind: 'executed', life, number, view, slot: 0, hash: 0, needs: 'nobody else', outcomes });
  }
}
