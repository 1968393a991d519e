import { type ActorContext, type Address, type Effects, type NextStatePart, type StatePart, StateTransfers } from '@synod/core/consensus';
import { type Command, sizeOf } from '../command.js';
import type { CatchUpRequest, CatchUpResponse, SpeculativeMessage } from '../messages.js';
import type { SpeculativePaxosOptions } from '../options.js';
import { hashesFrom } from './hash-chained-log.js';
import type { SpeculativeLog } from './speculative-log.js';

/** Catch-up for lagging acceptors: sends the chosen commands that they lack, or a snapshot if these commands have been truncated. */
export class CatchUpProtocol {
  readonly #transfers: StateTransfers;

  constructor(
    context: ActorContext,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly options: SpeculativePaxosOptions,
    private readonly log: SpeculativeLog,
  ) {
    this.#transfers = new StateTransfers(context, effects, options.retry);
  }

  /** Requests the commands after the local chosen prefix. `view` is the view that this acceptor reports being in. */
  request(peer: Address, view = this.log.viewState.view): void {
    this.effects.send(peer, { kind: 'lack', view, chosen: this.log.chosen });
  }

  /** Answers a catch-up request. The leader of the view may also send commands that are not chosen yet. */
  serve({ view, chosen: first }: CatchUpRequest, requester: Address, isLeader: boolean): void {
    const { history, viewState, chosen } = this.log;
    if (first < history.first) return this.#transfers.sendSnapshot(requester, () => this.log.freeze().pieces);
    const before = history.hashAt(first);
    if (before === undefined) return;
    if (first < chosen && (!isLeader || view === viewState.view || history.bytesFrom(first) > this.options.windowBytes)) {
      const commands = history.from(first).slice(0, chosen - first);
      return this.effects.send(requester, { kind: 'facts', first, before, commands: prefixThatFits(commands, this.options.windowBytes) });
    }
    if (isLeader) this.effects.send(requester, this.log.startViewMessageFrom(first));
  }

  onResponse({ first, before, commands }: CatchUpResponse, from: Address): void {
    const { history, viewState, isInstalling } = this.log;
    if (isInstalling || history.hashAt(first) !== before) return;
    const end = first + commands.length;
    // Ignore a reply with no new commands, without requesting more: a request is already in flight, and a second one would make everything
    // arrive twice.
    if (end <= this.log.chosen) return;
    if (history.hashAt(end) !== hashesFrom(before, commands).at(-1)) this.log.replace(viewState, first, commands);
    this.log.markChosen(end);
    this.request(from);
  }

  onSnapshotPart(message: StatePart, from: Address): void {
    const pieces = this.#transfers.receivePart(message, from);
    if (pieces !== undefined) this.log.installIfAhead(pieces);
  }

  sendNextPart(message: NextStatePart, from: Address): void {
    this.#transfers.sendNextPart(message, from);
  }
}

/** Returns the leading commands that fit in `bytes`, but at least one. */
const prefixThatFits = (commands: readonly Command[], bytes: number): readonly Command[] => {
  let left = bytes;
  const end = commands.findIndex((command) => (left -= sizeOf(command)) < 0);
  return end < 0 ? commands : commands.slice(0, Math.max(1, end));
};
