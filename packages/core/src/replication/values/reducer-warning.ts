import { sameBytes } from '../../encoding/bytes.js';
import { msgpack } from '../codec.js';

const codec = msgpack<unknown>();

const WARNING =
  '"apply" returned what looks like the next state, and did not modify the state that it was given. The return value is only the result for the caller, so the state is unchanged. Modify it in place, such as value.total += 1, or Object.assign(value, next)';

/**
 * Warns once if `apply` is written as a reducer, which returns the next state without mutating the current one, so that every command would
 * be lost. This is only a warning, because a correct `apply` can behave the same way for some commands.
 */
export class ReducerWarning {
  readonly #initial: Uint8Array | undefined;
  #isOver: boolean;

  constructor(
    initial: unknown,
    private readonly warn: (message: string) => void,
  ) {
    this.#initial = encoded(initial);
    this.#isOver = this.#initial === undefined;
  }

  /** Checks a command's result; call it after each command. Cheap once a command has changed the state. */
  check(state: unknown, command: unknown, result: unknown): void {
    if (this.#isOver || !isLike(state, command, result)) return;
    if (!this.#isInitial(state)) this.#isOver = true;
    else if (!this.#isInitial(result)) {
      this.#isOver = true;
      this.warn(WARNING);
    }
  }

  /** Stops checking, because the initial state was replaced. */
  end(): void {
    this.#isOver = true;
  }

  #isInitial(value: unknown): boolean {
    const bytes = encoded(value);
    return bytes !== undefined && this.#initial !== undefined && sameBytes(bytes, this.#initial);
  }
}

/** Encodes a value, or returns undefined if only a custom codec can encode it. */
const encoded = (value: unknown): Uint8Array | undefined => {
  try {
    return codec.encode(value);
  } catch {
    return undefined;
  }
};

/**
 * Returns true if a command's result looks like the next state. While the state is empty, that means that the result has a key that the
 * command names.
 */
const isLike = (state: unknown, command: unknown, result: unknown): boolean => {
  if (!isObject(state) || !isObject(result) || result === state || Array.isArray(state) !== Array.isArray(result)) return false;
  if (Array.isArray(state)) return true;
  const keys = Object.keys(state);
  if (keys.length > 0) return keys.every((key) => Object.hasOwn(result, key));
  return isObject(command) && Object.values(command).some((name) => typeof name === 'string' && Object.hasOwn(result, name));
};

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
