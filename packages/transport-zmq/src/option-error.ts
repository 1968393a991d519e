import { ConfigurationError } from '@synod/core';

/** Throws a `ConfigurationError` for an invalid option of `zmqTransport`. */
export const refuse = (code: string, message: string): never => {
  throw new ConfigurationError(code, `zmqTransport: ${message}`);
};

export const quoted = (names: Iterable<string>): string => [...names].map((name) => JSON.stringify(name)).join(', ');
