import type { Credentials } from '../credentials.js';
import { usageError } from './cli-error.js';

export interface AdminAddress {
  readonly host: string;
  readonly port: number;
  /** The address as the user wrote it, in the form `host:port`. */
  readonly text: string;
  /** True if the output is for programs (`--json`), so responses from this address are not sanitized for the terminal. */
  readonly forPrograms?: boolean;
  /** The credentials that the client presents to this port. */
  readonly credentials?: Credentials;
}

const DEFAULT_ADDRESS = '127.0.0.1:7300';

/** Parses the comma-separated addresses from `--at` or `SYNOD_AT`, or returns the default address. Throws `CliError` if one is malformed. */
export const parseAddresses = (given: string | undefined, { SYNOD_AT }: NodeJS.ProcessEnv, forPrograms = false): readonly AdminAddress[] =>
  (given ?? (SYNOD_AT || DEFAULT_ADDRESS))
    .split(',')
    .map((text) => ({ ...parseAddress(text.trim(), given === undefined ? 'SYNOD_AT' : '--at'), forPrograms }));

const parseAddress = (text: string, option: string): AdminAddress => {
  const [, host, port] = /^(?:http:\/\/)?(\[[0-9a-fA-F:.]+\]|[^:\s/]+):(\d{1,5})\/?$/.exec(text) ?? [];
  if (host === undefined || Number(port) > 65_535)
    throw usageError(
      `${option}: ${JSON.stringify(text)} is not an address; expected HOST:PORT, such as ${DEFAULT_ADDRESS}, or several separated by commas`,
    );
  return { host: host.replace(/^\[(.*)\]$/, '$1'), port: Number(port), text: `${host}:${port}` };
};
