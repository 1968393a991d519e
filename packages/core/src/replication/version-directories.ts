import { wrapOnDisk } from './machine-forwarding.js';
import type { StateMachine, StateOnDisk } from './state-machine.js';
import type { Migration, Version } from './version-definition.js';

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
  /** The state machine version in the newest checkpoint, which may not be durable yet. */
  #checkpointedVersion = 1;
  /** The state machine version in the last durable checkpoint. */
  #durableVersion = 1;
  readonly onDisk: StateOnDisk;

  /**
   * `chain` lists the state machine's versions, and `current` returns the number of the active one. `withVersion` prepends that number to
   * the chunks of a checkpoint.
   */
  constructor(
    private readonly chain: readonly Version[],
    current: () => number,
    withVersion: (chunks: Iterable<Uint8Array>) => Iterable<Uint8Array>,
  ) {
    const diskOf = (version: number): StateOnDisk => this.open(version).onDisk as StateOnDisk;
    this.onDisk = wrapOnDisk(() => this.open(current()), {
      checkpoint: () => {
        this.#checkpointedVersion = current();
        return withVersion(diskOf(current()).checkpoint());
      },
      // Flush the files of the state machine version that was checkpointed, because a migration may have activated another version since.
      sync: () => diskOf(this.#checkpointedVersion).sync?.() ?? [],
      saved: () => {
        this.#durableVersion = this.#checkpointedVersion;
        diskOf(this.#durableVersion).saved();
      },
      close: () => this.#close(),
    });
  }

  /** Returns the machine of `version`, opened on the current contents of its directory. */
  open(version: number): StateMachine {
    return this.#open.getOrInsertComputed(version, () => this.#definitionOf(version).open());
  }

  /**
   * Opens the state machine of `version` in an emptied directory, with the state migrated from the previous version's machine.
   */
  migrate(migration: Migration, version: number): StateMachine {
    const { open, remove, release } = this.#definitionOf(version);
    const abandoned = this.#open.get(version);
    if (abandoned !== undefined) release(abandoned);
    remove();
    const machine = open(migration);
    this.#open.set(version, machine);
    return machine;
  }

  #close(): void {
    for (const machine of this.#open.values()) machine.onDisk?.close();
    for (const { version } of this.chain) if (version < this.#durableVersion) this.#definitionOf(version).remove();
  }

  /**
   * Returns the functions that open, close and remove a version of the state machine. The cast is safe: only machines from
   * `stateMachine(…)` have `onDisk`, and their versions define all these functions.
   */
  #definitionOf(version: number): Required<Version> {
    return this.chain.find((each) => each.version === version) as Required<Version>;
  }
}
