import { setTimeout as sleep } from 'node:timers/promises';
import { groupsText } from '../text/format.js';
import type { AdminAddress } from '../view/admin-address.js';
import { CliError, failure, isTransient } from '../view/cli-error.js';
import { type ClusterView, viewOf } from '../view/cluster-view.js';
import { fetchStatuses } from '../view/fetch-statuses.js';

/** Max time in ms to wait for a leader's response. It exceeds the 5 s after which the node itself reports that it cannot reach its peers. */
export const LEADER_TIMEOUT_MS = 10_000;
/** Interval in ms for polling which node leads. */
export const LEADER_POLL_INTERVAL_MS = 500;

type Ask = (address: AdminAddress, groups: readonly string[]) => Promise<void>;

/** Calls `ask` once for each leader. Returns the last error that is transient or has `deposedCode`, and throws any other. */
export const askEachLeader = async (view: ClusterView, groups: ReadonlySet<string>, deposedCode: string, ask: Ask) => {
  let cliError: CliError | undefined;
  for (const { name, place: address } of view.nodes) {
    const led = view.groups.filter((group) => groups.has(group.name) && group.leader === name).map((group) => group.name);
    if (led.length === 0 || address === undefined) continue;
    await ask(address, led).catch((error) => {
      if (!(error instanceof CliError) || !(isTransient(error) || error.code === deposedCode)) throw error;
      cliError = error;
    });
  }
  return cliError;
};

/** Calls `ask` for each leader, with those of `groups` that it leads. If a leader is gone or has been deposed, retries at the new one. */
export const askLeaders = async (
  addresses: readonly AdminAddress[],
  first: ClusterView,
  groups: readonly string[],
  ask: Ask,
): Promise<void> => {
  const remaining = new Set(groups);
  const deadline = performance.now() + LEADER_TIMEOUT_MS;
  for (let view = first; ; view = viewOf(await fetchStatuses(addresses))) {
    const cliError = await askEachLeader(view, remaining, 'NOT_LEADING', async (address, led) => {
      await ask(address, led);
      for (const group of led) remaining.delete(group);
    });
    if (remaining.size === 0) return;
    if (performance.now() > deadline)
      throw cliError ?? failure(`no node leads ${groupsText([...remaining])} now; run "synod why" for the cause`, 'NO_LEADER');
    await sleep(LEADER_POLL_INTERVAL_MS);
  }
};
