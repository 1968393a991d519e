import { setTimeout as sleep } from 'node:timers/promises';
import type { RunningNode } from '@synod/core';
import type { KvConfig } from './config.js';

/** The remark that nodes publish if their Redis port requires a password. */
const PASSWORD_REQUIRED_REMARK = 'Redis clients give a password';

/** Initial and max polling interval, in ms. */
const [SOON, SELDOM] = [100, 10_000];
/** Max number of polls. They cover about ten minutes, enough for absent members to return or be upgraded. */
const MAX_POLLS = 60;

const isGuarded = ({ redis }: Pick<KvConfig, 'redis'>): boolean =>
  redis?.requirepass !== undefined || Object.keys(redis?.users ?? {}).length > 0;

/** Returns the remark that a node publishes to its peers (`NodeOptions.remark`). */
export const remarkOf = (config: KvConfig): string => (isGuarded(config) ? PASSWORD_REQUIRED_REMARK : '');

/**
 * Resolves with true if other members require a Redis password but this node has none, as can happen when it joins with only an address.
 * Resolves as soon as one member reports a password, or all connected ones report none. Nodes of older versions report nothing.
 */
export const onlyPeersRequirePassword = async (
  config: KvConfig,
  node: Pick<RunningNode, 'id' | 'members' | 'remarks' | 'status'>,
): Promise<boolean> => {
  if (config.join === undefined || isGuarded(config)) return false;
  for (let asked = 0; asked < MAX_POLLS && node.status().state === 'running'; asked++) {
    const said = node.remarks();
    if ([...said.values()].includes(PASSWORD_REQUIRED_REMARK)) return true;
    const { peers } = node.status();
    const others = node.members.list().filter((member) => member.node !== node.id);
    const connected = others.filter((member) => peers[member.node] === 'connected');
    if (others.length === 0 || (connected.length > 0 && connected.every((member) => said.has(member.node)))) return false;
    await sleep(Math.min(SOON * 2 ** asked, SELDOM), undefined, { ref: false });
  }
  return false;
};
