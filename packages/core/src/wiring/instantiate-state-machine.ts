import { ContainerModule, type Newable } from 'inversify';
import { ConfigurationError, errorFrom } from '../errors.js';
import type { StateMachine } from '../replication/state-machine.js';
import { type Cleanup, ContainerScope } from './container-scope.js';
import { STATE_DIRECTORY } from './injection-tokens.js';

/** The argument passed to a state machine factory. */
export interface MachineContext {
  /**
   * An existing directory for this instance's exclusive use. For a node's replica it is inside the data directory, and stable across
   * restarts; for a copy of the state it is temporary. Read this property before the factory returns, or the factory is called again
   * without arguments.
   */
  readonly directory: string;
}

/** The argument of `stateMachine(…)`: a factory, or a class that the group's container instantiates. */
export type MachineSource<Machine = object> = ((context: MachineContext) => Machine) | Newable<Machine>;

export interface Instance {
  readonly machine: StateMachine;
  /** Disposes of an instance that was created from a class, which runs its `@preDestroy` method. */
  readonly destroy?: Cleanup;
}

export const isClass = (source: MachineSource): source is Newable<object> =>
  /^class\b/.test(Function.prototype.toString.call(source)) || typeof source.prototype?.apply === 'function';

/**
 * Guesses from its source code whether a factory or class may return an existing instance. If so, it is called once more at startup to
 * check.
 *
 * A factory that unconditionally uses `new` is not called again, since it may keep a reference to the instance that it created last. A
 * wrong guess only affects how early a shared instance is refused.
 */
export const mayReuseInstance = (source: MachineSource): boolean => {
  const code = Function.prototype.toString.call(source);
  return isClass(source) || !/\bnew\b/.test(code) || /\?|\|\||\bif\b/.test(code);
};

/**
 * State machine factories that did not read `directory` from their `MachineContext` argument. They are called without arguments from then
 * on.
 */
const ignoresContext = new WeakSet<object>();

/**
 * Calls a state machine factory. Earlier releases called factories without arguments, so a parameter may be an optional one with another
 * meaning. A factory that does not read `directory` is therefore called again without arguments, and so are all later calls.
 */
const callFactory = (factory: (context: MachineContext) => object, directory: () => string): object => {
  if (factory.length > 0 && !ignoresContext.has(factory)) {
    let isRead = false;
    const get = (): string => {
      isRead = true;
      return directory();
    };
    try {
      const machine = factory(Object.defineProperty({}, 'directory', { get }) as MachineContext);
      if (isRead) return machine;
      (machine as Partial<StateMachine> | undefined)?.onDisk?.close();
    } catch (error) {
      if (isRead) throw error;
    }
    const machine = (factory as () => object)();
    ignoresContext.add(factory);
    return machine;
  }
  return (factory as () => object)();
};

/**
 * Creates and validates one state machine from its factory or class. `group` is the container scope from which a class gets its
 * dependencies. Throws `ConfigurationError`, or any error that the factory or class throws.
 */
export const instantiate = (source: MachineSource, group: ContainerScope | undefined, directory: () => string): Instance => {
  if (!isClass(source)) return { machine: validateMachine(callFactory(source, directory)) };
  const scope = scopeOf(source, group, directory);
  try {
    return { machine: validateMachine(scope.container.get(source)), destroy: () => scope.close() };
  } catch (thrown) {
    void scope.abort();
    if (!/asynchronous/i.test(errorFrom(thrown).message)) throw thrown;
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      `stateMachine(${source.name}): instances are created synchronously while the node runs. Start the node with startNode, bind each async dependency inSingletonScope(), and give the class itself no async @postConstruct`,
      { cause: thrown },
    );
  }
};

/** Creates and destroys one instance of a class asynchronously, which makes its async singleton dependencies available to `instantiate`. */
export const resolveDependencies = async (
  source: Newable<object>,
  group: ContainerScope | undefined,
  directory: () => string,
): Promise<void> => {
  const scope = scopeOf(source, group, directory);
  const machine = await scope.container.getAsync(source).catch(scope.abortWith);
  (machine as Partial<StateMachine>).onDisk?.close();
  await scope.close();
};

/** Creates a container for one instance, in which the class is a singleton, because Inversify runs `@preDestroy` only for singletons. */
const scopeOf = (source: Newable<object>, group: ContainerScope | undefined, directory: () => string): ContainerScope => {
  const scope = new ContainerScope(group);
  const module = new ContainerModule(({ bind }) => {
    bind(STATE_DIRECTORY).toDynamicValue(directory);
    if (!scope.hasBinding(source)) bind(source).toSelf().inSingletonScope();
  });
  scope.load(module);
  return scope;
};

/**
 * Validates a new machine. Throws `ConfigurationError` (`BAD_STATE_MACHINE`) at startup, since a failure at the first command or snapshot
 * would stop every replica.
 */
const validateMachine = (instance: object): StateMachine => {
  if (instance instanceof Promise)
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      'stateMachine(…): the function returned a Promise; await its services before you start the node, or inject them into a class: stateMachine(MyMachine)',
    );
  const missing = (['apply', 'snapshot', 'restore'] as const).filter(
    (name) => typeof (instance as StateMachine | undefined)?.[name] !== 'function',
  );
  if (missing.length === 0) return instance as StateMachine;
  throw new ConfigurationError(
    'BAD_STATE_MACHINE',
    `stateMachine(…): the value returned by the factory has no function ${missing.map((name) => `"${name}"`).join(', ')}; it must return a new state machine with apply, query, snapshot and restore`,
  );
};
