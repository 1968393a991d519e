import { ContainerModule } from 'inversify';
import { multiPaxos } from '../consensus/multi-paxos/protocol.js';
import { ConfigurationError } from '../errors.js';
import type { LogClient, QueryOptions, SubmitOptions } from '../replication/client.js';
import { type CommandContext, nextContext } from '../replication/command-context.js';
import type { DeepReadonly, OwnCopy } from '../replication/read-only.js';
import type { At } from '../replication/state-machine.js';
import { checkFirst } from '../replication/versions.js';
import {
  type Group,
  group,
  type HasState,
  type NextVersion,
  type ProtocolPart,
  type ReplicatesStateMachine,
  type StatePart,
  valuePart,
} from '../wiring/group.js';
import { type NoAsyncCommand, type NoAsyncRead, type NoPromises, noPromise, refuseAsync } from '../wiring/no-promises.js';
import type { Node, OffersClient } from './node.js';
import type { NamedCall, ValueClient } from './replicated-log.js';
import { valueClient } from './value-client.js';

type Commands<State> = Readonly<Record<string, (value: State, argument: never, context: CommandContext) => unknown>>;
type Queries<State> = Readonly<Record<string, (value: State, argument: never) => unknown>>;
type Readers<State> = Readonly<Record<string, (value: DeepReadonly<State>, argument: never) => unknown>>;
type None = Record<never, never>;

/** The functions of a replicated value. */
interface ReplicatedFunctions<State, Changes, Asked, Reads> {
  /**
   * By name, what changes the value in place, and returns the caller's answer. Each runs at every replica, and must come to the same there: no clock but
   * `time`, no chance but `random`, no `await`.
   */
  readonly commands: Changes & Commands<State> & IfAny<Reads, NoPromises<Changes, NoAsyncCommand>>;
  /** By name, what answers from the value, which it cannot change. */
  readonly reads?: Reads & Readers<State> & NoPromises<Reads, NoAsyncRead>;
  /** @deprecated Use `reads`: its type makes the value read-only. */
  readonly queries?: Asked & Queries<State> & IfAny<Reads, 'give "reads" instead of "queries"'>;
}

/** Programs that know nothing of `reads` are judged as they always were. */
type IfAny<Reads, Then> = [keyof Reads] extends [never] ? unknown : Then;

/** What `replicated` takes: the first value, and the functions that change and read it. */
export interface ReplicatedOptions<State, Changes, Asked, Reads = None> extends ReplicatedFunctions<State, Changes, Asked, Reads> {
  /** The name of its group, which each replicated thing of a deployment needs for itself; by default `replicated`. */
  readonly name?: string;
  /** An object or an array of plain data. */
  readonly initial: State;
  /** By default `multiPaxos()`. */
  readonly protocol?: ProtocolPart<ReplicatesStateMachine>;
}

/** A later version: it goes on from the value of the version before, and has the name and the protocol of that unless it says others. */
export interface NextReplicatedOptions<Before, State, Changes, Asked, Reads = None>
  extends ReplicatedFunctions<State, Changes, Asked, Reads> {
  /** As for `state`. (`docs/upgrade-your-application.md`) */
  readonly version: NextVersion<unknown, never>['version'];
  readonly before: HasVersions<Before>;
  readonly inForce?: NonNullable<NextVersion<unknown, never>['inForce']>;
  /** Returns the value for the new commands, made of a copy of the old one. It must come to the same at every node. */
  migrate(before: Before): State;
  readonly initial?: never;
  readonly name?: string;
  readonly protocol?: ProtocolPart<ReplicatesStateMachine>;
}

/** What a later version needs of the one before. */
interface HasVersions<State> {
  readonly group: Group<LogClient<NamedCall, unknown, NamedCall, unknown>>;
  readonly commands: readonly string[];
  readonly protocol: ProtocolPart<ReplicatesStateMachine>;
  readonly machine: HasState<State>;
}

/** A call takes the argument that its function takes after the value, if there is one. */
type Given<Argument, Options> = undefined extends Argument
  ? [argument?: Argument, options?: Options]
  : [argument: Argument, options?: Options];

/** A command of a replicated value, as its callers see it. */
export interface CommandCall<Argument, Result> {
  /**
   * Executes the command exactly once, and resolves with its result.
   *
   * @throws `RefusedError`: it did not happen, and never will (`OverloadedError`: a queue was full).
   * @throws `UnknownOutcomeError`: it may have happened, or may still happen. Its `retry()` asks again, and executes nothing twice.
   * @throws `ResultWithheldError`: it happened, but its result cannot be sent.
   * @throws `StoppedError`: the node is stopping, or has failed.
   */
  // biome-ignore lint/style/useShorthandFunctionType: editors show the comment of the signature beside each call.
  (...given: Given<Argument, SubmitOptions>): Promise<Result>;
}

