import { type ByteReader, ByteWriter } from '../../encoding/bytes.js';
import * as fields from '../../encoding/fields.js';
import { because, type CallOutcome, outcomesField } from './call.js';

/** A batch of calls, as a log has it. */
export interface LoggedCalls {
  /** Queries change nothing. */
  readonly type: 'command' | 'query';
  /** The life of the proposer that it comes from, which is random, and its number there (`CallBatch.first`). */
  readonly life: number;
  readonly number: number;
  /** The proposer knows the outcome of all its batches below it (`BatchedCalls.floor`). */
  readonly floor: number;
  /** How long the log was, at least, when that life began. */
  readonly since: number;
  /** ms since 1970, by the clock of the proposer. */
  readonly time: number;
  /** Each command or query, encoded. */
  readonly payloads: readonly Uint8Array[];
}

type Numbered = Omit<LoggedCalls, 'type'>;

/** Lives of proposers that are known. Of more, the one that was heard least lately is forgotten. */
const MOST_LIVES = 10_000;

/** Never changed, but replaced: what is frozen keeps it. */
interface Session {
  /** The slot of its last command. */
  readonly used: number;
  /** Nobody asks any more for the outcomes of commands below it. */
  readonly floor: number;
  /** By number, what came of its commands whose outcomes it may still ask for. */
  readonly outcomes: ReadonlyMap<number, readonly CallOutcome[]>;
}

const NOTHING: readonly CallOutcome[] = [];
const LOST: readonly CallOutcome[] = [
  because('lost', 'this node was silent for too long, and it is no longer known whether this happened'),
];

/** What came of the commands of each proposer: part of the replicated state, so that each happens once, however often it was sent. */
export class CallSessions {
  /** In the order of their last commands. */
  #sessions = new Map<number, Session>();
  /** Lives that were forgotten had their last commands below it. */
  #forgotten = 0;

  outcomesOf({ life, number }: Pick<LoggedCalls, 'life' | 'number'>): readonly CallOutcome[] | undefined {
    return this.#sessions.get(life)?.outcomes.get(number);
  }

  /** What its proposer is told, once it is executed; undefined if that does not ask any more. */
  answerTo(command: Numbered): readonly CallOutcome[] | undefined {
    return this.outcomesOf(command) ?? (this.#isLost(command) ? LOST : undefined);
  }

  /** Whether it is so old that nobody waits for it: a late copy. */
  isStale({ life, number }: Numbered): boolean {
    return number < (this.#sessions.get(life)?.floor ?? 0);
  }

  /** What came of the command in `slot`: it is executed, unless it was before, or nobody knows whether it was. */
  run(command: Numbered, slot: number, execute: () => readonly CallOutcome[]): readonly CallOutcome[] {
    const { life, number, floor } = command;
    const before = this.#sessions.get(life);
    if (number < (before?.floor ?? 0)) return NOTHING;
    if (this.#isLost(command)) return LOST;
    const outcomes = before?.outcomes.get(number) ?? execute();
    const least = Math.max(before?.floor ?? 0, floor);
    const known = new Map([...(before?.outcomes ?? [])].filter(([other]) => other >= least)).set(number, outcomes);
    this.#sessions.delete(life);
    this.#sessions.set(life, { used: slot, floor: least, outcomes: known });
    if (this.#sessions.size > MOST_LIVES) this.#forgetOldest();
    return outcomes;
  }

  /** Before `run` of this command: what takes that back, if all later ones have been taken back. Then `order` must follow. */
  undo({ life }: Numbered): () => void {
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

  /** All of it as it is now, to be encoded if it is needed: that takes long where there are many. */
  freeze(): () => Uint8Array {
    const [forgotten, sessions] = [this.#forgotten, new Map(this.#sessions)];
    return () => {
      const plain = plainOf(forgotten, sessions);
      const writer = new ByteWriter(sessionsField.size(plain));
      sessionsField.write(plain, writer);
      return writer.bytes;
    };
  }

  /** Replaces all of it. */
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

  /** Its proposer is not known any more, so neither is whether it was executed before. */
  #isLost({ life, since }: Numbered): boolean {
    return !this.#sessions.has(life) && since < this.#forgotten;
  }

  #forgetOldest(): void {
    const [[life, { used }]] = this.#sessions as unknown as [[number, Session]];
    this.#sessions.delete(life);
    this.#forgotten = Math.max(this.#forgotten, used + 1);
  }
}

const plainOf = (forgotten: number, sessions: ReadonlyMap<number, Session>): Plain => ({
  forgotten,
  lives: Array.from(sessions, ([life, { used, floor, outcomes }]) => ({
    life,
    used,
    floor,
    known: Array.from(outcomes, ([number, each]) => ({ number, outcomes: each })),
  })),
});

const ownBytes = ({ outcome, value }: CallOutcome): CallOutcome => ({ outcome, value: value.slice() });

interface Known {
  readonly number: number;
  readonly outcomes: readonly CallOutcome[];
}
interface Life {
  readonly life: number;
  readonly used: number;
  readonly floor: number;
  readonly known: readonly Known[];
}
interface Plain {
  readonly forgotten: number;
  readonly lives: readonly Life[];
}

const sessionsField = fields.structure<Plain>({
  forgotten: fields.index,
  lives: fields.list(
    fields.structure<Life>({
      life: fields.index,
      used: fields.index,
      floor: fields.index,
      known: fields.list(fields.structure<Known>({ number: fields.index, outcomes: outcomesField }), 12),
    }),
    28,
  ),
});
