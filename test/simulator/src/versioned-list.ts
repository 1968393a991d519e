import type { At, StateMachine } from '@synod/core';
import { type Append, RecordingMachine, type ReplicaRecorder } from '@synod/core/simulation';

/** What stands behind a command in the list that was begun and not ended. */
const HALF = 'half';

/** The rules of a version throw at a command. */
export class NoPlaceError extends Error {
  override readonly name = 'NoPlaceError';

  constructor(
    version: number,
    readonly op: string,
  ) {
    super(`version ${version} has no place for ${op}`);
  }
}

/** What becomes of a command. */
export interface Rules {
  throwsAt(op: string): boolean;
  /** It is answered with `refusal`, and changes nothing. */
  refuses(op: string): boolean;
  readonly refusal: number;
}

/**
 * A list whose rules have versions. Each throws at some commands, when it has already changed the list. The list keeps by which version a command was
 * executed, so replicas that execute one by different rules hold different states.
 */
export class RuledList extends RecordingMachine {
  constructor(
    recorder: ReplicaRecorder,
    private readonly version: number,
    private readonly rules: Rules,
    private readonly telling = { isOn: true },
  ) {
    super(withoutRules(recorder, telling));
  }

  /** Takes the state of the version before. Nothing happens to the list by that. */
  goOnFrom(before: Pick<StateMachine, 'snapshot'>): void {
    this.telling.isOn = false;
    this.restore(before.snapshot());
    this.telling.isOn = true;
  }

  override apply({ op }: Append, at: At): number {
    if (this.rules.refuses(op)) return this.rules.refusal;
    const throws = this.rules.throwsAt(op);
    const place = super.apply({ op: `${op} ${throws ? HALF : this.version}` }, at);
    if (throws) throw new NoPlaceError(this.version, op);
    return place;
  }
}

/** Invariants know commands by what clients call them. One that was not ended is told only if it stays in the list. */
const withoutRules = (recorder: ReplicaRecorder, telling: { readonly isOn: boolean }): ReplicaRecorder => ({
  applied: (at, entry, position, digest) => {
    if (!entry.endsWith(HALF)) recorder.applied(at, opOf(entry), position, digest);
  },
  restored: (entries, digest) => {
    if (telling.isOn) recorder.restored(entries.map(opOf), digest);
  },
});

const opOf = (entry: string): string => entry.slice(0, entry.indexOf(' '));
