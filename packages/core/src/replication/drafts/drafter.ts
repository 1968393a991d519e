import type { Random } from '../../actor/random.js';
import type { ExecutorParts } from '../executor.js';
import { sizeOfKeyRecord } from '../idempotency/idempotency-table.js';
import type { KeyRecords } from '../idempotency/keyed-batch.js';
import { type Entry, EntryType } from '../log/entry.js';
import type { SessionTable } from '../log/session-table.js';
import type { LogPosition } from '../state-machine.js';
import type { DraftTransaction, ManagedState } from '../values/managed-state.js';
import { hasOwnState } from '../values/wrapper-registry.js';
import { unwrapManagedState } from '../versioned-machine.js';
import { BatchDrafter, type CommandMonitor, type DraftedEffects } from './batch-drafter.js';
import type { DraftChain } from './draft-chain.js';
import {
  bodyOf,
  type DraftHeader,
  DraftKind,
  decodeEffects,
  encodeDraft,
  encodeEffects,
  encodeState,
  headerOf,
  REPLAYED_DRAFT,
} from './draft-encoding.js';

/** A batch that is to be drafted. */
export type BatchToDraft = Pick<Entry, 'session' | 'seq' | 'payload'>;

/** The draft of an entry that needs none. */
export const NO_DRAFT = new Uint8Array(0);

/** A draft that is expected to apply, after those before it. */
interface PendingDraft extends DraftHeader, Omit<BatchToDraft, 'payload'> {
  readonly effects: DraftedEffects;
  /** The only slot in which it can be chosen. Undefined if a leader finds it one. */
  readonly slot: number | undefined;
}

/** The conditions of a drafting step. `index` is the slot that the first entry is expected to get. */
export interface DraftingStep extends LogPosition {
  readonly random: Random;
  /** Max size in bytes of an entry's commands and draft together. */
  readonly entryBytes: number;
  /** True if the entries are proposed in exactly the expected slots, as on the fast path of Fast Paxos. */
  readonly hasFixedSlots?: boolean;
  /** See `BatchDrafter`. It applies to the first batch. */
  readonly isLastResort?: boolean;
  /** Returns false once the step has used up its time. */
  hasTimeLeft?(): boolean;
  monitorOf?(batch: BatchToDraft): CommandMonitor | undefined;
}

/** The replica's state that a drafter reads. */
interface DraftedLog {
  readonly next: number;
  readonly time: number;
  readonly drafts: DraftChain;
  readonly appliesDrafts: boolean;
}

/**
 * Runs batches before they are proposed, on top of the drafts that are not applied yet. That tentative state exists only during `draft`, so
 * no read, watch or snapshot can see it. Safety does not depend on which drafts are pending. (`RULES.md` §4.14)
 */
export class Drafter {
  #pending: PendingDraft[] = [];
  /** The entries below this slot are executed, or accounted for in `#pending`. */
  #expectedEnd = 0;

  constructor(
    private readonly log: DraftedLog,
    private readonly parts: ExecutorParts,
    private readonly sessions: SessionTable,
  ) {}

  /** The first slot for which this replica has seen neither a chosen entry nor a fast vote. */
  get expectedEnd(): number {
    return Math.max(this.#expectedEnd, this.log.next);
  }

  /**
   * Drafts the first batches, and returns the drafts of their entries in order. It stops after one that is split into parts. It returns none
   * if the first batch has failed for a reason that may be local to this replica.
   */
  draft(batches: readonly BatchToDraft[], step: DraftingStep): readonly Uint8Array[] {
    const fixed = this.#fixedDraft;
    if (fixed !== undefined) return batches.map(() => fixed);
    const drafts: Uint8Array[] = [];
    const managed = unwrapManagedState(this.parts.machine) as ManagedState<unknown>;
    let transaction: DraftTransaction | undefined;
    try {
      for (const batch of batches) {
        if (drafts.length > 0 && step.hasTimeLeft?.() === false) break;
        if (this.#isRepeated(batch)) {
          drafts.push(NO_DRAFT);
          continue;
        }
        const header = this.#nextHeader(step.index + drafts.length, step);
        const isLastResort = step.isLastResort === true && drafts.length === 0;
        const drafter = new BatchDrafter(
          this.parts,
          batch.payload,
          { index: header.index, time: header.time },
          isLastResort,
          step.monitorOf?.(batch),
        );
        let effects: ReturnType<BatchDrafter['attempt']> = 'retry';
        while (effects === 'retry') {
          transaction ??= this.#beginTentative(managed);
          effects = transaction === undefined ? 'declined' : drafter.attempt(managed, transaction, this.#keysAt(managed, header.time));
          if (effects !== 'retry') break;
          transaction?.rollback();
          transaction = undefined;
        }
        if (effects === 'declined') break;
        const body = encodeEffects(effects, batch.payload, drafter.commandCount);
        const encoded = encodeDraft(header, body, step.entryBytes - batch.payload.length, step.entryBytes);
        if (step.hasFixedSlots && encoded.length > 1) break;
        const slot = step.hasFixedSlots ? step.index + drafts.length : undefined;
        const { id, base, index, time } = header;
        this.#pending.push({ id, base, index, time, session: batch.session, seq: batch.seq, effects, slot });
        if (slot !== undefined) this.#expectedEnd = slot + 1;
        for (const draft of encoded) drafts.push(draft);
        if (encoded.length > 1) break;
      }
    } finally {
      transaction?.rollback();
    }
    return drafts;
  }

  /** Drafts the migration of the executed state to `version`, and propagates its error. */
  draftMigration(version: number, step: DraftingStep): readonly Uint8Array[] {
    const fixed = this.#fixedDraft;
    const { versions } = this.parts.machine;
    if (fixed !== undefined || versions?.snapshotAt === undefined) return [fixed ?? REPLAYED_DRAFT];
    this.reset();
    const header = this.#nextHeader(step.index, step);
    const chunks = versions.snapshotAt(version, { index: header.index, time: header.time });
    return encodeDraft(header, encodeState(chunks), step.entryBytes, step.entryBytes);
  }

  /** The draft of every entry, if the replicas must all run the application's code. */
  get #fixedDraft(): Uint8Array | undefined {
    if (!this.log.appliesDrafts) return NO_DRAFT;
    return hasOwnState(this.parts.machine) ? REPLAYED_DRAFT : undefined;
  }

  /** Returns true if the batch will have been executed, or can never be, so that its entry only makes a replica reply. */
  #isRepeated({ session, seq }: BatchToDraft): boolean {
    // The id of a session is the slot that opens it.
    if (!(this.sessions.mayExecute(session, seq) ?? session >= this.log.next)) return true;
    for (const pending of this.#pending) if (pending.seq === seq && pending.session === session) return true;
    return false;
  }

  #nextHeader(slot: number, { time, random }: DraftingStep): DraftHeader {
    const last = this.#pending.at(-1);
    const base = last ?? this.log.drafts;
    return {
      id: random.uint32() * 0x10_0000 + (random.uint32() >>> 12) + 1,
      base: base.id,
      // Spec rule "draft: its index is above that of its base"
      index: Math.max(slot, base.index + 1),
      time: Math.max(time, this.log.time, last?.time ?? 0),
    };
  }