/** A read of a replicated value, as its callers see it. */
export interface ReadCall<Argument, Result> {
  /**
   * Reads the value, and changes nothing.
   *
   * @throws `RefusedError`: no answer came in time.
   * @throws `QueryError`: the function threw, or its answer is no data.
   * @throws `StoppedError`: the node is stopping, or has failed.
   */
  // biome-ignore lint/style/useShorthandFunctionType: editors show the comment of the signature beside each call.
  (...given: Given<Argument, QueryOptions>): Promise<Result>;
}

type Command<Run> = Run extends (value: never, ...rest: infer Rest) => infer Result ? CommandCall<Rest[0], Result> : never;
type Read<Run> = Run extends (value: never, ...rest: infer Rest) => infer Result ? ReadCall<Rest[0], Result> : never;

/** A function of `reads`, as its caller sees it. */
type Copying<Run> = Run extends (...given: infer Given) => infer Answer ? (...given: Given) => OwnCopy<Answer> : never;

/** The calls of a replicated value, by their names. They end as `submit` and `query` of a group do. */
export type CallsOf<Changes, Asked, Reads = None> = { readonly [Name in keyof Changes]: Command<Changes[Name]> } & {
  readonly [Name in keyof Asked]: Read<Asked[Name]>;
} & { readonly [Name in keyof Reads]: Read<Copying<Reads[Name]>> };

/** A value whose commands and queries are functions with names: a part, and what `node.of` takes. */
export class Replicated<Client, State = unknown> extends ContainerModule implements OffersClient<Client>, HasVersions<State> {
  readonly #clients = new WeakMap<Node, Client>();

  constructor(
    /** For what concerns the group as a whole, such as `node.of(part.group).submit$`. */
    readonly group: Group<LogClient<NamedCall, unknown, NamedCall, unknown>>,
    readonly commands: readonly string[],
    private readonly queries: readonly string[],
    readonly protocol: ProtocolPart<ReplicatesStateMachine>,
    readonly machine: HasState<State>,
  ) {
    super((options) => group.load(options));
  }

  on(node: Node): Client {
    let client = this.#clients.get(node);
    if (client === undefined) this.#clients.set(node, (client = this.#clientOf(node.of(this.group))));
    return client;
  }

  #clientOf(log: LogClient<NamedCall, unknown, NamedCall, unknown>): Client {
    const calls = [
      ...this.commands.map((name) => [name, (argument?: unknown, options?: SubmitOptions) => log.submit(named(name, argument), options)]),
      ...this.queries.map((name) => [name, (argument?: unknown, options?: QueryOptions) => log.query(named(name, argument), options)]),
    ];
    return valueClient(log, Object.fromEntries(calls)) as Client;
  }
}

const named = (name: string, argument: unknown): NamedCall => (argument === undefined ? [name] : [name, argument]);

/**
 * A replicated value whose commands and reads are called by their names: `node.of(part).claim({ tenant })`. Or a later version of one: commands that the
 * version before does not have are refused until all nodes know this one. Further parts are those of its group. Throws `ConfigurationError`
 * (`BAD_STATE_MACHINE`, `BAD_VERSION`).
 */
