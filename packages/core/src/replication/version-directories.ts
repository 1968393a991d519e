import { wrapOnDisk } from './capabilities.js';
import type { StateMachine, StateOnDisk } from './state-machine.js';
import type { Version } from './versions.js';

/**
 * The open machines of a versioned state on disk. Each version has its own directory, so a migration never changes the files that the last checkpoint
 * refers to: after a crash the log repeats it into an empty directory.
 */
export class VersionDirectories {
  /** Earlier versions stay open until the node stops, because another node may still be reading their snapshots. */
  readonly #open = new Map<number, StateMachine>();
  /** The version in the last checkpoint that was taken, and in the last one that is durable. */
  #checkpointed = 1;
  #saved = 1;
  readonly onDisk: StateOnDisk;

  /** `current`: the active version. `marked`: adds that version to the pieces of a state. */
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
      // The version may have changed since the checkpoint.
      sync: () => diskOf(this.#checkpointed).sync?.() ?? [],
      saved: () => {
        this.#saved = this.#checkpointed;
        diskOf(this.#saved).saved();
      },
      close: () => this.#close(),
    });
  }

  /** The machine on whatever the directory of this version holds. */
  open(version: number): StateMachine {
    let machine = this.#open.get(version);
    if (machine === undefined) this.#open.set(version, (machine = this.#of(version).open()));
    return machine;
  }

  /** Migrates the state of `before` into the emptied directory of this version. */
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

  /** Only machines from `stateMachine(…)` have `onDisk`, and their versions have all methods. */
  #of(version: number): Required<Version> {
    return this.chain.find((each) => each.version === version) as Required<Version>;
  }
}
