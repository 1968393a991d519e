import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { sharedByCopies } from '../duplicate-package-support.js';
import { ConfigurationError } from '../errors.js';
import type { LogClient } from '../replication/client-types-and-errors.js';
import { type CommandContext, contextOf } from '../replication/command-context.js';
import type { StateMachine } from '../replication/state-machine.js';
import { replaceNamedImports } from '../replication/values/command-globals.js';
import { Entries } from '../replication/values/entries.js';
import type { ProgramInitial } from '../replication/values/initial-fields.js';
import { checkInitialValue } from '../replication/values/initial-value.js';
import type { DeepMutable } from '../replication/values/read-only-types.js';
import { NAMED_CALL_CODECS, VALUE_CODECS, withKeys } from '../replication/values/value-codecs.js';
import { managedStateOf, type ValueMachine, valueMachine } from '../replication/values/value-machine.js';
import type { Migration } from '../replication/version-definition.js';
import { checkFirst, checkVersion } from '../replication/versioned-machine.js';
import type { MachineSource } from './instantiate-state-machine.js';
import { bindMachines, type MachineChain, type MachineDefinition } from './machine-bindings.js';
import { isPlainName, PLAIN_NAME } from './name-validation.js';
import { noPromise, refuseAsync } from './reject-async.js';
import {
  checkOptionNames,
  type ReadableValue,
  type ReadOnlyFunctions,
  readerOf,
  type SyncFunctions,
  type ValueOptions,
} from './value-state-machine-types.js';

declare const CLIENT: unique symbol;
declare const MACHINE: unique symbol;
declare const STATE: unique symbol;

/**
 * A container module that provides a group's consensus protocol, such as `multiPaxos()`. `Client` is the type that `node.of(group)`
 * returns; if the protocol replicates a state machine, the machine determines that type.
 */
export class ProtocolPart<Client> extends ContainerModule {
  declare readonly [CLIENT]: Client;
}

/** Marks a protocol whose client type comes from the state machine that it replicates. */
export interface ReplicatesStateMachine {
  readonly replicates: 'state machine';
}

/**
 * A container module that provides a group's state machine, as `state` and `stateMachine` return it. It carries the machine's types, from
 * which the client's type is derived.
 */
export class StateMachinePart<Command, Result, Query, Answer> extends ContainerModule {
  declare readonly [MACHINE]: StateMachine<Command, Result, Query, Answer>;
}

type LogWarning = (message: string) => void;

/** Maps each module created by `state` or `stateMachine` to all versions of its state machine, oldest first. */
const MACHINE_CHAINS = sharedByCopies<MachineChain>('machine-chains');

/** Maps each module created by `state` to the `initial` of its oldest version. */
const PROGRAM_INITIALS = sharedByCopies<ProgramInitial>('program-initials');

export const chainOf = (part: object): MachineChain | undefined => MACHINE_CHAINS.get(part);

/** Options that define a new version of a state machine on top of an earlier one. (`docs/upgrade-your-application.md`) */
export interface NextVersion<Before, Command> {
  /** An integer greater than the previous version's number, which defaults to 1. */
  readonly version: number;
  /** The previous version, which keeps executing commands until all nodes support this one. */
  readonly before: Before;
  /**
   * Returns true if a command exists only in this new version of the state machine. Such commands are refused until the cluster has
   * switched to it.
   */
  isNew?(command: Command): boolean;
  /**
   * When this version becomes active: as soon as every node supports it (`automatic`, the default), or once an operator calls `upgrade`
   * (`manual`).
   */
  readonly activation?: 'automatic' | 'manual';
}

/**
 * Creates a state machine part from a factory or a class. A factory receives the directory for on-disk state. A class is instantiated by
 * the group's container, which injects its services.
 *
 * Every replica and every copy of the state gets a new instance, and instances must share no state. A node refuses to start with a
 * singleton (`ConfigurationError`: `BAD_STATE_MACHINE`).
 */
export function stateMachine<Command, Result, Query, Answer>(
  create: MachineSource<StateMachine<Command, Result, Query, Answer>>,
): StateMachinePart<Command, Result, Query, Answer>;
/** Creates a state machine part from a factory that has optional parameters of its own. */
export function stateMachine<Command, Result, Query, Answer>(
  create: () => StateMachine<Command, Result, Query, Answer>,
): StateMachinePart<Command, Result, Query, Answer>;
/**
 * Creates a later version of a state machine. `migrate` transfers the previous machine's state into a fresh machine, and must not modify
 * the previous one. Throws `ConfigurationError` (`BAD_VERSION`).
 */
