import type { IncrementalRestore, StateMachine, StateOnDisk } from './state-machine.js';

/** The name of an optional member of `StateMachine`. */
export type Capability = { [Name in keyof StateMachine]-?: undefined extends StateMachine[Name] ? Name : never }[keyof StateMachine];

/**
 * Classifies every optional member of `StateMachine`, so that wrappers can forward them; the compiler rejects the table if one is missing.
 * `state` members read or change the state of an instance, and `rules` members are the same for all instances of a machine.
 */
const KINDS = {
  onDisk: 'state',
  versions: 'state',
  restoring: 'state',
  onClusterRestore: 'state',
  undo: 'state',
  digest: 'state',
  repair: 'state',
  legacyReplay: 'state',
  writeTurn: 'state',
  jobStatuses: 'state',
  isObserved: 'state',
  awaitedOn: 'state',
  takeWriteDigest: 'state',
  deadline: 'state',
  advance: 'state',
  validate: 'rules',
  removes: 'rules',
  commandName: 'rules',
  engine: 'rules',
  resultsAreOwn: 'rules',
  confirmsResults: 'rules',
  codecs: 'rules',
} as const satisfies Record<Capability, 'state' | 'rules'>;

/** The names of all optional members of `StateMachine`. */
export const CAPABILITIES = Object.keys(KINDS) as readonly Capability[];

/**
 * Makes `wrapper` forward each optional `StateMachine` member that the wrapped machine has and the wrapper does not define itself. `target`
 * returns the machine that holds the state. `template` returns a machine of the same kind, which determines which members exist and serves
 * those that need no state.
 */
export const forwardCapabilities = (wrapper: StateMachine, target: () => StateMachine, template = target): void => {
  for (const name of CAPABILITIES) {
    if (name in wrapper) continue;
    const source = KINDS[name] === 'state' ? target : template;
    const call = (...args: unknown[]): unknown => {
      const machine = source();
      return Reflect.apply(machine[name] as () => unknown, machine, args);
    };
    Object.defineProperty(wrapper, name, {
      configurable: true,
      get: () => {
        const member = template()[name];
        return member === undefined ? undefined : typeof member === 'function' ? call : source()[name];
      },
      set: (value: unknown) => void Object.defineProperty(wrapper, name, { value, writable: true }),
    });
  }
};

/**
 * Returns a state machine that forwards every member not in `overrides` to the machine that `target` returns. `template` returns a machine
 * of the same kind, for the members that need no state.
 */
export const wrapMachine = (target: () => StateMachine, overrides: Partial<StateMachine> = {}, template = target): StateMachine => {
  const wrapper: StateMachine = {
    apply: (command, at) => target().apply(command, at),
    query: (query) => target().query(query),
    snapshot: () => target().snapshot(),
    restore: (chunks) => target().restore(chunks),
    ...overrides,
  };
  forwardCapabilities(wrapper, target, template);
  return wrapper;
};

/** Builds the `onDisk` of a wrapper. Except for `overrides`, each call is forwarded to the machine that `target` returns at that time. */
export const wrapOnDisk = (target: () => StateMachine, overrides: Partial<StateOnDisk>): Required<StateOnDisk> => {
  const disk = (): StateOnDisk => target().onDisk as StateOnDisk;
  return {
    checkpoint: () => disk().checkpoint(),
    sync: () => disk().sync?.() ?? [],
    saved: () => disk().saved(),
    isBusy: () => disk().isBusy?.() ?? false,
    stalled: () => disk().stalled?.(),
    discard: () => disk().discard?.(),
    isRelocatable: () => disk().isRelocatable?.() ?? false,
    needsCheckpoint: () => disk().needsCheckpoint?.() ?? false,
    onCheckpointRequested: () => disk().onCheckpointRequested?.(),
    isInMemory: () => disk().isInMemory?.() ?? false,
    scratchSpace: () => disk().scratchSpace?.(),
    defect: () => disk().defect?.(),
    makeRoomForCopy: (bytes, isOutdated) => disk().makeRoomForCopy?.(bytes, isOutdated) ?? true,
    nextSlotInFiles: () => disk().nextSlotInFiles?.(),
    bytes: () => disk().bytes(),
    close: () => disk().close(),
    ...overrides,
  };
};

/** Starts an incremental restore. A machine that has none receives all chunks at the end. */
export const restoringOf = (machine: StateMachine): IncrementalRestore => {
  const chunks: Uint8Array[] = [];
  return machine.restoring?.() ?? { add: (chunk) => void chunks.push(chunk), finish: () => machine.restore(chunks) };
};
