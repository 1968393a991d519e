import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { ByteReader } from '../../../encoding/bytes.js';
import type { Threw } from '../../../replication/commands.js';
import type { Entry } from '../../../replication/entry.js';
import { type LookAhead, type PassedOver, passedOverField } from '../../../replication/passed-over.js';
import type { Replica } from '../../../replication/replica.js';
import { astray, placeOf, tellThrew, threwAlone, threwLater } from '../../../replication/thrown.js';
import { recordOf, unknownRecord } from '../../record.js';
import type { Roster } from '../members/roster.js';
import type { Found, HasExecuted, MultiPaxosMessage, ThrowsAt } from '../messages.js';
import type { CrashGuard } from '../quarantine/crash-guard.js';

/** The part of the crash guard that remembers a throw across a restart. */
export type ThrowGuard = Pick<CrashGuard, 'threwBefore' | 'recordThrow' | 'withdrawThrow' | 'isWriting' | 'quarantineThrowing'>;

/** The kind of its records. */
const ASTRAY = 1;

/** What a learner has executed and others have passed over, as its records say. Throws `StorageError` and `MalformedError`. */
export const astrayIn = (records: Iterable<Uint8Array>): readonly PassedOver[] =>
  Array.from(records, (record) => {
    const reader = new ByteReader(record);
    const kind = reader.u8();
    if (kind !== ASTRAY) throw unknownRecord(kind);
    return passedOverField.read(reader);
  });

/** The batch below which this learner waits. */
interface Held {
  readonly slot: number;
  /** When it began to wait. */
  readonly since: number;
  readonly ahead: LookAhead;
  /** It waits for what the log says up to this slot; without it, until the log says something. */
  readonly upTo?: number;
  /** What the state machine throws at; undefined if that was not tried. */
  readonly threw?: readonly Threw[];
  /** What each node said last: whether it throws at the same commands, and counts. */
  readonly said: Map<string, boolean>;
  /** Whether another node has executed the batch, or throws at other commands. */
  isDisputed: boolean;
}

/**
 * What becomes of a batch at which the state machine throws: the log says in a later slot which of its commands have no effect. So it is the same
 * for whoever executes the log, now or after a restart, by this program or by one that was repaired.
 *
 * A learner that throws waits below the batch, and tells the others. Once it knows that a phase-1 quorum of acceptors' nodes throw at the same
 * commands, it asks the leader to say so in the log. A node does not count for that if it
 *
 * - has executed the batch: if it has answered the callers, or the others are no such quorum, who throws is alone with it, and stops;
 * - has found the batch in its log when it started. An earlier program may have executed it, and told its caller so; each phase-1 quorum has a
 *   node that knows of it. It does count if it has recorded that the batch threw when it was new.
 *
 * If too few nodes count, but none is known to have executed the batch, it is quarantined: only an operator knows whether the program has changed.
 */
export class Throws {
  /** Below it stands what this life found. Until the acceptor of this node tells, that may be anything: others may be ready sooner. */
  #found: number;
  /** The batches of which a later entry may say that not all of them has an effect; and the slot of that. */
  readonly #marked = new Map<number, number>();
  #held: Held | undefined;
  #isAstray = false;
  /** The error with which this node stops as soon as its records are durable. */
  #failure: Error | undefined;
  /** What others have passed over and an earlier life had executed. */
  readonly #astray = new Map<number, ReadonlySet<number>>();
  /** The first slot that this life has executed itself, and not taken over. */
  #first: number;

