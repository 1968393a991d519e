import { type ByteReader, ByteWriter } from '../../encoding/byte-reader-writer.js';
import * as fields from '../../encoding/field-codecs.js';
import { type CallOutcome, failedOutcome, outcomesField } from './call-messages.js';

/** A batch of calls as stored in a log. */
export interface LoggedCalls {
  /** Whether the batch holds commands, or queries, which change nothing. */
  readonly type: 'command' | 'query';
  /** A random id that the proposer draws at each start. Together with `number`, it identifies the batch. */
  readonly incarnation: number;
  /** The number of the batch's first call (`CallBatch.first`). */
  readonly number: number;
  /** The proposer has received the outcomes of all its batches below this number (`BatchedCalls.floor`), so replicas may discard them. */
  readonly floor: number;
  /**
   * A lower bound on the log's length when the proposer's process started. If replicas have no deduplication session for the proposer, this
   * shows whether it is new or its session may have been evicted.
   */
  readonly since: number;
  /** Timestamp from the proposer's clock, in ms since 1970. */
  readonly time: number;
  /** The encoded commands or queries. */
  readonly payloads: readonly Uint8Array[];
}

type NumberedBatch = Omit<LoggedCalls, 'type'>;

/** Max number of deduplication sessions, one per run of a proposer. Beyond it, the least recently used session is evicted. */
const MAX_SESSIONS = 10_000;

/**
 * The deduplication record for one run of a proposer: the outcomes of its recent batches. Immutable, so that a snapshot taken by `freeze`
 * can share it.
 */
interface Session {
  /** The log slot of this proposer's most recently executed batch, by which the least recently used session is identified. */
  readonly used: number;
  /** The proposer no longer asks for the outcomes of batches whose first call number is below this one, so they can be discarded. */
  readonly floor: number;
  /** The stored outcomes of executed batches, by the number of each batch's first call, kept to answer the proposer's retries. */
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
  /** One deduplication session for each process run of a proposer, keyed by the run's random id, least recently used first. */
  #sessions = new Map<number, Session>();
  /**
   * A log slot above the last command of every evicted deduplication session. A proposer that started at or after this slot is known to be
   * new, rather than evicted, if it has no session.
   */
  #evictedBelow = 0;

  outcomesOf({ incarnation, number }: Pick<LoggedCalls, 'incarnation' | 'number'>): readonly CallOutcome[] | undefined {
    return this.#sessions.get(incarnation)?.outcomes.get(number);
  }

  /** Returns the outcomes to send to the proposer of an executed command, or undefined if the proposer no longer asks for them. */
  answerTo(command: NumberedBatch): readonly CallOutcome[] | undefined {
    return this.outcomesOf(command) ?? (this.#isLost(command) ? LOST : undefined);
  }

  /** Returns true if this batch is a delayed duplicate: its proposer has already reported that it no longer needs the batch's outcome. */
  isStale({ incarnation, number }: NumberedBatch): boolean {
    return number < (this.#sessions.get(incarnation)?.floor ?? 0);
  }

  /**
   * Executes the command in `slot` at most once, and returns its outcomes. A duplicate gets the stored outcomes. If the proposer's session
   * was evicted, duplicates cannot be detected, so the command is not executed.
   */
  run(command: NumberedBatch, slot: number, execute: () => readonly CallOutcome[]): readonly CallOutcome[] {
    const { incarnation, number, floor } = command;
    const before = this.#sessions.get(incarnation);
    if (number < (before?.floor ?? 0)) return NO_OUTCOMES;
    if (this.#isLost(command)) return LOST;
    const outcomes = before?.outcomes.get(number) ?? execute();
    const newFloor = Math.max(before?.floor ?? 0, floor);
    const retained = new Map([...(before?.outcomes ?? [])].filter(([other]) => other >= newFloor)).set(number, outcomes);
    this.#sessions.delete(incarnation);
    this.#sessions.set(incarnation, { used: slot, floor: newFloor, outcomes: retained });
    if (this.#sessions.size > MAX_SESSIONS) this.#evictOldest();
    return outcomes;
  }

  /**
   * Call before `run` executes a batch speculatively. Returns a function that rolls back the batch's changes to the session table. Roll
   * batches back in reverse order, and then call `order` to re-sort the sessions by last use.
   */
  undo({ incarnation }: NumberedBatch): () => void {
    const [forgotten, before, [oldest]] = [this.#evictedBelow, this.#sessions.get(incarnation), this.#sessions];
    return () => {
      this.#evictedBelow = forgotten;
      if (oldest !== undefined) this.#sessions.set(...oldest);
      if (before === undefined) this.#sessions.delete(incarnation);
      else this.#sessions.set(incarnation, before);
    };
  }

  order(): void {
    this.#sessions = new Map([...this.#sessions].sort(([, a], [, b]) => a.used - b.used));
  }

  /** Captures the current sessions, and returns a function that encodes them. Encoding is deferred because it is slow for many sessions. */
  freeze(): () => Uint8Array {
    const [forgotten, sessions] = [this.#evictedBelow, new Map(this.#sessions)];
    return () => {
      const plain = toStoredTable(forgotten, sessions);
      const writer = new ByteWriter(sessionsField.size(plain));
      sessionsField.write(plain, writer);
      return writer.bytes;
    };
  }

  /** Restores the deduplication sessions from a snapshot, replacing all current ones. */
  read(reader: ByteReader): void {
    const { forgotten, lives } = sessionsField.read(reader);
    this.#evictedBelow = forgotten;
    this.#sessions = new Map(
      lives.map(({ incarnation, used, floor, known }) => [
        incarnation,
        { used, floor, outcomes: new Map(known.map(({ number, outcomes }) => [number, outcomes.map(copyOutcome)])) },
      ]),
    );
  }

  /** Returns true if the proposer's deduplication session may have been evicted, so that this batch could be an undetectable duplicate. */
  #isLost({ incarnation, since }: NumberedBatch): boolean {
    return !this.#sessions.has(incarnation) && since < this.#evictedBelow;
  }

  #evictOldest(): void {
    const [[incarnation, { used }]] = this.#sessions as unknown as [[number, Session]];
    this.#sessions.delete(incarnation);
    this.#evictedBelow = Math.max(this.#evictedBelow, used + 1);
  }
}

const toStoredTable = (forgotten: number, sessions: ReadonlyMap<number, Session>): StoredSessionTable => ({
  forgotten,
  lives: Array.from(sessions, ([incarnation, { used, floor, outcomes }]) => ({
    incarnation,
    used,
    floor,
    known: Array.from(outcomes, ([number, each]) => ({ number, outcomes: each })),
  })),
});

const copyOutcome = ({ outcome, value }: CallOutcome): CallOutcome => ({ outcome, value: value.slice() });

interface StoredOutcomes {
  readonly number: number;
  readonly outcomes: readonly CallOutcome[];
}
interface StoredSession {
  readonly incarnation: number;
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
      incarnation: fields.index,
      used: fields.index,
      floor: fields.index,
      known: fields.list(fields.structure<StoredOutcomes>({ number: fields.index, outcomes: outcomesField }), 12),
    }),
    28,
  ),
});
