import { errorFrom } from '../../../errors.js';
import { type Outcome, readResults } from '../../../replication/batch.js';
import type { QueryOptions, SubmitOptions } from '../../../replication/client.js';
import type { BatchCodec, Codec } from '../../../replication/codec.js';
import { hasResult, outcomeFor, resultIn } from '../../../replication/exact-answers.js';
import type { StateMachineCodecs } from '../../../replication/state-machine.js';
import { isUndecodable } from '../../../replication/undecodable.js';
import type { ClientPort } from '../../../wiring/protocol.js';
import { type CallEnd, countCalls } from '../../call-meter.js';
import { consistencyOf, endOfCall, positionOf } from '../../call-options.js';
import { encodedWithin, resolveAs, resolveWith, type Settle } from '../../calls/settle.js';
import { type Doubtful, unknownOutcome } from '../../calls/unknown-outcome.js';
import type { StopErrors } from '../../stop-errors.js';
import type { Ask, Retry, Settled, Submit } from '../messages.js';
import { CommandCall, QueryCall, WaitingCalls } from './calls.js';
import { failure, refusal, type Trouble } from './outcomes.js';

/** What they need of their node. */
interface Door extends Pick<ClientPort, 'now' | 'soon' | 'obstacle' | 'failure' | 'meter'> {
  send(message: Submit | Retry | Ask): void;
}

type Call = CommandCall | QueryCall;

/**
 * Commands and queries of callers: turns them into messages to the proposer of this node, and its answers into results and typed errors. Those of a turn
 * leave as one message.
 */
export class LogCalls {
  /** All that a caller here was told is below it. */
  position = 0;
  readonly #waiting = new WaitingCalls();
  #commands: CommandCall[] = [];
  #queries: QueryCall[] = [];

  /** `validate` throws on a command that must not be sent; `commandBytes` is the largest one, encoded. */
  constructor(
    private readonly door: Door,
    private readonly codecs: StateMachineCodecs,
    private readonly validate: (command: unknown, now: number) => void,
    private readonly commandBytes: number,
    private readonly results: BatchCodec<unknown>,
  ) {}

  /** The proposer's outcome of calls. */
  settled({ calls, settlement, seen }: Settled): void {
    this.position = Math.max(this.position, seen);
    this.#measure(calls, 'status' in settlement ? (settlement.status === 'unknown' ? 'unknown' : 'refused') : 'done');
    if ('status' in settlement) this.#each(calls, (call) => call.settle.reject(this.#errorOf(settlement, call)));
    else if ('outcomes' in settlement) this.#tell(calls, settlement.outcomes);
    else this.#tellResults(calls, settlement.results);
  }

  /** The node stops or has failed: nobody answers any more. */
  stop(errors: StopErrors): void {
    const unsent = new Set<Call>([...this.#commands, ...this.#queries]);
    this.#commands = [];
    this.#queries = [];
    for (const call of this.#waiting.removeAll()) {
      if (unsent.has(call)) call.settle.reject(errors.stopped('before anything was sent; ask through another'));
      else if (call instanceof QueryCall) call.settle.reject(errors.stopped('before it could answer'));
      else call.settle.reject(errors.unknown('before the outcome was known; it may have happened'));
    }
  }

  // ── asking ─────────────────────────────────────────────────────────────────────────────────────────────────────────

  submit(command: unknown, { deadline }: SubmitOptions = {}, settle: Settle): Call {
    // A clock costs as much as half of all else here: one look is enough.
    const now = this.door.now();
    this.validate(command, now);
    const call = new CommandCall(
      encodedWithin(this.codecs.command, command, this.commandBytes, 'command'),
      endOfCall(now, deadline),
      settle,
    );
    call.begun = now;
    this.#sendSoon();
    this.#commands.push(call);
    this.#waiting.add(call);
    return call;
  }

  query(query: unknown, { deadline, consistency = 'linearizable', atLeast }: QueryOptions = {}, settle: Settle): Call {
    const now = this.door.now();
    const call = new QueryCall(
      encodedWithin(this.codecs.query, query, this.commandBytes, 'query'),
      endOfCall(now, deadline),
      settle,
      consistencyOf(consistency),
      positionOf(atLeast),
    );
    return this.#ask(call, now);
  }

  /** A linearizable read of bytes that no query has, and which sees everything below `slot`. `codec`: of the answer. */
  read(bytes: Uint8Array, deadline: number | undefined, slot: number, settle: Settle, codec?: Codec<unknown>): Call {
    const now = this.door.now();
    return this.#ask(new QueryCall(bytes, endOfCall(now, deadline), settle, 'linearizable', slot, codec), now);
  }

  /** Gives up the outcome, and does not stop the command. */
  leave(call: Call): void {
    this.#waiting.remove(call);
  }

  #ask(call: QueryCall, now: number): QueryCall {
    call.begun = now;
    this.#sendSoon();
    this.#queries.push(call);
    this.#waiting.add(call);
    return call;
  }

  /** After the code that runs now, so that all calls of this turn are together. */
  #sendSoon(): void {
    if (this.#commands.length === 0 && this.#queries.length === 0) this.door.soon(() => this.#send());
  }

  #send(): void {
    const commands = this.#commands;
    const queries = this.#queries;
    this.#commands = [];
    this.#queries = [];
    if (commands.length > 0) this.#hand({ kind: 'submit', calls: commands });
    if (queries.length > 0) this.#hand({ kind: 'ask', calls: queries });
  }

