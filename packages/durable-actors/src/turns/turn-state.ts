import { isDeepStrictEqual } from 'node:util';
import { RefusedError } from '@synod/core';
import type { BuiltInAccess } from '@synod/core/internal';
import { constructInTurn, type DurableActor, interceptStateReads } from '../api/durable-actor.js';
import type { RegisteredClass } from '../api/registered-class.js';
import { runIsolated } from '../context/async-context.js';
import type { RuntimeContext } from '../context/runtime-context.js';
import type { ClassRecord } from '../encoding/class-record.js';
import { markPermanent } from '../encoding/permanent-error.js';
import type { Fields, StoredState } from '../encoding/state-format.js';
import { decodeValue, isLossless } from '../encoding/values.js';
import { copyWithoutViews } from '../encoding/views.js';
import { changedFieldOf, collectParts, InitialStateSnapshot, withoutPartsOf } from '../state/initial-state-snapshot.js';
import { InstanceFields, ownDataFieldsOf } from '../state/instance-fields.js';
import { LoadedState } from '../state/loaded-state.js';
import { StateGuard } from '../state/state-guard.js';
import { UnstableFields } from '../state/unstable-fields.js';
import { readOnlyTask } from './effect-collector.js';

/** Blocks until `Date.now()` has changed. */
const waitForClockTick = (): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);

const unstableFieldsByClass = new WeakMap<RegisteredClass, UnstableFields>();
const dataFieldsByClass = new WeakMap<RegisteredClass, readonly string[]>();
/** Whether the constructor reads `this.state`. Other classes need no proxy, which is slower and hides their name in stack traces. */
const readsStateByClass = new WeakMap<RegisteredClass, boolean>();

const TURN_STATE = Symbol('turnState');
type Instance = Fields & { [TURN_STATE]: TurnState };

