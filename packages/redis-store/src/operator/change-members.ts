import { setTimeout as sleep } from 'node:timers/promises';
import { type MemberChange, mayLose, noMembers, votersOf } from '@synod/operator/internal';
import type { Redis } from 'ioredis';
import { parseMemberLines } from './members-reply-format.js';

export { changeDone as doneText } from '@synod/operator/internal';

/** Interval in ms at which the store is polled for the progress of a membership change. */
const POLL_INTERVAL_MS = 200;

/** Reply timeout in ms, after which the node counts as gone. A running node replies sooner, even while the change is waiting. */
const REPLY_TIMEOUT_MS = 10_000;

export const CHANGES = ['add', 'replace', 'remove', 'change'] as const satisfies readonly MemberChange[];
export type Change = (typeof CHANGES)[number];

export const isChange = (word: string): word is Change => (CHANGES as readonly string[]).includes(word);

/**
 * Returns a message that lists those of `nodes` that are not cluster members, or undefined if all are. `members` is the reply to `SYNOD
 * MEMBERS`.
 */
export const nonMembersMessage = (nodes: readonly string[], members: readonly string[]): string | undefined =>
  noMembers(
    nodes,
    members.map((member) => member.split(' ')[0] as string),
  );

/**
 * Describes the store's fault tolerance after the change, if the change leaves only one or two voters. `members` is the reply to `SYNOD
 * MEMBERS`.
 */
export const faultToleranceWarning = (
  change: Change,
  nodes: readonly string[],
  roles: string | undefined,
  members: readonly string[],
): string | undefined => {
  const parsed = parseMemberLines(members);
  const { before, after } = votersOf(parsed, change, nodes, roles?.split(','));
  return after.length === before.length || after.length === 0 || after.length > 2 ? undefined : mayLose(after);
};

/**
 * Requests a membership change, and resolves when it is complete. `onWaiting` is called with each new reason for waiting. `roles` are the
 * nodes' new roles. Rejects if the change is refused.
 */
export const changeMembers = async (
  redis: Redis,
  change: Change,
  nodes: readonly string[],
  onWaiting: (why: string) => void = () => {},
  roles?: string,
): Promise<void> => {
  redis.options.socketTimeout = REPLY_TIMEOUT_MS;
  const named = roles === undefined ? nodes : nodes.map((node) => `${node}=${roles}`);
  for (let lastReply = ''; ; await sleep(POLL_INTERVAL_MS)) {
    const reply = String(await redis.call('SYNOD', change, ...named).catch((error: Error) => Promise.reject(errorToReport(redis, error))));
    if (reply === 'done') return;
    if (reply !== lastReply) onWaiting(reply);
    lastReply = reply;
  }
};

/** Returns the error to report: the store's refusal, or that the node has stopped responding. */
const errorToReport = ({ status, options }: Pick<Redis, 'status' | 'options'>, error: Error): Error =>
  status === 'ready'
    ? error
    : new Error(
        `the node at ${options.host}:${options.port} stopped responding. A change that has started continues: send the same command to another node`,
      );