export function stateMachine<Machine extends StateMachine<Command, Result, Query, Answer>, Command, Result, Query, Answer>(
  create: MachineSource<Machine & StateMachine<Command, Result, Query, Answer>>,
  next: NextVersion<ContainerModule, Command> & {
    migrate(before: StateMachine, now: Machine, context: CommandContext): void;
  },
): StateMachinePart<Command, Result, Query, Answer>;
export function stateMachine(
  create: MachineSource,
  next?: NextVersion<object, never> & { migrate(before: StateMachine, now: never, context: CommandContext): void },
): StateMachinePart<unknown, unknown, unknown, unknown> {
  if (typeof create !== 'function')
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      `stateMachine(…): found ${create === null ? 'null' : typeof create}. Pass a function that creates a new state machine, such as () => new Counter(), or a class`,
    );
  const factory: MachineDefinition['factory'] = (_warn, instance) => (migration) => {
    const now = instance();
    if (migration !== undefined) next?.migrate(migration.before, now as never, migration.context);
    return now;
  };
  return partOf(next ?? 1, factory, create);
}

/** A compile-time marker that carries the `State` type of a state machine module. */
export interface HasState<State> {
  readonly [STATE]: State;
}

/** A part that provides a state machine whose whole state is one small plain-data value. A later version can name it as `before`. */
export class StatePart<State, Command, Result, Query, Answer>
  extends StateMachinePart<Command, Result, Query, Answer>
  implements HasState<State>
{
  declare readonly [STATE]: State;
}

/**
 * Defines a later version of a state machine whose state is one plain-data value with a `read` function (`ReadableValue`). Its initial
 * state is migrated from the previous version.
 */
export interface NextReadableValue<Before, State, Command, Result, Query, Answer>
  extends Omit<ValueMachine<State, Command, Result, Query, Answer>, 'initial' | 'apply' | 'query'>,
    NextVersion<HasState<Before>, Command>,
    ReadOnlyFunctions<State, Command, Result, Query, Answer> {
  /** Returns the new version's state, given a copy of the old state. Like a command, it sees log time, and may run more than once. */
  migrate(before: Before, context: CommandContext): State;
  readonly initial?: never;
}

/**
 * Creates a part for a state machine whose whole state is one small plain-data value: `state({ initial, apply, read })`.
 * Also creates a later version of one: `state({ version: 2, before, migrate, apply, read })`.
 * Throws `ConfigurationError` (`BAD_STATE_MACHINE`, `BAD_VERSION`).
 */
export function state<State, Command, Result, Query, Answer, Before = unknown, Apply = unknown, Read = unknown>(
  machine: (ReadableValue<State, Command, Result, Query, Answer> | NextReadableValue<Before, State, Command, Result, Query, Answer>) &
    SyncFunctions<Apply, Read>,
): StatePart<State, Command, Result, Query, DeepMutable<Answer>>;
export function state(given: object): StatePart<unknown, unknown, unknown, unknown, unknown> {
  if (typeof given === 'object' && given !== null) checkOptionNames('state', given, STATE_OPTION_NAMES, MISNAMED);
  return valuePart(given, 'state');
}

const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null;

const STATE_OPTION_NAMES = 'apply read undo validate commandName nameOf codecs stateCodec isNew'.split(' ');

/** Common wrong option names, such as the ones that `replicated` uses, mapped to the correct names. */
const MISNAMED = { commands: 'apply', reads: 'read', query: 'read', queries: 'read' };