/** The state of one turn. It gives the instance its stored state, and determines what to store once the method has returned. */
export class TurnState {
  /** Replaces the field `state` of an instance. */
  static readonly #ACCESSOR: PropertyDescriptor & ThisType<Instance> = {
    get() {
      return this[TURN_STATE].#view();
    },
    set(state: unknown) {
      this[TURN_STATE].#current.state = this[TURN_STATE].#guard.adopt(state);
    },
    enumerable: true,
    configurable: true,
  };

  /** The instance on which the method runs. */
  readonly actor: DurableActor;
  readonly #classRecord: ClassRecord | undefined;
  #guard: StateGuard;
  /** Holds the state without its view. */
  readonly #current: { state: unknown };
  /** Defined once the state is closed. `state` then returns a read-only copy, which also covers the objects that the method has added. */
  #refuseLateChange: (() => never) | undefined;
  #lateView: unknown;
  /** The objects of the state when `contains` last searched it. */
  #knownParts: Set<object> | undefined;
  readonly #fields: InstanceFields;
  readonly #snapshot: InitialStateSnapshot;
  #loaded: LoadedState;
  /** Defined if the actor has no stored state. */
  readonly #unstableFields: UnstableFields | undefined;
  #mustStoreInitialState = false;

  /** With `refuseChange`, the state is read-only. */
  constructor(
    private readonly context: RuntimeContext,
    private readonly actorClass: RegisteredClass,
    private readonly key: string,
    private readonly stored: StoredState | undefined,
    createActor: () => DurableActor,
    refuseChange: (() => never) | undefined,
    isAsync: boolean,
    private readonly access: BuiltInAccess,
  ) {
    this.actor = createActor();
    const initial = actorClass.getStateField(this.actor);
    this.#classRecord = context.replica.tables.classes.get(actorClass.name);
    this.#loaded = new LoadedState(actorClass, this.#classRecord, stored, initial);
    if (stored === undefined) this.#unstableFields = this.#watchUnstableFields();
    let dataFields = dataFieldsByClass.get(actorClass);
    if (dataFields === undefined) {
      dataFieldsByClass.set(actorClass, (dataFields = ownDataFieldsOf(this.actor as unknown as Fields, () => this.#newInstance())));
    }
    const readsState = readsStateByClass.get(actorClass) ?? this.#probeConstructor();
    this.#guard = new StateGuard(access, readsState ? undefined : refuseChange, isAsync);
    if (readsState) {
      // The initial state is known only after a first instance. The fields of a second one see the loaded state.
      this.actor = interceptStateReads(() => this.#guard.view(this.#loaded.state), createActor);
      this.#snapshot = new InitialStateSnapshot(actorClass.getStateField(this.actor), this.#loaded.state);
      this.#discardConstructorChanges(initial, isAsync);
      if (refuseChange !== undefined) this.#guard.close(refuseChange);
    } else this.#snapshot = new InitialStateSnapshot(initial);
    const instance = this.actor as unknown as Instance;
    this.#fields = new InstanceFields(instance, dataFields);
    this.#current = { state: this.#loaded.state };
    instance[TURN_STATE] = this;
    Object.defineProperty(instance, 'state', TurnState.#ACCESSOR);
  }

  #probeConstructor(): boolean {
    let readsState = false;
    const noteRead = (declared: unknown): unknown => {
      readsState = true;
      return declared;
    };
    interceptStateReads(noteRead, () => this.#newInstance());
    readsStateByClass.set(this.actorClass, readsState);
    return readsState;
  }

  /** A constructor that changes `state` builds the initial state, which must not replace stored data. */
  #discardConstructorChanges(initial: Fields, isAsync: boolean): void {
    const [{ state, encoded }, mustStore] = [this.#loaded, this.#mustStoreInitialState];
    // Encoding reads every field.
    const isUnchanged = this.#loaded.encode(state) === encoded;
    this.#mustStoreInitialState = isUnchanged && mustStore;
    if (isUnchanged) return;
    this.#guard.close(() => {
      const problem = `the constructor of ${this.actorClass.name} changes its state, so a change through a reference that it has kept would be lost`;
      throw markPermanent(new RefusedError('LOST_WRITE', `${problem}. Build the initial state in the declaration of state`));
    });
    this.#guard = new StateGuard(this.access, undefined, isAsync);
    this.#loaded = new LoadedState(this.actorClass, this.#classRecord, this.stored, initial);
    if (this.stored === undefined) this.#watchUnstableFields();
  }

  /** Returns true if the running method has put `object` into its state, so that a change to it is stored. */
  contains(object: object): boolean {
    if (this.#refuseLateChange !== undefined) return false;
    if (!this.#knownParts?.has(object)) collectParts(this.#current, undefined, [], (this.#knownParts = new Set()));
    return this.#knownParts.has(object);
  }

  /** Makes each later change of the state call `refuseChange`. */
  close(refuseChange: () => never): void {
    this.#refuseLateChange = refuseChange;
    this.#guard.close(refuseChange);
  }

  #view(): unknown {
    const { state } = this.#current;
    if (this.#refuseLateChange === undefined) return this.#guard.view(state);
    return (this.#lateView ??= new StateGuard(this.access, this.#refuseLateChange).view(copyWithoutViews(state).copy));
  }

  /** Returns the state to store, or undefined if the turn needs no commit. Throws if the state cannot be stored. */
  finish(method: string, wasAsync: boolean, hasOtherEffects: boolean): StoredState | undefined {
    const loaded = this.#loaded;
    const state = this.actorClass.getStateField(this.#current);
    this.#guard.checkBuiltIns();
    // Encoding reads every field.
    const needsCommit = hasOtherEffects || this.#mustStoreInitialState;
    const encoded = this.#guard.isWritten || isLossless(loaded.encoded) ? loaded.encode(state, this.#guard) : loaded.encoded;
    this.#guard.checkGetters(state);
    this.#checkForLostWrites(state, method, wasAsync);
    this.#checkFields(state, method);
    if (!needsCommit && encoded === loaded.encoded && this.#isLoadRepeatable()) return undefined;
    return loaded.toStored(state, encoded, this.context.maxValueBytes);
  }

  /** Throws if a task has changed a field, or binary data in its copy of the state, which no view protects. */
  assertUnchanged(method: string): void {
    const { state, encoded } = this.#loaded;
    if (this.#loaded.encode(state) === encoded) return this.#checkFields(state, method);
    throw readOnlyTask(`the task ${this.actorClass.name}.${method} changed its copy of the state`);
  }

  #checkFields(state: Fields, method: string): void {
    const modified = this.#fields.findModified(() => this.#newInstance());
    const field =
      this.#fields.findAssigned() ?? (modified && withoutPartsOf(this.#snapshot.initial, withoutPartsOf(state, modified))[0]?.field);
    if (field === undefined) return;
    const problem = `${this.actorClass.name}.${method} changed the field ${field}, but only state outlives a turn`;
    const remedy = 'Move it into state. If it is needed only within one turn, use a local variable';
    throw markPermanent(new RefusedError('LOST_WRITE', `${problem}. ${remedy}`));
  }

  #checkForLostWrites(state: Fields, method: string, wasAsync: boolean): void {
    const snapshot = this.#snapshot;
    const lost = snapshot.findLostWrites(state);
    // The method may have replaced its state with a copy of the changed initial state.
    if (lost[0] === undefined || (state !== this.#loaded.state && isDeepStrictEqual(copyWithoutViews(state).copy, snapshot.initial)))
      return;
    const subject = `${this.actorClass.name}.${method}`;
    const remedy = 'Access this.state in the method, or through a getter instead of a field';
    const [culprit] = wasAsync ? withoutPartsOf(this.#newInitialState(), lost) : lost;
    // While a method awaits, other code may change an object that all initial states share, so a message is retried.
    if (culprit === undefined)
      throw new RefusedError(
        'LOST_WRITE',
        `the shared default of state.${changedFieldOf(lost[0])} changed during ${subject}, and that change would not be stored. ${remedy}. If other code changes the default, put a structuredClone of it into the initial state`,
      );
    const problem = `${subject} changed state.${changedFieldOf(culprit)} through a reference to the initial state, so the change would be lost`;
    throw markPermanent(new RefusedError('LOST_WRITE', `${problem}. ${remedy}`));
  }

  /** Notes from now on whether the method assigns to an initial state that would differ in the next turn, or reads a field that would. */
  #watchUnstableFields(): UnstableFields {
    let fields = unstableFieldsByClass.get(this.actorClass);
    if (fields === undefined) {
      fields = new UnstableFields();
      // Two loads within one millisecond would agree on a timestamp. Waiting once is enough, because a difference is remembered.
      waitForClockTick();
      fields.compare(this.#loaded.state, this.#loadAgain().state);
      unstableFieldsByClass.set(this.actorClass, fields);
    }
    fields.watch(this.#loaded.state, () => (this.#mustStoreInitialState = true));
    return fields;
  }

  /** Returns false if the next turn might see another state than this one did, because a default or migration is not deterministic. */
  #isLoadRepeatable(): boolean {
    const { derivation, encoded } = this.#loaded;
    if (derivation === undefined) return true;
    if (this.#unstableFields !== undefined) {
      const again = this.#loadAgain();
      // A field that differs for the first time was not watched, so the method may have used it.
      return again.encoded === encoded || !this.#unstableFields.compare(decodeValue(encoded) as Fields, again.state);
    }
    const { repeatableLoads } = this.actorClass;
    const wasRepeatable = repeatableLoads.get(derivation);
    if (wasRepeatable === false) return false;
    if (wasRepeatable === undefined) waitForClockTick();
    const isRepeatable = this.#loadAgain().encoded === encoded;
    repeatableLoads.set(derivation, isRepeatable);
    return isRepeatable;
  }

  #loadAgain(): LoadedState {
    return runIsolated(() => new LoadedState(this.actorClass, this.#classRecord, this.stored, this.#newInitialState()));
  }

  #newInitialState(): Fields {
    return this.actorClass.getStateField(this.#newInstance());
  }

  #newInstance(): Fields {
    return runIsolated(() => constructInTurn(this.key, () => this.context.createActor(this.actorClass))) as unknown as Fields;
  }
}
