import { ContainerModule } from 'inversify';
import { ConfigurationError } from '../errors.js';
import type { PartitionCall } from '../replication/partitions/codecs.js';
import { SharedMachine } from '../replication/partitions/shared-machine.js';
import type { StateMachine } from '../replication/state-machine.js';
import { chainOf } from './group.js';
import { PARTITION } from './injection-tokens.js';
import { bindMachines, type MachineChain, type MachineDefinition, unshareableError } from './machine-bindings.js';
import { PROTOCOL } from './protocol.js';

/**
 * Creates the state machine module for one log that several partitions share: log number `log`, out of `logs`. `parts` holds the state
 * machines of its partitions in ascending order, and `owner` names the caller in messages. Throws `ConfigurationError`
 * (`BAD_STATE_MACHINE`, `BAD_VERSION`).
 */
export const sharedLogPart = (owner: string, parts: readonly ContainerModule[], log: number, logs: number): ContainerModule => {
  const chains = parts.map((part) => {
    const chain = chainOf(part);
    if (chain !== undefined) return chain;
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      `${owner}: partitions can share a log only if their state machine comes from state({ … }) or stateMachine(…); omit "logs"`,
    );
  });
  const first = chains[0] as MachineChain;
  if (chains.some((chain) => versionsOf(chain) !== versionsOf(first)))
    throw new ConfigurationError(
      'BAD_VERSION',
      `${owner}: partitions that share a log switch versions together; give all of them the same "version" and "activation"`,
    );
  /**
   * The partition whose state machine is being created, which the `PARTITION` token resolves to. Instances are created synchronously, so
   * one variable serves all nodes of a process.
   */
  let currentPartition = log;
  const create = <Machine>(index: number, factory: () => Machine): Machine => {
    currentPartition = log + index * logs;
    try {
      return factory();
    } finally {
      currentPartition = log;
    }
  };
  // Combine all partitions into one state machine per version, so that a version upgrade takes effect in all partitions or in none.
  const shared = first.map((definition, position): MachineDefinition => {
    const definitions = chains.map((chain) => chain[position] as MachineDefinition);
    return {
      ...definition,
      isNew: (command) => {
        const { partition, call } = command as PartitionCall;
        return definitions[Math.floor(partition / logs)]?.isNew?.(call) ?? false;
      },
      instancesOf: (machine) => (machine instanceof SharedMachine ? machine.machines : [machine]),
      factory: (warn, instance) => (migration) => {
        const machines = definitions.map(({ factory, source }, index) => {
          const own = factory(
            (message) => warn(`partition ${log + index * logs}: ${message}`),
            () => create(index, () => instance(source)),
          );
          const before = (migration?.before as SharedMachine | undefined)?.machines[index];
          return requireShareable(own(migration && before && { before, context: migration.context }));
        });
        return new SharedMachine(machines, log, logs) as StateMachine;
      },
    };
  }) as readonly MachineDefinition[] as MachineChain;
  return new ContainerModule((options) => {
    bindMachines(options, shared);
    options.bind(PARTITION).toDynamicValue(() => currentPartition);
    options.onActivation(PROTOCOL, (_context, protocol) => {
      // Partitions can share only a totally ordered log. Exactly the protocols with such a log can stream their state, so `givesState`
      // serves as the test.
      if (protocol.givesState === true) return protocol;
      throw new ConfigurationError(
        'BAD_OPTION',
        `${owner}: ${protocol.name} has no log that partitions could share; use multiPaxos() or fastPaxos(), or omit "logs"`,
      );
    });
  });
};

const versionsOf = (chain: MachineChain): string => chain.map(({ version, waits }) => `${version} ${waits === true}`).join();

const requireShareable = (machine: StateMachine): StateMachine => {
  if (machine.onDisk !== undefined) {
    machine.onDisk.close();
    throw unshareableError('keeps its state on disk');
  }
  if (machine.versions !== undefined) throw unshareableError('has its own "versions"');
  return machine;
};
