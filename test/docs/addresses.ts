import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeEndpoints } from '../transport-zmq/support.js';

type Endpoints = Readonly<Record<'a' | 'b' | 'c', string>>;

/** The addresses and the data directory that a test substitutes for those on a page. */
export interface Places {
  readonly peers: Endpoints;
  readonly clientEndpoints: Endpoints;
  /** The data directory of node a. */
  readonly directory: string;
  remove(): Promise<void>;
}

export const places = async (): Promise<Places> => {
  const [a, b, c, ...others] = (await freeEndpoints(6)) as [string, string, string, string, string, string];
  const directory = await mkdtemp(join(tmpdir(), 'synod-page-'));
  return {
    peers: { a, b, c },
    clientEndpoints: { a: others[0], b: others[1], c: others[2] },
    directory,
    remove: () => rm(directory, { recursive: true, force: true }),
  };
};
