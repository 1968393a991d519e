import { inspect } from 'node:util';
import { OverloadedError, RefusedError } from '@synod/core';
import { brandClass } from '@synod/core/internal';
import { type EncodedProperty, encodeProperties } from './error-properties.js';
import { markPermanent } from './permanent-error.js';
import { decodeValue, type EncodedValue } from './values.js';

/**
 * An actor's method threw, so its turn had no effect. `code` is the code of the thrown error, or `METHOD_THREW` if it had none. It also has
 * that error's own properties that are plain data, without an HTTP client's request, response and options, and without most headers.
 */
export class MethodError extends RefusedError {
  static {
    brandClass(MethodError, 'MethodError');
  }
}

/** A method throws this error to end the retries of its message, timer or task. Its `code` and plain properties reach `onError`. */
export class FinalError extends Error {
  static {
    brandClass(FinalError, 'FinalError');
  }

  override readonly name: string = 'FinalError';
  declare readonly code?: string;

  constructor(message: string, options: { readonly code?: string; readonly cause?: unknown } = {}) {
    super(message, options);
    if (options.code !== undefined) this.code = options.code;
  }
}

/** How a turn ended: a tag, followed by the encoded result, or by the code, message, properties and finality of an error. */
export type EncodedOutcome = string;

const [RESULT, THROWN, REFUSED] = ['r', 't', 'e'];
const MAX_CODE_CHARACTERS = 100;
const MAX_MESSAGE_CHARACTERS = 2000;
const MAX_DESCRIBED_ERRORS = 20;

export const encodeSuccess = (result: EncodedValue): EncodedOutcome => RESULT + result;

/** With `isFinal`, the decoded error ends the retries of a task that throws it. */
export const encodeFailure = (error: RefusedError, isFinal = false): EncodedOutcome => {
  const fields = [error.code.slice(0, MAX_CODE_CHARACTERS), error.message.slice(0, MAX_MESSAGE_CHARACTERS)];
  const [isThrown, { cause }] = [error instanceof MethodError, error];
  // The application has chosen the properties of a `FinalError`, and those of a `MethodError` have passed this filter already.
  const properties = isThrown ? encodeProperties(cause, !isOneOf(cause, [FinalError, MethodError])) : [];
  const details = isFinal ? [properties, true] : properties.length > 0 ? [properties] : [];
  return (isThrown ? THROWN : REFUSED) + JSON.stringify([...fields, ...details]);
};

/** Never throws, although `instanceof` does for a revoked proxy. */
export const isOneOf = (thrown: unknown, classes: readonly (abstract new (...args: never[]) => Error)[]): boolean => {
  try {
    return classes.some((each) => thrown instanceof each);
  } catch {
    return false;
  }
};

export const isSuccess = (outcome: EncodedOutcome): boolean => outcome[0] === RESULT;

export const decodeResult = (outcome: EncodedOutcome): unknown => decodeValue(outcome.slice(1));

export const decodeError = (outcome: EncodedOutcome): RefusedError => {
  const [code, message, properties = [], isFinal] = JSON.parse(outcome.slice(1)) as [string, string, EncodedProperty[]?, true?];
  // The constructor of `OverloadedError` would append its advice to the message a second time.
  const type = outcome[0] === THROWN ? MethodError : code === 'OVERLOADED' ? OverloadedError : RefusedError;
  const error: RefusedError = Reflect.construct(RefusedError, [code, message], type);
  Object.assign(error, Object.fromEntries(properties.map(([name, value]) => [name, decodeValue(value)])));
  return isFinal ? markPermanent(error) : error;
};

/** Decodes the arguments of a call or message. Those of a callback follow the result or error that it reports. */
export const decodeArguments = ({ args, outcome }: { args: EncodedValue; outcome?: EncodedOutcome | undefined }): unknown[] => {
  const values = decodeValue(args) as unknown[];
  if (outcome === undefined) return values;
  if (isSuccess(outcome)) return [decodeResult(outcome), ...values];
  // A callback may store `{ ...error }`, which copies only enumerable properties.
  return [Object.defineProperty(decodeError(outcome), 'message', { enumerable: true }), ...values];
};

/** Converts any value that application code has thrown. */
export const toMethodError = (thrown: unknown): MethodError => {
  try {
    const { code, message = thrown } = Object(thrown) as { code?: unknown; message?: unknown };
    const hasCode = typeof code === 'string' || typeof code === 'number';
    return new MethodError(hasCode ? String(code) : 'METHOD_THREW', String(message), { cause: thrown });
  } catch {
    return new MethodError('METHOD_THREW', 'the method threw a value that cannot be printed');
  }
};

/** Describes a failed turn for the log: the stack of the error that the method threw, followed by its causes. Never throws. */
export const describeFailure = (error: RefusedError): string => {
  const isThrown = error instanceof MethodError && typeof error.cause === 'object' && error.cause !== null;
  // A set visits the items that are added during its iteration, and ends a cycle of causes.
  const chain = new Set<unknown>([isThrown ? error.cause : error]);
  const descriptions: string[] = [];
  for (const each of chain) {
    if (descriptions.length === MAX_DESCRIBED_ERRORS) {
      descriptions.push('further errors');
      break;
    }
    try {
      const { name, cause, errors } = Object(each) as { name?: unknown; cause?: unknown; errors?: unknown };
      if (cause !== undefined && (each !== error || !(error instanceof MethodError))) chain.add(cause);
      if ((each instanceof AggregateError || name === 'AggregateError') && Array.isArray(errors))
        for (const part of errors) chain.add(part);
      // The stack of a refusal shows only this package.
      descriptions.push(each === error ? error.message : describeThrown(each));
    } catch {
      descriptions.push('a value that cannot be printed');
    }
  }
  return descriptions.join('\nCaused by: ');
};

/** Returns the end of a log message for a failed turn, with the innermost frame of each error, and details with the whole stacks, if any. */
export const failureLogEntry = (error: RefusedError): [summary: string, details?: { readonly stack: string }] => {
  const stack = describeFailure(error);
  const shortened = stack.replace(/\n +(at .*)(?:\n +at .*)*/g, ', $1');
  const summary = shortened.replaceAll('\nCaused by: ', '. Caused by: ');
  return shortened === stack ? [summary] : [summary, { stack }];
};

/** Omits the other properties of an error, because those of an HTTP client's error may contain credentials. */
const describeThrown = (thrown: unknown): string => {
  const { stack, message } = Object(thrown) as { stack?: unknown; message?: unknown };
  if (typeof message !== 'string') return typeof thrown === 'string' ? thrown : inspect(thrown, { depth: 0 });
  if (typeof stack !== 'string') return message;
  return stack.includes(message) ? stack : `${message}\n${stack}`;
};
