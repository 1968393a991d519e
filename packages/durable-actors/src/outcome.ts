import { inspect } from 'node:util';
import { OverloadedError, RefusedError } from '@synod/core';
import { brandClass } from '@synod/core/consensus';
import { decodeValue, type EncodedValue } from './values.js';

/** An actor's method threw, so its turn had no effect. `code` is the code of the thrown error, or `METHOD_THREW` if it had none. */
export class MethodError extends RefusedError {
  static {
    brandClass(MethodError, 'MethodError');
  }
}

/** How a turn ended: a tag, followed by the encoded result, or by the code and message of an error. */
export type EncodedOutcome = string;

const [RESULT, THROWN, REFUSED] = ['r', 't', 'e'];
const MAX_CODE_CHARACTERS = 100;
const MAX_MESSAGE_CHARACTERS = 2000;
const MAX_DESCRIBED_ERRORS = 20;

export const encodeSuccess = (result: EncodedValue): EncodedOutcome => RESULT + result;

export const encodeFailure = (error: RefusedError): EncodedOutcome => {
  const json = JSON.stringify([error.code.slice(0, MAX_CODE_CHARACTERS), error.message.slice(0, MAX_MESSAGE_CHARACTERS)]);
  return (error instanceof MethodError ? THROWN : REFUSED) + json;
};

export const isSuccess = (outcome: EncodedOutcome): boolean => outcome[0] === RESULT;

export const decodeResult = (outcome: EncodedOutcome): unknown => decodeValue(outcome.slice(1));

export const decodeError = (outcome: EncodedOutcome): RefusedError => {
  const [code, message] = JSON.parse(outcome.slice(1)) as [string, string];
  if (outcome[0] === THROWN) return new MethodError(code, message);
  // The constructor of `OverloadedError` would append its advice to the message a second time.
  return Reflect.construct(RefusedError, [code, message], code === 'OVERLOADED' ? OverloadedError : RefusedError);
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
      const { cause, errors } = Object(each) as { cause?: unknown; errors?: unknown };
      if (cause !== undefined && (each !== error || !(error instanceof MethodError))) chain.add(cause);
      if (each instanceof AggregateError && Array.isArray(errors)) for (const part of errors) chain.add(part);
      // The stack of a refusal shows only this package.
      descriptions.push(each === error ? error.message : describeThrown(each));
    } catch {
      descriptions.push('a value that cannot be printed');
    }
  }
  return descriptions.join('\nCaused by: ');
};

/** Omits the other properties of an error, because those of an HTTP client's error may contain credentials. */
const describeThrown = (thrown: unknown): string => {
  const { stack, message } = Object(thrown) as { stack?: unknown; message?: unknown };
  if (typeof message !== 'string') return typeof thrown === 'string' ? thrown : inspect(thrown, { depth: 0 });
  if (typeof stack !== 'string') return message;
  return stack.includes(message) ? stack : `${message}\n${stack}`;
};
