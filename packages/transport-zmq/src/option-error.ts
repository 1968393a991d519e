import { ConfigurationError } from '@synod/core';

/** Throws a `ConfigurationError` for an invalid option of `zmqTransport`. */
export const refuse = (code: string, message: string, addressOption?: string): never => {
  const diagnosis = addressOption === undefined ? undefined : ({ code: 'BAD_ENDPOINT', option: addressOption } as const);
  throw new ConfigurationError(code, `zmqTransport: ${message}`, { diagnosis });
};

export const quoted = (names: Iterable<string>): string => [...names].map((name) => JSON.stringify(name)).join(', ');
