import { calledWrongly } from './problem.js';

/** The address of a node's admin HTTP port. */
export interface Place {
  readonly host: string;
  readonly port: number;
  /** The address as the user wrote it, in the form `host:port`. */
  readonly text: string;
  /** True if the output is for programs (`--json`), so responses from this address are not sanitized for the terminal. */
  readonly forPrograms?: boolean;
}

const USUAL = '127.0.0.1:7300';

/** Parses the comma-separated addresses from `--at` or `SYNOD_AT`, or returns the default address. Throws `Problem` if one is malformed. */
export const placesFrom = (given: string | undefined, { SYNOD_AT }: NodeJS.ProcessEnv, forPrograms = false): readonly Place[] =>
  (given ?? (SYNOD_AT || USUAL))
    .split(',')
    .map((text) => ({ ...placeFrom(text.trim(), given === undefined ? 'SYNOD_AT' : '--at'), forPrograms }));

const placeFrom = (text: string, option: string): Place => {
  const [, host, port] = /^(?:http:\/\/)?(\[[0-9a-fA-F:.]+\]|[^:\s/]+):(\d{1,5})\/?$/.exec(text) ?? [];
  if (host === undefined || Number(port) > 65_535)
    throw calledWrongly(
      `${option}: ${JSON.stringify(text)} is no address; give HOST:PORT, such as ${USUAL}, several with commas between them`,
    );
  return { host: host.replace(/^\[(.*)\]$/, '$1'), port: Number(port), text: `${host}:${port}` };
};