/** Builds the state machine module for `state` and `replicated`; `maker` names which was called, for error messages. */
export const valuePart = (given: object, maker: 'state' | 'replicated'): StatePart<unknown, unknown, unknown, unknown, unknown> => {
  const machine = given as ValueMachine<unknown, unknown, unknown, unknown, unknown> & ValueOptions & { readonly read?: unknown };
  // Every function has an `apply` method, so a function must be rejected explicitly.
  if (typeof machine !== 'object' || typeof machine?.apply !== 'function')
    throw new ConfigurationError('BAD_STATE_MACHINE', 'state({ … }) has no function "apply". Pass an object with initial, apply and read');
  const next = 'before' in given ? (given as NextReadableValue<unknown, unknown, unknown, unknown, unknown, unknown>) : undefined;
  const firstVersion = next === undefined ? checkFirst(given) : 1;
  if (next !== undefined && typeof next.migrate !== 'function')
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      'state({ … }) has "before" but no function "migrate". Add one that converts the old state to the new one',
    );
  if (machine.removes !== undefined && typeof machine.removes !== 'function')
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      'state({ … }): removes is not a function. Pass one that returns true for the commands that only remove data',
    );
  const query = readerOf(machine);
  // A stateless machine, whose `read` does not take the state, may have any initial value.
  if (next === undefined && !isObject(machine.initial) && query.length > 0)
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      `state({ … }): initial is ${machine.initial === null ? 'null' : typeof machine.initial}, which no command can change: "apply" modifies the state in place, and returns only the result for the caller. Start with an object, such as { value: … }`,
    );
  const { legacyInitial = machine.read === undefined } = machine;
  if (typeof legacyInitial !== 'boolean')
    throw new ConfigurationError('BAD_STATE_MACHINE', `${maker}({ … }): legacyInitial is ${typeof legacyInitial}. Pass true or false`);
  refuseAsync('state({ … }): apply', machine.apply, 'command');
  refuseAsync('state({ … }): read', query, 'read');
  if (next === undefined && machine.stateCodec === undefined) checkInitialValue(`${maker}({ … }): initial`, machine.initial);
  const defaults = maker === 'replicated' ? NAMED_CALL_CODECS : VALUE_CODECS;
  const command = withKeys(defaults.command, machine, (call) => (maker === 'replicated' ? (call as readonly unknown[])[0] : undefined));
  const codecs = { ...defaults, ...(machine.stateCodec === undefined && { command }), ...machine.codecs };
  const programInitial = next === undefined ? { version: firstVersion, value: machine.initial } : PROGRAM_INITIALS.get(next.before);
  replaceNamedImports();
  let isEntries: boolean | undefined;
  const create = (logWarning: LogWarning | undefined) => (migration: Migration | undefined) => {
    const isBlank = next !== undefined && migration === undefined;
    const initial = next === undefined ? machine.initial : migration === undefined ? {} : runMigration(next, migration);
    const warn = (message: string): void => logWarning?.(`${maker}({ … }): ${message}`);
    const instance = valueMachine({ ...machine, query, initial, codecs }, warn, {
      before: migration && managedStateOf(migration.before),
      legacyInitial,
      programInitial,
      hasDefaultResults: codecs.result === VALUE_CODECS.result && codecs.answer === VALUE_CODECS.answer,
      blank: isBlank ? { holdsEntries: () => (isEntries ??= holdsEntries(part)) } : undefined,
    }) as StateMachine;
    const answer = instance.query.bind(instance);
    instance.query = (request) => noPromise('state({ … }): read', answer(request));
    return instance;
  };
  const part: StatePart<unknown, unknown, unknown, unknown, unknown> = partOf(next ?? firstVersion, create);
  if (programInitial !== undefined) PROGRAM_INITIALS.set(part, programInitial);
  return part;
};

/**
 * Returns true if the newest version of a value holds `entries()`, for a snapshot of an older format, which does not record that. Only
 * migrating the initial value reveals it. If `migrate` needs real data, the previous version's kind is assumed.
 */
const holdsEntries = (part: object): boolean => {
  const ignore = (): never => undefined as never;
  let machine: StateMachine | undefined;
  try {
    for (const { factory } of MACHINE_CHAINS.get(part) ?? [])
      machine = factory(ignore, ignore)(machine && { before: machine, context: contextOf({ index: 0, time: 0 }, 0) });
  } catch {}
  return machine !== undefined && managedStateOf(machine)?.value instanceof Entries;
};

/**
 * Runs the user's `migrate` function, which converts the state to a new version. Throws `ConfigurationError` (`BAD_STATE_MACHINE`) if it
 * returns no usable state: an upgrade is never rolled back, so all data would be lost.
 */
