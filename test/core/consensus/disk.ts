import type { RecoveredRole } from '@synod/core/consensus';
import { EMPTY, NEVER, type Observable, Subject } from 'rxjs';
import type { Journal, JournalRecord } from '../../../packages/core/src/actor/durability-gate.js';
import { recoveredOf } from '../../../packages/core/src/actor/system.js';

/** What a node of a transcript persisted. `stuck`: appends go on, but nothing becomes durable until `sync`. */
export class Disk implements Journal {
  stuck = false;
  free = Number.POSITIVE_INFINITY;
  /** Checkpoints take for ever. */
  savesNothing = false;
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
    if (this.savesNothing) return NEVER;
    this.#checkpoints.set(role, { covers, pieces: [...state] });
    this.#records = this.#records.filter((record) => record.role !== role || record.position >= covers);
    return EMPTY;
  }

  freeBytes(): number {
    return this.free;
  }

  /** A disk of the same node with what is durable here now. */
  copy(): Disk {
    const copy = new Disk(this.generation);
    copy.#records = [...this.#records];
    for (const [role, checkpoint] of this.#checkpoints) copy.#checkpoints.set(role, checkpoint);
    copy.#position = this.#position;
    return copy;
  }

  /** What is in flight becomes durable; from now on everything does at once. */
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
    this.savesNothing = false;
  }

  recovered(role: string): RecoveredRole {
    return recoveredOf(new Map(this.roles.map((key) => [key, this.#recovered(key)])), role) ?? { records: [] };
  }

  /** Whose records it has: those of what roles set aside among them. */
  get roles(): readonly string[] {
    return [...new Set([...this.#checkpoints.keys(), ...this.#records.map(({ role }) => role)])];
  }

  /** What it keeps for that role beside its checkpoint, in bytes. */
  bytesOf(role: string): number {
    return this.#records.reduce((sum, record) => sum + (record.role === role ? record.bytes.length : 0), 0);
  }

  /** Replaces a record of that role, as a version with a mistake might have written it. */
  damage(role: string, record: Uint8Array): void {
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
