import { type ActorContext, type Address, type Effects, type NextStatePart, type StatePart, StateTransfers } from '@synod/core/consensus';
import { type Command, sizeOf } from '../command.js';
import type { CatchUpRequest, CatchUpResponse, SpeculativeMessage } from '../messages.js';
import type { SpeculativePaxosOptions } from '../options.js';
import { hashesFrom } from './history.js';
import type { Log } from './log.js';

/** Catch-up for lagging acceptors: sends the chosen commands that they lack, or a snapshot if these commands have been truncated. */
export class CatchUp {
  readonly #transfers: StateTransfers;

  constructor(
    context: ActorContext,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly options: SpeculativePaxosOptions,
    private readonly log: Log,
  ) {
    this.#transfers = new StateTransfers(context, effects, options.retry);
  }

  /** Requests the commands after the local chosen prefix. `view` is the view that this acceptor reports being in. */
  ask(of: Address, view = this.log.place.view): void {
    this.effects.send(of, { kind: 'lack', view, chosen: this.log.chosen });
  }

  /** Answers a catch-up request. If this acceptor `leads` its view, it may also send commands that are not chosen yet. */
  help({ view, chosen: first }: CatchUpRequest, asker: Address, leads: boolean): void {
    const { history, place, chosen } = this.log;
    if (first < history.first) return this.#transfers.help(asker, () => this.log.freeze().pieces);
    const before = history.hashAt(first);
    if (before === undefined) return;
    if (first < chosen && (!leads || view === place.view || history.bytesFrom(first) > this.options.windowBytes)) {
      const commands = history.from(first).slice(0, chosen - first);
      return this.effects.send(asker, { kind: 'facts', first, before, commands: someOf(commands, this.options.windowBytes) });
    }
    if (leads) this.effects.send(asker, this.log.enterFrom(first));
  }

  facts({ first, before, commands }: CatchUpResponse, from: Address): void {
    const { history, place, isInstalling } = this.log;
    if (isInstalling || history.hashAt(first) !== before) return;
    const end = first + commands.length;
    // Ignore a stale reply, since the rest was already requested. With two requests in flight, everything would arrive twice.
    if (end <= this.log.chosen) return;
    if (history.hashAt(end) !== hashesFrom(before, commands).at(-1)) this.log.replace(place, first, commands);
    this.log.learn(end);
    this.ask(from);
  }

  part(message: StatePart, from: Address): void {
    const pieces = this.#transfers.part(message, from);
    if (pieces !== undefined) this.log.installIfAhead(pieces);
  }

  nextPart(message: NextStatePart, from: Address): void {
    this.#transfers.nextPart(message, from);
  }
}

/** Returns the leading commands that fit in `bytes`, but at least one. */
const someOf = (commands: readonly Command[], bytes: number): readonly Command[] => {
  let left = bytes;
  const end = commands.findIndex((command) => (left -= sizeOf(command)) < 0);
  return end < 0 ? commands : commands.slice(0, Math.max(1, end));
};
