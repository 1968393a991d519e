import type { RecoveredRole } from '@synod/core/consensus';
import { EMPTY, NEVER, type Observable, Subject } from 'rxjs';
import { recoveredOf } from '../../../packages/core/src/actor/actor-system.js';
import type { Journal, JournalRecord } from '../../../packages/core/src/actor/durability-gate.js';

/** The in-memory disk of a scripted node. While `stuck` is set, no append becomes durable until `sync`. */
export class Disk implements Journal {
  stuck = false;
  free = Number.POSITIVE_INFINITY;
  /** While set, checkpoints never complete. */
  stallsCheckpoints = false;
  #records: (JournalRecord & { readonly position: number })[] = [];
  readonly #checkpoints = new Map<string, { readonly covers: number; readonly pieces: readonly Uint8Array[] }>();
  #position = 0;
  #inFlight: { readonly records: readonly JournalRecord[]; readonly done$: Subject<never> } | undefined;

  constructor(readonly generation: string) {}

  /** The position after the last durable record. */
  get position(): number {
    return this.#position;
  }

  append(records: readonly JournalRecord[]): Observable<never> {
    if (!this.stuck) {
      this.#keep(records);
      return EMPTY;
    }
    const done$ = new Subject<never>();
    this.#inFlight = { records, done$ };
    return done$;
  }

  checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Observable<never> {
    if (covers > this.#position) throw new Error(`a checkpoint of ${role} covers ${covers}, but only ${this.#position} are durable`);
    if (this.stallsCheckpoints) return NEVER;
    this.#checkpoints.set(role, { covers, pieces: [...state] });
    this.#records = this.#records.filter((record) => record.role !== role || record.position >= covers);
    return EMPTY;
  }

  freeBytes(): number {
    return this.free;
  }

  /** Returns a copy of the durable contents. */
  copy(): Disk {
    const copy = new Disk(this.generation);
    copy.#records = [...this.#records];
    for (const [role, checkpoint] of this.#checkpoints) copy.#checkpoints.set(role, checkpoint);
    copy.#position = this.#position;
    return copy;
  }

  /** Completes the pending append, and clears `stuck`. */
  sync(): void {
    this.stuck = false;
    const inFlight = this.#inFlight;
    this.#inFlight = undefined;
    if (inFlight === undefined) return;
    this.#keep(inFlight.records);
    inFlight.done$.complete();
  }

  crash(): void {
    this.#inFlight = undefined;
    this.stuck = false;
    this.stallsCheckpoints = false;
  }

  recovered(role: string): RecoveredRole {
    return recoveredOf(new Map(this.roles.map((key) => [key, this.#recovered(key)])), role) ?? { records: [] };
  }

  /** The storage keys that have records or a checkpoint. */
  get roles(): readonly string[] {
    return [...new Set([...this.#checkpoints.keys(), ...this.#records.map(({ role }) => role)])];
  }

  /** Returns the size of a role's records, excluding its checkpoint. */
  bytesOf(role: string): number {
    return this.#records.reduce((sum, record) => sum + (record.role === role ? record.bytes.length : 0), 0);
  }

  /** Replaces every record of a role, as a faulty release might have written it. */
  corrupt(role: string, record: Uint8Array): void {
    this.#records = this.#records.map((one) => (one.role === role ? { ...one, bytes: record } : one));
  }

  #recovered(role: string): RecoveredRole {
    const checkpoint = this.#checkpoints.get(role)?.pieces;
    const records = this.#records.filter((record) => record.role === role).map(({ bytes }) => bytes);
    return { ...(checkpoint && { checkpoint }), records };
  }

  #keep(records: readonly JournalRecord[]): void {
    for (const record of records) this.#records.push({ ...record, position: this.#position++ });
  }
}