  #hand(message: Submit | Ask): void {
    try {
      this.door.send(message);
    } catch (error) {
      this.#each(message.calls, ({ settle }) => settle.reject(errorFrom(error)));
    }
  }

  // ── answering ──────────────────────────────────────────────────────────────────────────────────────────────────────

  /** All calls of a message are of one kind. */
  #measure(calls: Settled['calls'], end: CallEnd): void {
    const { meter } = this.door;
    if (meter === undefined) return;
    const now = this.door.now();
    const asked = calls.find((call) => call !== undefined) instanceof QueryCall ? 'read' : 'command';
    let waited = 0;
    for (const call of calls) {
      if (call === undefined || !this.#waiting.has(call)) continue;
      waited++;
      meter.duration(asked, now - call.begun);
    }
    if (waited > 0) countCalls(meter, asked, end, waited);
  }

  #tellResults(calls: Settled['calls'], bytes: Uint8Array): void {
    try {
      const results = readResults(bytes);
      if ('outcomes' in results) return this.#tell(calls, results.outcomes);
      const parts = this.results.split?.(results.together);
      if (parts !== undefined) return this.#each(calls, ({ settle }, i) => resolveWith(settle, this.codecs.result, parts[i] as Uint8Array));
      const values = this.results.decodeAll(results.together);
      this.#each(calls, ({ settle }, i) => settle.resolve(values[i]));
    } catch (error) {
      // Executed, but this version cannot read the results.
      this.#each(calls, ({ settle }) => settle.reject(errorFrom(error)));
    }
  }

  #tell(calls: Settled['calls'], outcomes: readonly Outcome[]): void {
    // A batch that could not be decoded has one outcome for all of its commands, and nothing of it happened.
    if (calls.length > outcomes.length) return this.#sendAlone(calls);
    this.#each(calls, (call, i) => {
      const told = outcomes[i] as Outcome;
      const isQuery = call instanceof QueryCall;
      const codec = isQuery ? (call.codec ?? this.codecs.answer) : this.codecs.result;
      const outcome = outcomeFor(codec, told);
      if (hasResult(outcome)) resolveAs(call.settle, () => resultIn(outcome, codec));
      else if (!this.#resendForOlderLog(call, outcome)) call.settle.reject(failure(outcome, isQuery, this.door));
    });
  }

  /** Returns true if the call was refused only because the log has an older format, and was sent again in the encoding of that format. */
  #resendForOlderLog(call: Call, outcome: Outcome): boolean {
    const { olderLogs } = call instanceof QueryCall ? this.codecs.query : this.codecs.command;
    if (!olderLogs?.cannotHold(call.bytes) || !isUndecodable(outcome)) return false;
    try {
      const bytes = olderLogs.downgrade(call.bytes);
      if (call instanceof QueryCall)
        this.#ask(new QueryCall(bytes, call.deadline, call.settle, call.consistency, call.atLeast), call.begun);
      else this.#sendAlone([this.#waitFor(new CommandCall(bytes, call.deadline, call.settle), call.begun)]);
    } catch (error) {
      call.settle.reject(errorFrom(error));
    }
    return true;
  }

  #waitFor(call: Call, begun: number): Call {
    call.begun = begun;
    this.#waiting.add(call);
    return call;
  }

  #sendAlone(calls: Settled['calls']): void {
    for (const call of calls) {
      if (!(call instanceof CommandCall) || !this.#waiting.has(call)) continue;
      call.isAlone = true;
      this.#sendSoon();
      this.#commands.push(call);
    }
  }

  /** Calls `settle` for those that still wait. */
  #each(calls: Settled['calls'], settle: (call: Call, index: number) => void): void {
    for (let i = 0; i < calls.length; i++) {
      const call = calls[i];
      if (call !== undefined && this.#waiting.remove(call)) settle(call, i);
    }
  }

  #errorOf(trouble: Trouble, call: Call): Error {
    return trouble.status === 'unknown'
      ? this.#unknown(trouble.reason, call as CommandCall, trouble.settledIn)
      : refusal(trouble, call, this.door);
  }

  /**
   * `retry$` of the error asks for the outcome of `call`. If it is used repeatedly, it asks through the last attempt, whose outcome is
   * unknown too.
   */
  #unknown(reason: string, call: CommandCall, settledIn?: number): Error {
    let asked = call;
    const later =
      settledIn === undefined
        ? ''
        : `, or may within ${Math.ceil(settledIn / 1000)} s; after that it will not, if a majority was up meanwhile`;
    const command: Doubtful<unknown> = {
      mayBe: `it may have happened${later}`,
      settledIn,
      ask: (settle, { deadline } = {}) => {
        const now = this.door.now();
        const next = new CommandCall(call.bytes, endOfCall(now, deadline), settle);
        next.begun = now;
        this.door.send({ kind: 'retry', call: next, unknown: asked });
        this.#waiting.add(next);
        asked = next;
        return () => this.#waiting.remove(next);
      },
    };
    return unknownOutcome(reason, command, this.door);
  }
}
