import { recordBuiltIns, repairBuiltIns } from './built-in-images.js';
import { mentions } from './mentions.js';

/** Returns true for the inherited members that libraries compare with those of a literal, so that no stand-in can replace them. */
export const isComparedMember = (key: PropertyKey): boolean => key === 'constructor' || key === 'valueOf' || key === 'toString';

/** The calls that have received a built-in, and have not ended. */
const open = new Set<BuiltInAccess>();

/**
 * Decides whether one call gets the real `constructor`, `valueOf` and `toString` of stored objects. It does, unless its argument has one of
 * these names, which may then be a key. A key from another source can still lead a write to a built-in. That write is undone, and fails
 * the call.
 */
export class BuiltInAccess {
  /** Undefined until the call reads such a member. */
  #isGranted: boolean | undefined;
  #hasWritten = false;
  #isCheckScheduled = false;

  /** `argumentOf` turns `source` into the call's argument. With `mayAwait`, writes are undone before the event loop continues. */
  constructor(
    private readonly source: unknown,
    private readonly argumentOf?: (source: never) => unknown,
    private readonly mayAwait = false,
  ) {}

  /** True if the call has received a built-in, and has not ended. */
  get isGranted(): boolean {
    return this.#isGranted === true;
  }

  /** Returns true if the call may have the built-in that it reads. */
  request(): boolean {
    if (this.#isGranted === undefined) {
      const { source, argumentOf } = this;
      this.#isGranted = !mentions(argumentOf === undefined ? source : argumentOf(source as never), isComparedMember);
      if (!this.#isGranted) return false;
      if (open.size > 0) BuiltInAccess.#blame(open);
      recordBuiltIns();
      open.add(this);
    }
    if (this.#isGranted && this.mayAwait && !this.#isCheckScheduled) this.#scheduleCheck();
    return this.#isGranted;
  }

  /** Returns true if the call has written to a built-in. If it `hasAwaited`, any open call may have made the write, so all of them fail. */
  end(hasAwaited = false): boolean {
    if (this.#isGranted) {
      if (!hasAwaited) this.#hasWritten = repairBuiltIns() || this.#hasWritten;
      else BuiltInAccess.#blame(open);
      open.delete(this);
    }
    this.#isGranted = false;
    return this.#hasWritten;
  }

  #scheduleCheck(): void {
    this.#isCheckScheduled = true;
    void Promise.resolve().then(() => {
      if (this.#isGranted && repairBuiltIns()) for (const each of open) each.#hasWritten ||= each.#isCheckScheduled;
      this.#isCheckScheduled = false;
    });
  }

  static #blame(suspects: ReadonlySet<BuiltInAccess>): void {
    if (repairBuiltIns()) for (const each of suspects) each.#hasWritten = true;
  }
}
