import { setTimeout as sleep } from 'node:timers/promises';
import type { RunningNode } from '@synod/core';
import type { KvConfig } from './config.js';

/**
 * The text that a node sends to its peers (as `NodeOptions.remark`) if its Redis port requires a password. A joining node that has no
 * password checks for it.
 */
const PASSWORD_REQUIRED_REMARK = 'Redis clients give a password';

/**
 * Initial and max interval in ms at which a node without a Redis password checks whether other members have reported that they require one.
 */
const [MIN_POLL_INTERVAL_MS, MAX_POLL_INTERVAL_MS] = [100, 10_000];
/**
 * Max number of checks of whether other members require a Redis password. They span about ten minutes, enough for absent members to return
 * or be upgraded.
 */
const MAX_POLLS = 60;

const requiresPassword = ({ redis }: Pick<KvConfig, 'redis'>): boolean =>
  redis?.requirepass !== undefined || Object.keys(redis?.users ?? {}).length > 0;

export const remarkOf = (config: KvConfig): string => (requiresPassword(config) ? PASSWORD_REQUIRED_REMARK : '');

/**
 * Resolves with true if other members require a Redis password but this node has none, as can happen when it joins with only an address.
 * Resolves as soon as one member reports a password, or all connected ones report none.
 */
export const onlyPeersRequirePassword = async (
  config: KvConfig,
  node: Pick<RunningNode, 'id' | 'members' | 'remarks' | 'status'>,
): Promise<boolean> => {
  if (config.join === undefined || requiresPassword(config)) return false;
  for (let polls = 0; polls < MAX_POLLS && node.status().state === 'running'; polls++) {
    const remarks = node.remarks();
    if ([...remarks.values()].includes(PASSWORD_REQUIRED_REMARK)) return true;
    const { peers } = node.status();
    const others = node.members.list().filter((member) => member.node !== node.id);
    const connected = others.filter((member) => peers[member.node] === 'connected');
    if (others.length === 0 || (connected.length > 0 && connected.every((member) => remarks.has(member.node)))) return false;
    await sleep(Math.min(MIN_POLL_INTERVAL_MS * 2 ** polls, MAX_POLL_INTERVAL_MS), undefined, { ref: false });
  }
  return false;
};