export function replicated<State, Changes, Asked = None, Reads = None, Before = unknown>(
  options: ReplicatedOptions<State, Changes, Asked, Reads> | NextReplicatedOptions<Before, State, Changes, Asked, Reads>,
  ...parts: ContainerModule[]
): Replicated<ValueClient<CallsOf<Changes, Asked, Reads>>, State>;
/** The same, for later versions that name their types. */
// It takes the first version, too, since some compilers tell what is wrong by the last overload alone.
export function replicated<Before, State, Changes, Asked = None, Reads = None>(
  options: ReplicatedOptions<State, Changes, Asked, Reads> | NextReplicatedOptions<Before, State, Changes, Asked, Reads>,
  ...parts: ContainerModule[]
): Replicated<ValueClient<CallsOf<Changes, Asked, Reads>>, State>;
export function replicated(given: object = {}, ...parts: ContainerModule[]): Replicated<never> {
  checkBefore(given);
  checkNames(given);
  const next = 'before' in given ? (given as NextReplicatedOptions<unknown, unknown, Commands<unknown>, Queries<unknown>>) : undefined;
  const { before } = next ?? {};
  const {
    name = before?.group.name ?? 'replicated',
    initial,
    commands,
    reads,
    queries,
    protocol = before?.protocol ?? multiPaxos(),
  } = given as ReplicatedOptions<unknown, Commands<unknown>, Queries<unknown>>;
  const [kind, readers = {}] = reads === undefined ? (['queries', queries] as const) : (['reads', reads] as const);
  check(next === undefined ? initial : {}, commands, kind, readers);
  if (reads !== undefined && queries !== undefined)
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      'replicated({ … }) has "reads" and "queries", which are the same; put all of them into "reads"',
    );
  const commandOf = lookupIn<(value: unknown, argument: unknown, context: CommandContext) => unknown>(commands, 'command');
  const readerOf = lookupIn<(value: unknown, argument: unknown) => unknown>(readers, 'query');
  const rules = {
    apply: (value: unknown, call: NamedCall, at: At) => commandOf(call[0])(value, call[1], nextContext(value as object, at)),
    query: (value: unknown, call: NamedCall) => noPromise(`replicated({ … }): ${kind}.${call[0]}`, readerOf(call[0])(value, call[1])),
    validate: (call: NamedCall) => void commandOf(call[0]),
    nameOf: ([called]: NamedCall) => `${kind}.${called}`,
  };
  const isNew = ([called]: NamedCall): boolean => !next?.before.commands.includes(called);
  const machine = valuePart(
    next === undefined ? { ...rules, initial } : { ...next, ...rules, before: next.before.machine, isNew },
    'replicated',
    reads === undefined ? 'as released' : 'now',
  ) as StatePart<unknown, NamedCall, unknown, NamedCall, unknown>;
  return new Replicated(group(name, protocol, machine, ...parts), Object.keys(commands), Object.keys(readers), protocol, machine);
}

/** Finds functions by name. Using a decoded string as a property key is slow, so the last name is kept in the form that the engine has interned. */
const lookupIn = <Run>(functions: Readonly<Record<string, unknown>>, what: string): ((name: string) => Run) => {
  const keys = new Map(Object.keys(functions).map((key) => [key, key]));
  let last: string | undefined;
  return (name) => {
    if (name !== last || last === undefined) {
      if (!keys.has(name) && !Object.hasOwn(functions, name))
        throw new TypeError(`there is no ${what} ${JSON.stringify(name)}; there are ${Object.keys(functions).join(', ')}`);
      last = keys.get(name) ?? name;
    }
    return functions[last] as Run;
  };
};

/** Throws `ConfigurationError` (`BAD_VERSION`). */
const checkBefore = (given: object): void => {
  if (!('before' in given)) return checkFirst(given);
  const { before } = given;
  if (typeof before === 'object' && before !== null && 'machine' in before && 'commands' in before) return;
  throw new ConfigurationError(
    'BAD_VERSION',
    `replicated({ … }): before is ${before === null ? 'null' : typeof before}; give it what replicated({ … }) returned for the version before`,
  );
};

/** What people write instead of an option, such as what `state` calls it. */
const MISNAMED = { command: 'commands', apply: 'commands', read: 'reads', query: 'reads' } as const;

/** Throws `ConfigurationError` (`BAD_STATE_MACHINE`) for options that would be ignored. */
const checkNames = (given: object): void => {
  for (const [name, right] of Object.entries(MISNAMED))
    if (name in given && !(right in given))
      throw new ConfigurationError(
        'BAD_STATE_MACHINE',
        `replicated({ … }) has no option "${name}": it is "${right}", an object of functions by their names`,
      );
};

/** Throws `ConfigurationError` (`BAD_STATE_MACHINE`). */
const check = (initial: unknown, commands: unknown, readers: 'reads' | 'queries', given: unknown): void => {
  const refuse = (what: string): never => {
    throw new ConfigurationError('BAD_STATE_MACHINE', `replicated({ … }): ${what}`);
  };
  if (typeof initial !== 'object' || initial === null)
    refuse(
      `initial is ${initial === null ? 'null' : typeof initial}, which no command can change; begin with an object, such as { value: … }`,
    );
  for (const [kind, functions] of Object.entries({ commands, [readers]: given })) {
    if (typeof functions !== 'object' || functions === null)
      refuse(`${kind} is ${typeof functions}; give an object of functions by their names`);
    for (const [name, run] of Object.entries(functions as object)) {
      if (typeof run !== 'function') refuse(`${kind}.${name} is ${typeof run}; it must be a function`);
      refuseAsync(`replicated({ … }): ${kind}.${name}`, run, kind === 'commands' ? 'command' : 'read');
      // What has it is taken for a promise.
      if (name === 'then') refuse(`${kind} cannot be called "then"; give it another name`);
      if (kind === readers && Object.hasOwn(commands as object, name))
        refuse(`${name} is a command and a ${readers === 'reads' ? 'read' : 'query'}; give each its own name`);
    }
  }
};
