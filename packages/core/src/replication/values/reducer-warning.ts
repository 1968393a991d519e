import { sameBytes } from '../../encoding/byte-reader-writer.js';
import { msgpack } from '../codec.js';
import { detach } from './detach.js';
import { isObject, rawOf } from './owned-object.js';

const codec = msgpack<unknown>();

const WARNING =
  '"apply" returned what looks like the next state, and did not modify the state that it was given. The return value is only the result for the caller, so the state is unchanged. Modify it in place, such as value.total += 1, or Object.assign(value, next)';

/**
 * Warns once if `apply` is written as a reducer, which returns the next state without mutating the current one, so that every command would
 * be lost. It covers what `isNextState` cannot refuse: results that may be data, and commands that every replica runs.
 */
export class ReducerWarning {
  readonly #initial: Uint8Array | undefined;
  #isDone: boolean;

  constructor(
    initial: unknown,
    private readonly warn: (message: string) => void,
  ) {
    this.#initial = tryEncode(initial);
    this.#isDone = this.#initial === undefined;
  }

  /**
   * Call after each command. Warns if `apply` returned what looks like the next state and left the state unchanged. Cheap once a command
   * has changed the state.
   */
  check(state: unknown, command: unknown, result: unknown): void {
    if (this.#isDone || !looksLikeNextState(rawOf(state), command, rawOf(result))) return;
    if (!this.#isInitial(state)) this.#isDone = true;
    else if (!this.#isInitial(result)) {
      this.#isDone = true;
      this.warn(WARNING);
    }
  }

  /** Stops checking whether `apply` is a reducer. */
  end(): void {
    this.#isDone = true;
  }

  #isInitial(value: unknown): boolean {
    const bytes = tryEncode(value, detach);
    return bytes !== undefined && this.#initial !== undefined && sameBytes(bytes, this.#initial);
  }
}

/** Encodes a value, or returns undefined if only a custom codec can encode it. */
export const tryEncode = (value: unknown, copy = (part: unknown): unknown => part): Uint8Array | undefined => {
  try {
    return codec.encode(copy(value));
  } catch {
    return undefined;
  }
};

/**
 * Returns true if a command's result has the shape of the state, which suggests that `apply` is written as a reducer. An empty state has no
 * shape, so the result must then have a key that the command names.
 */
const looksLikeNextState = (state: unknown, command: unknown, result: unknown): boolean => {
  if (!isObject(state) || !isObject(result) || result === state || Array.isArray(state) !== Array.isArray(result)) return false;
  if (Array.isArray(state)) return true;
  const keys = Object.keys(state);
  if (keys.length > 0) return keys.every((key) => Object.hasOwn(result, key));
  return isObject(command) && Object.values(command).some((name) => typeof name === 'string' && Object.hasOwn(result, name));
};
