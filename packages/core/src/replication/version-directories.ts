import { wrapOnDisk } from './capabilities.js';
import type { StateMachine, StateOnDisk } from './state-machine.js';
import type { Version } from './version.js';

/**
 * Manages the open machines of a versioned on-disk state. Each version has its own directory, so a migration never changes the files that
 * the last checkpoint refers to. After a crash, log replay repeats the migration into an empty directory.
 */
export class VersionDirectories {
  /**
   * The open machines by version. Earlier versions stay open until the node stops, because another node may still be reading their
   * snapshots.
   */
  readonly #open = new Map<number, StateMachine>();
  /** The version in the last checkpoint taken. `#saved` is the version in the last durable checkpoint. */
  #checkpointed = 1;
  #saved = 1;
  readonly onDisk: StateOnDisk;

  /** `current` returns the active version. `marked` prepends that version to the chunks of a state. */
  constructor(
    private readonly chain: readonly Version[],
    current: () => number,
    marked: (pieces: Iterable<Uint8Array>) => Iterable<Uint8Array>,
  ) {
    const diskOf = (version: number): StateOnDisk => this.open(version).onDisk as StateOnDisk;
    this.onDisk = wrapOnDisk(() => this.open(current()), {
      checkpoint: () => {
        this.#checkpointed = current();
        return marked(diskOf(current()).checkpoint());
      },
      // Sync the checkpointed version, because the active version may have changed since the checkpoint.
      sync: () => diskOf(this.#checkpointed).sync?.() ?? [],
      saved: () => {
        this.#saved = this.#checkpointed;
        diskOf(this.#saved).saved();
      },
      close: () => this.#close(),
    });
  }

  /** Returns the machine of `version`, opened on the current contents of its directory. */
  open(version: number): StateMachine {
    let machine = this.#open.get(version);
    if (machine === undefined) this.#open.set(version, (machine = this.#of(version).open()));
    return machine;
  }

  /** Empties the directory of `version`, and migrates the state of `before` into it. */
  migrate(before: StateMachine, version: number): StateMachine {
    const { open, remove, release } = this.#of(version);
    const abandoned = this.#open.get(version);
    if (abandoned !== undefined) release(abandoned);
    remove();
    const machine = open(before);
    this.#open.set(version, machine);
    return machine;
  }

  #close(): void {
    for (const machine of this.#open.values()) machine.onDisk?.close();
    for (const { version } of this.chain) if (version < this.#saved) this.#of(version).remove();
  }

  /**
   * Returns a version's definition. The cast is safe: only machines from `stateMachine(…)` have `onDisk`, and their versions have all
   * methods.
   */
  #of(version: number): Required<Version> {
    return this.chain.find((each) => each.version === version) as Required<Version>;
  }
}
