import { ConfigurationError } from '../errors.js';
import type { StateMachine } from '../replication/state-machine.js';
import type { Cleanup, ContainerScope } from './container-scope.js';
import { instantiate, type MachineSource } from './instantiate-state-machine.js';
import { createDurableDirectory, createTemporaryDirectory, otherSpellingOf, removeDirectory } from './state-directories.js';
import { claimMachine, sharedMachineError } from './state-machine-reuse-check.js';

/** The group for which state machine instances are created: its name, its dependency-injection scope, and where its warnings go. */
export interface MachineOwner {
  readonly name: string;
  readonly scope: ContainerScope | undefined;
  warn(message: string): void;
}

export interface MachineUse {
  /**
   * Describes what the state machine instances are for, so that `claimMachine` can reject one that is used twice. Absent for an ordinary
   * replica, which the node itself reserves if it executes commands.
   */
  readonly purpose?: string;
  /** The state machine instance that is the node's live replica. It is an error if the user's factory returns this same object again. */
  readonly replica?: StateMachine;
  /**
   * The directory in which the node's storage lets state machines keep persistent files. If absent, every instance gets a temporary
   * directory.
   */
  readonly stateDirectory?: string | undefined;
}

/** The state machine instances of one replica or copy, one for each version in use. Owns their directories and their cleanup. */
export class MachineInstances {
  /** Number of instances that use a directory, which is detected when their factory or class reads `directory`. */
  directoryCount = 0;
  readonly #cleanups = new Map<StateMachine, Cleanup>();
  #unregister: (() => void) | undefined;

  constructor(
    private readonly owner: MachineOwner,
    private readonly use: MachineUse,
  ) {}

  get needsCleanup(): boolean {
    return this.#cleanups.size > 0;
  }

  /**
   * Creates an instance. With a `version`, it gets that version's persistent directory if the storage provides one. Otherwise it gets a
   * temporary directory.
   */
  create(source: MachineSource, version?: number, purpose = this.use.purpose): StateMachine {
    const { stateDirectory, replica } = this.use;
    const isPersistent = stateDirectory !== undefined && version !== undefined;
    let path: string | undefined;
    let isCreated = false;
    const directory = (): string => {
      if (path === undefined && isCreated)
        throw new ConfigurationError('BAD_STATE_MACHINE', 'stateMachine(…): read "directory" in the factory, and pass it to the machine');
      if (path === undefined) this.directoryCount++;
      return (path ??= isPersistent ? createDurableDirectory(stateDirectory, this.#directoryName(version)) : createTemporaryDirectory());
    };
    const removeTemporary = (): void => {
      if (path !== undefined && !isPersistent) removeDirectory(path);
    };
    try {
      const { machine, destroy } = instantiate(source, this.owner.scope, directory);
      isCreated = true;
      if (machine === replica) throw sharedMachineError(`stateMachine(…) of group ${this.owner.name} returned the same instance twice`);
      if (purpose !== undefined) claimMachine(machine, `${purpose} of group ${this.owner.name}`);
      if (path === undefined && destroy === undefined) return machine;
      closeOnce(machine);
      this.#cleanups.set(machine, async () => {
        try {
          machine.onDisk?.close();
        } finally {
          try {
            await destroy?.();
          } finally {
            removeTemporary();
          }
        }
      });
      this.#unregister ??= this.owner.scope?.onClose(() => this.close());
      return machine;
    } catch (error) {
      removeTemporary();
      throw error;
    }
  }

  /** Closes an instance that is no longer used. */
  release(machine: StateMachine): void {
    const cleanup = this.#cleanups.get(machine);
    this.#cleanups.delete(machine);
    if (cleanup !== undefined) inBackground(this.owner, cleanup);
  }

  /** Deletes the persistent directory of a version. */
  remove(version: number): void {
    if (this.use.stateDirectory === undefined) return;
    const path = `${this.use.stateDirectory}/${this.#directoryName(version)}`;
    if (otherSpellingOf(path) === undefined) removeDirectory(path);
  }

  /** Closes all instances, and rejects with the first error. */
  async close(): Promise<void> {
    this.#unregister?.();
    const cleanups = [...this.#cleanups.values()];
    this.#cleanups.clear();
    for (const result of await Promise.allSettled(cleanups.map((cleanup) => cleanup())))
      if (result.status === 'rejected') throw result.reason;
  }

  /** Returns the directory name for a version. Group names cannot contain `@`, so names never collide. */
  #directoryName(version: number): string {
    return version === 1 ? this.owner.name : `${this.owner.name}@${version}`;
  }
}

/**
 * Closes a state machine in the background by running `cleanup`, and logs any error because no caller awaits it. The node waits for the
 * cleanup when it stops.
 */
export const inBackground = ({ scope, warn }: MachineOwner, cleanup: Cleanup): void => {
  const done = (async () => cleanup())().catch((error) => warn(`a state machine could not be closed: ${String(error)}`));
  const unregister = scope?.onClose(() => done);
  void done.then(unregister);
};

/**
 * Makes the machine's `onDisk.close` idempotent, because it may be called twice: by the protocol, and by `MachineInstances`, which closes
 * every instance.
 */
const closeOnce = ({ onDisk }: StateMachine): void => {
  if (onDisk === undefined) return;
  const close = onDisk.close.bind(onDisk);
  Reflect.set(onDisk, 'close', () => {
    Reflect.set(onDisk, 'close', () => {});
    close();
  });
};