  /** `retry` in ms. Throws `StorageError` and `MalformedError`. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Roster,
    private readonly retry: number,
    private readonly replica: Replica,
    private readonly guard: ThrowGuard,
    /** Whether this learner is the one to answer those who asked for what is in that slot. */
    private readonly answers: (slot: number) => boolean,
    /** A command of a batch that was executed lately, in words. */
    private readonly describe: (slot: number, command: number) => string | undefined,
  ) {
    this.#first = replica.next;
    this.#found = roster.runs(context.self.node, 'acceptor') ? Number.POSITIVE_INFINITY : 0;
    for (const { slot, commands } of astrayIn(context.recovered.records)) {
      if (slot < replica.next) throw astray({ slot, commands }, 'its data');
      this.#astray.set(slot, new Set(commands));
    }
  }

  /** The acceptor of this node tells what it began with. */
  found({ end, marked }: Found): void {
    this.#found = end;
    for (const [slot, by] of marked) this.mark(slot, by);
  }

  /** The entry of slot `by` says something of the batch in `slot`, unless it was given up. */
  mark(slot: number, by: number): void {
    if (slot >= this.replica.next) this.#marked.set(slot, Math.max(by, this.#marked.get(slot) ?? 0));
  }

  /** The state came from another learner. */
  installed(): void {
    this.#first = this.replica.next;
    this.#letGo();
  }

  /**
   * Which commands of the next entry are to be passed over; 'wait' if that is not known yet. `entryAt` returns chosen entries of later slots.
   */
  next(entryAt: (slot: number) => Entry | undefined): ReadonlySet<number> | undefined | 'wait' {
    const slot = this.replica.next;
    if (this.#failure !== undefined) return 'wait';
    if (this.#held === undefined) {
      const upTo = this.#marked.get(slot);
      if (upTo === undefined) return this.#astray.get(slot);
      this.#marked.delete(slot);
      this.#hold({ slot, upTo });
      this.effects.startTimer('throws', this.retry, { kind: 'throwsTimer' });
    }
    const { ahead, upTo = Number.POSITIVE_INFINITY, threw = [] } = this.#held as Held;
    const commands = ahead.look(entryAt);
    if (commands === undefined && ahead.next <= upTo) return 'wait';
    this.#letGo();
    if (commands === undefined) return undefined;
    tellThrew(this.context, this.effects, slot, threw);
    return new Set(commands);
  }

  /** The state machine throws at the next entry, without the commands `but`. Throws `ApplyError` if the log has its say already. */
  threw(threw: readonly Threw[], but: ReadonlySet<number> | undefined): void {
    const slot = this.replica.next;
    const [{ command, cause, what }] = threw as [Threw];
    if (but !== undefined) throw threwAlone(placeOf(slot, command, what), cause);
    this.#hold({ slot, threw });
    const found = this.#mayHaveExecuted(slot);
    if (!found) this.guard.recordThrow();
    this.#count(this.context.self.node, { slot, commands: commandsOf(threw), found });
    this.#tell();
  }

  /**
   * By timer: the others may not have been there yet, or the leader may be another. Those that throw say so again. Who does not may have executed the
   * batch since, by a program that was repaired.
   */
  ask(): void {
    const { said = new Map<string, boolean>() } = this.#held ?? {};
    for (const [node, agrees] of said) if (agrees && node !== this.context.self.node) said.delete(node);
    this.#tell();
    this.#askToExtend();
  }

  /** The mark that this node voted for may have been given up, and an idle log would never reach its slot. */
  #askToExtend(): void {
    const slot = this.#held?.upTo;
    if (slot === undefined) return;
    for (const node of this.roster.mayLead) this.effects.send(this.context.address('leader', node), { kind: 'extendLog', slot });
    this.effects.startTimer('throws', this.retry, { kind: 'throwsTimer' });
  }

  #tell(): void {
    if (this.#held?.threw === undefined || this.#failure !== undefined) return;
    const { slot, threw } = this.#held;
    const passed = { slot, commands: commandsOf(threw) };
    const { learners, mayLead } = this.roster;
    for (const node of learners)
      if (node !== this.context.self.node)
        this.effects.send(this.context.address('learner', node), { kind: 'throwsAt', ...passed, found: this.#mayHaveExecuted(slot) });
    if (this.#mayAsk) for (const node of mayLead) this.effects.send(this.context.address('leader', node), { kind: 'passOver', ...passed });
    this.effects.startTimer('throws', this.retry, { kind: 'throwsTimer' });
  }

  /** Another learner throws. Throws `ApplyError` if this one must stop. */
  throwsAt(told: ThrowsAt, node: string): void {
    const { slot } = told;
    const hasExecuted = slot >= this.#first && slot < this.replica.next && !this.replica.passed.has(slot);
    if (hasExecuted)
      return this.effects.send(this.context.address('learner', node), { kind: 'hasExecuted', slot, answered: this.answers(slot) });
    const before = this.#mayAsk;
    this.#count(node, told);
    if (!before && this.#mayAsk) this.#tell();
  }

  /** Throws `ApplyError` if this one must stop. */
  hasExecuted({ slot, answered }: HasExecuted, node: string): void {
    if (slot !== this.#held?.slot) return;
    this.#held.isDisputed = true;
    this.#refute(node, answered);
  }

  /** A record of the crash guard is durable. Throws `ApplyError` if this node was waiting for that to stop. */
  recorded(): void {
    if (this.#failure !== undefined && !this.guard.isWriting) throw this.#failure;
  }

  /** Whether it waits for a mark that is known to stand further on. */
  get awaitsMark(): boolean {
    return this.#held?.upTo !== undefined;
  }

  /** The commands of the next batch that throw, and why. */
  get thrown(): readonly Threw[] {
    return this.#held?.threw ?? [];
  }

  /** This learner has executed what has no effect, and is about to stop. A snapshot now would replace the record that says so. */
  get isAstray(): boolean {
    return this.#isAstray;
  }

  /**
   * The next entry says that commands have no effect. False if the state has their effect, whether this learner has executed them or another one from
   * which it took the state over: it must not go on.
   */
  heeds({ slot, commands }: PassedOver): boolean {
    if (this.replica.passed.has(slot)) return true;
    if (this.#isAstray) return false;
    this.#isAstray = true;
    this.effects.persist(recordOf(ASTRAY, passedOverField, { slot, commands }), { kind: 'wentAstray', slot, commands });
    return false;
  }

  /** That is durable. */
  wentAstray(passed: PassedOver): never {
    throw astray(passed, 'memory', this.describe(passed.slot, passed.commands[0] as number));
  }

  #hold(held: Pick<Held, 'slot' | 'upTo' | 'threw'>): void {
    this.#held = { ...held, since: this.context.now(), ahead: this.replica.lookAhead(), said: new Map(), isDisputed: false };
  }

  /** Whether an earlier start of this node may have executed the batch. */
  #mayHaveExecuted(slot: number): boolean {
    return slot < this.#found && !this.guard.threwBefore(slot);
  }

  #letGo(): void {
    this.#held = undefined;
    this.effects.stopTimer('throws');
  }

  #count(node: string, { slot, commands, found }: Omit<ThrowsAt, 'kind'>): void {
    const { threw, said } = this.#held ?? {};
    if (threw === undefined || said === undefined || slot !== this.#held?.slot) return;
    const isSame = commandsOf(threw).join() === commands.join();
    if (!isSame) this.#held.isDisputed = true;
    if (isSame && !found) said.set(node, true);
    else this.#refute(node);
  }

  /** There is nothing to wait for if those who are left are not enough, or callers were told that the batch has its effect. */
  #refute(node: string, answered = false): void {
    const { slot, threw, said, isDisputed } = this.#held as Held;
    if (threw === undefined || this.#failure !== undefined) return;
    said.set(node, false);
    const { acceptors, quorum } = this.roster;
    if (!answered && quorum.isPhase1(new Set(acceptors.filter((each) => said.get(each) !== false)))) return;
    if (!isDisputed && this.guard.quarantineThrowing(commandsOf(threw))) return;
    const [{ command, cause, what }] = threw as [Threw];
    this.#failure = (this.#mayHaveExecuted(slot) ? threwLater : threwAlone)(placeOf(slot, command, what), cause);
    // Callers may have the results, so this node must not count for a mark after its restart.
    if (!this.guard.withdrawThrow()) throw this.#failure;
  }

  /** Enough nodes throw, and whoever has executed the batch and answers has had the time to say so. */
  get #mayAsk(): boolean {
    if (this.#held === undefined) return false;
    const { said, since } = this.#held;
    const { acceptors, learners, quorum } = this.roster;
    const haveAnswered = learners.every((node) => said.has(node)) || this.context.now() - since >= this.retry;
    return haveAnswered && quorum.isPhase1(new Set(acceptors.filter((node) => said.get(node))));
  }
}

const commandsOf = (threw: readonly Threw[]): readonly number[] => threw.map(({ command }) => command);