const runMigration = (
  { version, migrate }: { readonly version: number; migrate(before: unknown, context: CommandContext): unknown },
  migration: Migration,
): unknown => {
  const managed = managedStateOf(migration.before);
  const before = managed?.copy();
  const run = (context: CommandContext): unknown => migrate(before, context);
  const newState =
    managed?.environment === undefined ? run(migration.context) : managed.environment.migrate(version, migration.context, run);
  if (isObject(newState) ? !(newState instanceof Promise) : !isObject(before)) return newState;
  const found = newState instanceof Promise ? 'a Promise, which is never awaited' : newState == null ? newState : `a ${typeof newState}`;
  throw new ConfigurationError(
    'BAD_STATE_MACHINE',
    `"migrate" returned ${found}. It must return the new state, even if it changed the old one in place`,
  );
};

const partWith = (chain: MachineChain): StatePart<unknown, unknown, unknown, unknown, unknown> => {
  const part = new StatePart<unknown, unknown, unknown, unknown, unknown>((options) => bindMachines(options, chain));
  MACHINE_CHAINS.set(part, chain);
  return part;
};

/** `next` links the definition to the previous version, or is the definition's version number if there is none. */
const partOf = (
  next: (NextVersion<object, never> & Pick<MachineDefinition, 'isNewQuery'>) | number,
  factory: MachineDefinition['factory'],
  source?: MachineSource,
): StatePart<unknown, unknown, unknown, unknown, unknown> => {
  if (typeof next === 'number') return partWith([{ version: next, factory, ...(source && { source }) }]);
  const { before, isNew, isNewQuery } = next;
  const earlier = MACHINE_CHAINS.get(before);
  if (earlier === undefined)
    throw new ConfigurationError(
      'BAD_VERSION',
      'before is not a state machine. Pass the result of state({ … }) or stateMachine(…) for the previous version',
    );
  const version = checkVersion(next.version, earlier.at(-1)?.version);
  const definition: MachineDefinition = {
    version,
    factory,
    waits: isActivatedManually(next),
    ...(source && { source }),
    ...(isNew && { isNew: (command: unknown) => isNew(command as never) }),
    ...(isNewQuery && { isNewQuery }),
  };
  return partWith([...earlier, definition]);
};

/**
 * A replication group: a protocol, the state that it replicates, and its roles. It is both a part of a deployment and the typed handle to
 * its client.
 */
export class Group<Client> extends ContainerModule {
  declare readonly [CLIENT]: Client;

  constructor(
    readonly name: string,
    readonly parts: readonly ContainerModule[],
  ) {
    super(({ bind }) => {
      bind(GROUP).toConstantValue(this);
    });
  }
}

/** Token for the groups of a deployment. */
export const GROUP = Symbol.for('@synod/core/group') as ServiceIdentifier<Group<unknown>>;

/**
 * Creates a group. Additional parts override or decorate the protocol's bindings, for this group only. Throws `ConfigurationError`
 * (`BAD_GROUP_NAME`).
 */
export function group<Command, Result, Query, Answer>(
  name: string,
  protocol: ProtocolPart<ReplicatesStateMachine>,
  machine: StateMachinePart<Command, Result, Query, Answer>,
  ...parts: ContainerModule[]
): Group<LogClient<Command, Result, Query, Answer>>;
export function group<Client>(name: string, protocol: ProtocolPart<Client>, ...parts: ContainerModule[]): Group<Client>;
export function group(name: string, ...parts: ContainerModule[]): Group<unknown> {
  if (!isPlainName(name)) throw new ConfigurationError('BAD_GROUP_NAME', `invalid group name ${JSON.stringify(name)}. Use ${PLAIN_NAME}`);
  return new Group(name, parts);
}

/**
 * Returns true if a new state machine version becomes active only when an operator calls `upgrade`. Throws `ConfigurationError`
 * (`BAD_OPTION`).
 */
const isActivatedManually = (next: Pick<NextVersion<unknown, never>, 'activation'>): boolean => {
  const { activation } = next;
  // Earlier releases wrote `inForce: 'by call'`.
  const misspelled = Object.entries(next).find(([name, value]) => value === 'manual' || name === 'inForce')?.[0];
  if (misspelled !== undefined && activation === undefined)
    throw new ConfigurationError('BAD_OPTION', `a version has no option "${misspelled}". Did you mean activation: "manual"?`);
  if (activation !== undefined && activation !== 'automatic' && activation !== 'manual')
    throw new ConfigurationError('BAD_OPTION', `activation is ${JSON.stringify(activation)}; expected "automatic" or "manual"`);
  return activation === 'manual';
};
