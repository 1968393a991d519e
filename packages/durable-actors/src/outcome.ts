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
