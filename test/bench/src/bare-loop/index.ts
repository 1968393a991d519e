import { join } from 'node:path';
import type { Target } from '../closed-loop.js';
import { bareClient } from './client.js';
import { CommitLog, type Log, noLog } from './commit-log.js';
import { bareFollower } from './follower.js';
import { bareLeader } from './leader.js';
import { localLinks, socketLinks } from './links.js';
import { FOLLOWERS, LEADER } from './messages.js';

/** The configuration of the bare loop. Process 0 is the leader, 1 and 2 are followers, and 3 is the client. */
export interface BareLoop {
  /** The endpoint of each process, by index. Unset if they all run in one process. */
  readonly endpoints?: readonly string[];
  /** The directory of the logs, if there are any. */
  readonly directory?: string;
  /** The size of a value. */
  readonly bytes: number;
}

const logOf = ({ directory }: BareLoop, id: number): Log =>
  directory === undefined ? noLog : new CommitLog(join(directory, `bare-${id}`));

/** Starts one process of the bare loop. Only the client has a target to measure. */
export const bareProcess = async (bare: BareLoop, id: number): Promise<Target | undefined> => {
  const links = socketLinks(bare.endpoints ?? []);
  if (id === LEADER) return void (await bareLeader(links, logOf(bare, id)));
  if (FOLLOWERS.includes(id)) return void (await bareFollower(links, logOf(bare, id), id));
  return bareClient(links, bare.bytes);
};

/** Runs the whole bare loop in this process. */
export const bareWhole = async (bare: BareLoop): Promise<Target> => {
  const links = localLinks();
  await bareLeader(links, logOf(bare, LEADER));
  for (const id of FOLLOWERS) await bareFollower(links, logOf(bare, id), id);
  return bareClient(links, bare.bytes);
};
