import type { ContainerModuleLoadOptions, Newable, ResolutionContext, ServiceIdentifier } from 'inversify';
import { ConfigurationError } from '../errors.js';
import { deferredMachine } from '../replication/lazily-opened-machine.js';
import { wrapMachine, wrapOnDisk } from '../replication/machine-forwarding.js';
import type { StateMachine } from '../replication/state-machine.js';
import { linkWrapper } from '../replication/values/wrapper-registry.js';
import type { Version } from '../replication/version-definition.js';
import { unwrapManagedState, VersionedMachine } from '../replication/versioned-machine.js';
import type { Storage } from '../storage/storage.js';
import { SCOPE } from './container-scope.js';
import { GROUP_NAME, LOGGER, STATE_MACHINE, STATE_MACHINES, STORAGE, type StateMachines } from './injection-tokens.js';
import { isClass, type MachineSource, mayReuseInstance, resolveDependencies } from './instantiate-state-machine.js';
import { LOCAL_REPLICA } from './local-replica.js';
import { inBackground, MachineInstances, type MachineOwner } from './machine-instances.js';
import { createTemporaryDirectory, removeDirectory } from './state-directories.js';

/** The definition of one version of an application's state machine, as the functions `state` and `stateMachine` produce it. */
export interface MachineDefinition extends Pick<Version, 'version' | 'waits' | 'isNew' | 'isNewQuery'> {
  /** The factory or class that was passed to `stateMachine`. Absent for a machine defined with `state`. */
  readonly source?: MachineSource;
  /**
   * Returns the function that creates this version's state machine, converting the previous version's state if given one. `instance`
   * creates an empty machine from `source`, or from one partition's factory or class if partitions share a log.
   */
  factory(warn: (message: string) => void, instance: (partitionSource?: MachineSource) => StateMachine): Version['create'];
  /** Returns the instances that a machine from `factory` consists of. Default: the machine itself. */
  instancesOf?(machine: StateMachine): readonly StateMachine[];
}

/** Returns the error for a state machine that cannot be one of several partitions in a log. */
export const unshareableError = (reason: string): ConfigurationError =>
  new ConfigurationError(
    'BAD_STATE_MACHINE',
    `partitioned(…): the state machine ${reason}, so its partitions cannot share a log; omit "logs" to give each partition its own`,
  );

/** All versions of a state machine, oldest first. */
export type MachineChain = readonly [MachineDefinition, ...MachineDefinition[]];

/** Token in a group's container: a function that resolves the async dependencies of the group's state machine. */
export const PREPARE_MACHINE = Symbol.for('@synod/core/prepare-machine') as ServiceIdentifier<() => Promise<void>>;

/**
 * Token in a group's container: a callback that receives the resolved machine, which activation handlers may have replaced with a wrapper.
 */
export const MACHINE_RESOLVED = Symbol.for('@synod/core/machine-resolved') as ServiceIdentifier<(machine: StateMachine) => void>;

/**
 * Registers a group's state machine in its container: the instance that serves as the replica, and a factory for further instances that
 * hold copies of its state.
 */
export const bindMachines = ({ bind }: ContainerModuleLoadOptions, chain: MachineChain): void => {
  const sources = chain.flatMap(({ source }) => source ?? []);
  // The program has no access to the instance of a value, so a node that is not a member needs no replica of it.
  if (sources.length === 0) bind(LOCAL_REPLICA).toConstantValue(false);
  let first: StateMachine | undefined;
  let hasOwnFiles = false;
  bind(STATE_MACHINE)
    .toDynamicValue((context) => {
      const owner = ownerOf(context, chain);
      const instances = new MachineInstances(owner, chain.length > 1 ? { purpose: 'a version' } : {});
      first = build(chain, owner, instances);
      if (instances.directoryCount > 0) return replicaOnDisk(chain, owner, first, context.get(STORAGE, { optional: true }));
      hasOwnFiles = first.onDisk !== undefined;
      return first;
    })
    .inSingletonScope();
  // Bind the factory for extra instances that hold copies of the state. It is lazy, so only protocols that need copies build it.
  bind<StateMachines | undefined>(STATE_MACHINES)
    .toDynamicValue((context) => {
      const owner = ownerOf(context, chain);
      // Use the replica's instance directly if it exists. This code may run from that instance's activation handler, where resolving it
      // again would recurse.
      const replica = first ?? context.get(STATE_MACHINE);
      // A state machine that manages its own files cannot be copied, because a second instance would open the same files.
      if (hasOwnFiles) return undefined;
      for (const source of sources.filter(mayReuseInstance)) refuseSingleton(source, owner, replica);
      return copiesOf(chain, owner, replica);
    })
    .inSingletonScope();
  bind(MACHINE_RESOLVED).toConstantValue((machine) => {
    if (first !== undefined && machine !== first && unwrapManagedState(first) !== undefined) linkWrapper(machine, first);
  });
  const classes = sources.filter(isClass);
  if (classes.length > 0) bind(PREPARE_MACHINE).toDynamicValue((context) => () => prepare(classes, ownerOf(context, chain)));
};

