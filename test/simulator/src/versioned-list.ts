import type { LogPosition, StateMachine } from '@synod/core';
import { type Append, RecordingMachine, type ReplicaRecorder } from '@synod/core/simulation';

/** The suffix in the list of a command that was only partly applied. */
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

/** The effect of a command. */
export interface Rules {
  throwsAt(op: string): boolean;
  /** The command returns `refusal`, and changes nothing. */
  refuses(op: string): boolean;
  readonly refusal: number;
}

/**
 * A list whose rules have versions. Each version throws at some commands after it has changed the list. The list records the version that
 * executed each command, so replicas that use different rules diverge.
 */
export class VersionedList extends RecordingMachine {
  constructor(
    recorder: ReplicaRecorder,
    private readonly version: number,
    private readonly rules: Rules,
    private readonly telling = { isOn: true },
  ) {
    super(withoutRules(recorder, telling));
  }

  /** Migrates the state of the previous version, which leaves the list unchanged. */
  continueFrom(before: Pick<StateMachine, 'snapshot'>): void {
    this.telling.isOn = false;
    this.restore(before.snapshot());
    this.telling.isOn = true;
  }

  override apply({ op }: Append, at: LogPosition): number {
    if (this.rules.refuses(op)) return this.rules.refusal;
    const throws = this.rules.throwsAt(op);
    const place = super.apply({ op: `${op} ${throws ? HALF : this.version}` }, at);
    if (throws) throw new NoPlaceError(this.version, op);
    return place;
  }
}

/** Invariants identify commands by their client ids. A partly applied command is reported only if it stays in the list. */
const withoutRules = (recorder: ReplicaRecorder, telling: { readonly isOn: boolean }): ReplicaRecorder => ({
  applied: (at, entry, position, digest) => {
    if (!entry.endsWith(HALF)) recorder.applied(at, opOf(entry), position, digest);
  },
  restored: (entries, digest) => {
    if (telling.isOn) recorder.restored(entries.map(opOf), digest);
  },
});

const opOf = (entry: string): string => entry.slice(0, entry.indexOf(' '));