  /** Opens a transaction with the writes of the pending drafts. Returns undefined, and drops them, if they do not fit the state. */
  #beginTentative(managed: ManagedState<unknown>): DraftTransaction | undefined {
    const transaction = managed.beginDraft() as DraftTransaction;
    try {
      for (const { effects } of this.#pending) for (const bytes of effects.writes) transaction.applyWrites(bytes);
      return transaction;
    } catch {
      transaction.rollback();
      return void this.reset();
    }
  }

  /** Returns the idempotency keys as they will be at `time`, after the pending drafts. */
  #keysAt({ idempotency: table }: ManagedState<unknown>, time: number): KeyRecords | undefined {
    if (table === undefined) return undefined;
    let tentative: { readonly records: Map<string, DraftedEffects['records'][number]>; readonly bytes: number } | undefined;
    const current = (): NonNullable<typeof tentative> => {
      if (tentative !== undefined) return tentative;
      const records = this.#pending.flatMap(({ effects }) => effects.records).filter(({ expiresAt }) => expiresAt > time);
      const bytes = records.reduce((sum, record) => sum + sizeOfKeyRecord(record), table.bytesAt(time));
      return (tentative = { records: new Map(records.map((record) => [record.id, record])), bytes });
    };
    return {
      get bytes() {
        return current().bytes;
      },
      get: (key) => {
        const record = current().records.get(key.id) ?? table.get(key);
        return record !== undefined && record.expiresAt > time ? record : undefined;
      },
    };
  }

  /** Expects `entry` to be chosen in `slot`, because an acceptor has voted for it. Later drafts then build on its draft. */
  expect(slot: number, { type, session, seq, payload, draft }: Entry): void {
    if (slot !== this.expectedEnd || type === EntryType.Barrier || (draft !== undefined && draft[0] !== DraftKind.Whole)) return;
    this.#expectedEnd = slot + 1;
    const header = headerOf(draft);
    if (header === undefined || header.base !== (this.#pending.at(-1) ?? this.log.drafts).id) return;
    try {
      this.#pending.push({
        ...header,
        session,
        seq,
        slot,
        effects: { ...decodeEffects(bodyOf(draft as Uint8Array) as Uint8Array, payload), threw: [] },
      });
    } catch {
      // The replica reports the damaged draft if it is chosen.
    }
  }

  /** Returns the effects of a draft that applies now, if it is the next pending one. */
  effectsOf({ id }: DraftHeader): DraftedEffects | undefined {
    const [next] = this.#pending;
    return next?.id === id ? next.effects : undefined;
  }

  /** Call after each slot. Drops all pending drafts once the first can no longer apply, because the others build on it. */
  onExecuted({ type, session, seq, draft }: Entry): void {
    const { id } = this.log.drafts;
    const isApplied = this.#pending[0]?.id === id;
    if (isApplied) this.#pending.shift();
    const [next] = this.#pending;
    if (next === undefined) return;
    const hasLostSlot = next.slot !== undefined && next.slot < this.log.next;
    // The entry of a repeated batch follows its pending draft in the log, so that draft is lost if it is still pending.
    const missedId = isApplied || type !== EntryType.Batch ? undefined : headerOf(draft)?.id;
    const isMissed = (pending: PendingDraft): boolean =>
      draft === undefined ? pending.session === session && pending.seq === seq : pending.id === missedId;
    // Spec rule "forget: a pending draft has missed"
    if (next.base !== id || hasLostSlot || (!isApplied && type === EntryType.Batch && this.#pending.some(isMissed))) this.reset();
  }

  /** Drops the drafts that a leader was to propose, and all that build on them. */
  dropUnplaced(): void {
    const first = this.#pending.findIndex(({ slot }) => slot === undefined);
    if (first >= 0) this.#pending.length = first;
  }

  reset(): void {
    this.#pending = [];
    this.#expectedEnd = 0;
  }
}