const ownerOf = (context: ResolutionContext, chain: MachineChain): MachineOwner => {
  const [logger, name] = [context.get(LOGGER, { optional: true }), context.get(GROUP_NAME, { optional: true })];
  // Only classes and factories with parameters need the group's container later. Keep no reference otherwise, so that it can be
  // garbage-collected.
  const needsScope = chain.some(({ source }) => source !== undefined && (source.length > 0 || isClass(source)));
  return {
    name: name ?? 'replicated',
    scope: needsScope ? context.get(SCOPE, { optional: true }) : undefined,
    warn: (message) => logger?.warn(name === undefined ? message : `group ${name}: ${message}`),
  };
};

const build = (chain: MachineChain, { warn }: MachineOwner, instances: MachineInstances): StateMachine => {
  const versions = chain.map(({ source, factory, instancesOf, ...rest }): Version => {
    const instance =
      (version?: number) =>
      (partitionSource?: MachineSource): StateMachine => {
        const before = instances.directoryCount;
        const machine = instances.create(partitionSource ?? (source as MachineSource), version, partitionSource && 'a partition');
        if (partitionSource !== undefined && instances.directoryCount > before) throw unshareableError('uses a directory');
        if (partitionSource !== undefined) return machine;
        if (chain.length > 1 && machine.onDisk !== undefined && instances.directoryCount === before)
          throw new ConfigurationError(
            'BAD_STATE_MACHINE',
            'a state machine with onDisk and versions needs several instances, and they would open the same files. Take the location from the factory: stateMachine(({ directory }) => new MyMachine(directory))',
          );
        return machine;
      };
    return {
      ...rest,
      warn,
      create: factory(warn, instance()),
      open: factory(warn, instance(rest.version)),
      release: (machine) => {
        for (const each of instancesOf?.(machine) ?? [machine]) instances.release(each);
      },
      remove: () => instances.remove(rest.version),
    };
  }) as [Version, ...Version[]];
  return versions.length > 1 || versions[0].version > 1 ? new VersionedMachine(versions) : (versions[0].open as Version['create'])();
};

/**
 * Creates the replica of a state machine that keeps files in a directory. The real instance is opened later, in the storage's state
 * directory if there is one; `template` is an instance that was created on a temporary directory.
 */
const replicaOnDisk = (chain: MachineChain, owner: MachineOwner, template: StateMachine, storage: Storage | undefined): StateMachine => {
  const stateDirectory = storage?.stateDirectory;
  if (stateDirectory === undefined && storage?.capabilities.durable === true)
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      `the state machine of group ${owner.name} needs a directory, and the storage of this node provides none, so its files would be lost at a restart. Use fileStorage({ … }) without encrypted(…), which does not encrypt these files`,
    );
  const open = (): StateMachine => build(chain, owner, new MachineInstances(owner, { purpose: 'the replica', stateDirectory }));
  const replica = deferredMachine(template, open);
  if (stateDirectory !== undefined || template.onDisk === undefined) return replica;
  // The storage has no directory for state machine files, so they are temporary and are deleted when the node stops. A checkpoint may
  // outlive them, so it must contain a full snapshot.
  return wrapMachine(() => replica, { onDisk: wrapOnDisk(() => replica, { checkpoint: () => replica.snapshot() }) });
};

/**
 * Throws `ConfigurationError` (`BAD_STATE_MACHINE`) if a state machine's factory or class returns the same instance twice. Creates one
 * extra instance to check that.
 */
const refuseSingleton = (source: MachineSource, owner: MachineOwner, replica: StateMachine): void => {
  const instances = new MachineInstances(owner, { purpose: 'a copy', replica });
  instances.create(source);
  if (instances.needsCleanup) inBackground(owner, () => instances.close());
};

/**
 * Closes a copy of a state machine once it has been garbage-collected, since callers may keep it indefinitely. Remaining copies are closed
 * when the node stops.
 */
const COPY_FINALIZER = new FinalizationRegistry<() => void>((close) => close());

const closeCallback = (owner: MachineOwner, instances: MachineInstances) => (): void => inBackground(owner, () => instances.close());

const copiesOf = (chain: MachineChain, owner: MachineOwner, replica: StateMachine): StateMachines => ({
  create: () => {
    const instances = new MachineInstances(owner, { purpose: 'a copy', replica });
    const machine = build(chain, owner, instances);
    if (!instances.needsCleanup) return machine;
    const copy = machine instanceof VersionedMachine ? machine : wrapMachine(() => machine);
    COPY_FINALIZER.register(copy, closeCallback(owner, instances));
    return copy;
  },
});

const prepare = async (classes: readonly Newable<object>[], { scope }: MachineOwner): Promise<void> => {
  for (const source of classes) {
    let path: string | undefined;
    try {
      await resolveDependencies(source, scope, () => (path ??= createTemporaryDirectory()));
    } finally {
      if (path !== undefined) removeDirectory(path);
    }
  }
};
