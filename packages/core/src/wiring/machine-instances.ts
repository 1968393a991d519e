import { ConfigurationError } from '../errors.js';
import type { StateMachine } from '../replication/state-machine.js';
import { createDurableDirectory, createTemporaryDirectory, removeDirectory } from './directories.js';
import { claimMachine, sharedMachineError } from './exclusive-machines.js';
import { instantiate, type MachineSource } from './machine-source.js';
import type { Cleanup, Scope } from './scope.js';

/** The owner of a set of state machine instances: the group that they are created for. */
export interface MachineOwner {
  readonly name: string;
  readonly scope: Scope | undefined;
  warn(message: string): void;
}

/** The intended use of a set of state machine instances. */
export interface MachineUse {
  /** The purpose for which each instance is claimed. Absent for a plain replica, which its node claims if it executes commands. */
  readonly purpose?: string;
  /** The replica's instance, which new instances must differ from. */
  readonly replica?: StateMachine;
  /** The storage's state directory. If absent, all directories are temporary. */
  readonly stateDirectory?: string | undefined;
}

/** The state machine instances of one replica or copy, one for each version in use. Owns their directories and their cleanup. */
export class MachineInstances {
  /** Number of instances whose factory or class has read `directory`. */
  directories = 0;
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
      if (path === undefined) this.directories++;
      return (path ??= isPersistent ? createDurableDirectory(stateDirectory, this.#nameOf(version)) : createTemporaryDirectory());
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
    if (this.use.stateDirectory !== undefined) removeDirectory(`${this.use.stateDirectory}/${this.#nameOf(version)}`);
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
  #nameOf(version: number): string {
    return version === 1 ? this.owner.name : `${this.owner.name}@${version}`;
  }
}

/**
 * Runs a cleanup in the background, and logs any error because there is no caller to reject. The node waits for the cleanup when it stops.
 */
export const inBackground = ({ scope, warn }: MachineOwner, cleanup: Cleanup): void => {
  const done = (async () => cleanup())().catch((error) => warn(`a state machine could not be closed: ${String(error)}`));
  const unregister = scope?.onClose(() => done);
  void done.then(unregister);
};

/** Makes `onDisk.close` idempotent, because the protocol closes the replica and the cleanup closes every instance. */
const closeOnce = ({ onDisk }: StateMachine): void => {
  if (onDisk === undefined) return;
  const close = onDisk.close.bind(onDisk);
  Reflect.set(onDisk, 'close', () => {
    Reflect.set(onDisk, 'close', () => {});
    close();
  });
};
