import { ConfigurationError } from '../errors.js';
import type { StateMachine } from '../replication/state-machine.js';
import { createDurableDirectory, createTemporaryDirectory, removeDirectory } from './directories.js';
import { claimMachine, sharedMachineError } from './exclusive-machines.js';
import { instantiate, type MachineSource } from './machine-source.js';
import type { Cleanup, Scope } from './scope.js';

/** The group that state machines are created for. */
export interface MachineOwner {
  readonly name: string;
  readonly scope: Scope | undefined;
  warn(message: string): void;
}

/** What instances are created for. */
export interface MachineUse {
  /** Claimed for each instance. Absent for a plain replica, which its node claims if it executes commands. */
  readonly purpose?: string;
  /** The instance that these must differ from. */
  readonly replica?: StateMachine;
  /** That of the storage. Without it all directories are temporary. */
  readonly stateDirectory?: string | undefined;
}

/** The instances behind one state, which is a replica or a copy: one for each version in use. Owns their directories and their cleanup. */
export class MachineInstances {
  /** How many instances have read their directory. */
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

  /** With a version, the instance gets the persistent directory of that version, if there is one. Otherwise it gets a temporary one. */
  create(source: MachineSource, version?: number): StateMachine {
    const { stateDirectory, purpose, replica } = this.use;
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

  /** No group has `@` in its name. */
  #nameOf(version: number): string {
    return version === 1 ? this.owner.name : `${this.owner.name}@${version}`;
  }
}

/** Starts a cleanup that has no caller to reject. The node waits for it when it stops. */
export const inBackground = ({ scope, warn }: MachineOwner, cleanup: Cleanup): void => {
  const done = (async () => cleanup())().catch((error) => warn(`a state machine could not be closed: ${String(error)}`));
  const unregister = scope?.onClose(() => done);
  void done.then(unregister);
};

/** The protocol closes the replica, and the cleanup closes every instance. */
const closeOnce = ({ onDisk }: StateMachine): void => {
  if (onDisk === undefined) return;
  const close = onDisk.close.bind(onDisk);
  Reflect.set(onDisk, 'close', () => {
    Reflect.set(onDisk, 'close', () => {});
    close();
  });
};
