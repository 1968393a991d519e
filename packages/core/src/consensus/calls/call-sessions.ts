import { type ByteReader, ByteWriter } from '../../encoding/bytes.js';
import * as fields from '../../encoding/fields.js';
import { type CallOutcome, failedOutcome, outcomesField } from './call.js';

/** A batch of calls as stored in a log. */
export interface LoggedCalls {
  /** Whether the batch holds commands, or queries, which change nothing. */
  readonly type: 'command' | 'query';
  /** `life` is the random id of the sending proposer's incarnation, and `number` is the batch's number within it (`CallBatch.first`). */
  readonly life: number;
  readonly number: number;
  /** The proposer knows the outcomes of all its batches below this number (`BatchedCalls.floor`). */
  readonly floor: number;
  /** A lower bound on the log's length when the proposer's incarnation started. */
  readonly since: number;
  /** Timestamp from the proposer's clock, in ms since 1970. */
  readonly time: number;
  /** The encoded commands or queries. */
  readonly payloads: readonly Uint8Array[];
}

type NumberedBatch = Omit<LoggedCalls, 'type'>;

/** Max number of proposer incarnations with a session. Beyond it, the least recently used session is evicted. */
const MAX_SESSIONS = 10_000;

/** The session of one proposer incarnation. Immutable, so that a snapshot taken by `freeze` can share it. */
interface Session {
  /** The slot of the session's last command. */
  readonly used: number;
  /** The proposer no longer asks for the outcomes of commands below this number. */
  readonly floor: number;
  /** The outcomes that the proposer may still ask for, by command number. */
  readonly outcomes: ReadonlyMap<number, readonly CallOutcome[]>;
}

const NO_OUTCOMES: readonly CallOutcome[] = [];
const LOST: readonly CallOutcome[] = [
  failedOutcome('lost', 'this node was out of contact for too long, and it is no longer known whether the command took effect'),
];

/**
 * Session table for deduplication: the outcomes of each proposer's commands. It is part of the replicated state, so a command executes
 * once, however often it was sent.
 */
export class CallSessions {
  /** Sessions by incarnation, least recently used first. */
  #sessions = new Map<number, Session>();
  /** All evicted sessions had their last command below this slot. */
  #forgotten = 0;

  outcomesOf({ life, number }: Pick<LoggedCalls, 'life' | 'number'>): readonly CallOutcome[] | undefined {
    return this.#sessions.get(life)?.outcomes.get(number);
  }

  /** Returns the reply to the proposer of an executed command, or undefined if the proposer no longer asks for it. */
  answerTo(command: NumberedBatch): readonly CallOutcome[] | undefined {
    return this.outcomesOf(command) ?? (this.#isLost(command) ? LOST : undefined);
  }

  /** Returns true if the command is a late duplicate that its proposer no longer waits for. */
  isStale({ life, number }: NumberedBatch): boolean {
    return number < (this.#sessions.get(life)?.floor ?? 0);
  }

  /** Returns the outcomes of the command in `slot`. Executes it unless it was executed before, or that can no longer be determined. */
  run(command: NumberedBatch, slot: number, execute: () => readonly CallOutcome[]): readonly CallOutcome[] {
    const { life, number, floor } = command;
    const before = this.#sessions.get(life);
    if (number < (before?.floor ?? 0)) return NO_OUTCOMES;
    if (this.#isLost(command)) return LOST;
    const outcomes = before?.outcomes.get(number) ?? execute();
    const least = Math.max(before?.floor ?? 0, floor);
    const known = new Map([...(before?.outcomes ?? [])].filter(([other]) => other >= least)).set(number, outcomes);
    this.#sessions.delete(life);
    this.#sessions.set(life, { used: slot, floor: least, outcomes: known });
    if (this.#sessions.size > MAX_SESSIONS) this.#forgetOldest();
    return outcomes;
  }

  /**
   * Returns a function that rolls back the `run` of this command. Call `undo` before `run`. Roll back in reverse order, and then call
   * `order`.
   */
  undo({ life }: NumberedBatch): () => void {
    const [forgotten, before, [oldest]] = [this.#forgotten, this.#sessions.get(life), this.#sessions];
    return () => {
      this.#forgotten = forgotten;
      if (oldest !== undefined) this.#sessions.set(...oldest);
      if (before === undefined) this.#sessions.delete(life);
      else this.#sessions.set(life, before);
    };
  }

  order(): void {
    this.#sessions = new Map([...this.#sessions].sort(([, a], [, b]) => a.used - b.used));
  }

  /** Captures the current sessions, and returns a function that encodes them. Encoding is deferred because it is slow for many sessions. */
  freeze(): () => Uint8Array {
    const [forgotten, sessions] = [this.#forgotten, new Map(this.#sessions)];
    return () => {
      const plain = plainOf(forgotten, sessions);
      const writer = new ByteWriter(sessionsField.size(plain));
      sessionsField.write(plain, writer);
      return writer.bytes;
    };
  }

  /** Replaces all sessions with the encoded ones. */
  read(reader: ByteReader): void {
    const { forgotten, lives } = sessionsField.read(reader);
    this.#forgotten = forgotten;
    this.#sessions = new Map(
      lives.map(({ life, used, floor, known }) => [
        life,
        { used, floor, outcomes: new Map(known.map(({ number, outcomes }) => [number, outcomes.map(ownBytes)])) },
      ]),
    );
  }

  /** Returns true if the proposer's session was evicted, so that it is unknown whether the command was executed before. */
  #isLost({ life, since }: NumberedBatch): boolean {
    return !this.#sessions.has(life) && since < this.#forgotten;
  }

  #forgetOldest(): void {
    const [[life, { used }]] = this.#sessions as unknown as [[number, Session]];
    this.#sessions.delete(life);
    this.#forgotten = Math.max(this.#forgotten, used + 1);
  }
}

const plainOf = (forgotten: number, sessions: ReadonlyMap<number, Session>): StoredSessionTable => ({
  forgotten,
  lives: Array.from(sessions, ([life, { used, floor, outcomes }]) => ({
    life,
    used,
    floor,
    known: Array.from(outcomes, ([number, each]) => ({ number, outcomes: each })),
  })),
});

const ownBytes = ({ outcome, value }: CallOutcome): CallOutcome => ({ outcome, value: value.slice() });

interface StoredOutcomes {
  readonly number: number;
  readonly outcomes: readonly CallOutcome[];
}
interface StoredSession {
  readonly life: number;
  readonly used: number;
  readonly floor: number;
  readonly known: readonly StoredOutcomes[];
}
interface StoredSessionTable {
  readonly forgotten: number;
  readonly lives: readonly StoredSession[];
}

const sessionsField = fields.structure<StoredSessionTable>({
  forgotten: fields.index,
  lives: fields.list(
    fields.structure<StoredSession>({
      life: fields.index,
      used: fields.index,
      floor: fields.index,
      known: fields.list(fields.structure<StoredOutcomes>({ number: fields.index, outcomes: outcomesField }), 12),
    }),
    28,
  ),
});
