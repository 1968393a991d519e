import { setTimeout as sleep } from 'node:timers/promises';
import { formatList, groupsText } from '../text/format.js';
import type { AdminAddress } from '../view/admin-address.js';
import { failure } from '../view/cli-error.js';
import { type ClusterView, viewOf } from '../view/cluster-view.js';
import { fetchMemberStatuses } from '../view/fetch-member-statuses.js';
import { fetchStatuses } from '../view/fetch-statuses.js';
import { stopObstacleOf } from '../view/stop-obstacle.js';
import { askEachLeader, LEADER_POLL_INTERVAL_MS } from './ask-leaders.js';
import type { Command, Invocation } from './command-interface.js';
import { post } from './requests.js';
import { groupsIn, nodeIn } from './select-groups.js';

/** Max time in ms to wait for the leadership transfer. The node itself times out after 5 s. */
const TRANSFER_TIMEOUT_MS = 10_000;
/** Max time in ms for the other nodes to learn of their new leaders after a drain. */
const SETTLE_TIMEOUT_MS = 1000;

/** `synod transfer`: transfers leadership to another node, without waiting for an election timeout. */
export const transfer: Command = {
  usage: 'transfer [--to NODE] [--group NAME]',
  summary: 'transfers leadership to another node, without waiting for an election',
  help: `Finds the leaders among the nodes at --at, and transfers their leadership to NODE, or to the nodes that have executed the most. A lagging node
catches up first, while the old leader keeps serving. If that takes more than a few seconds, leadership does not move.

With one address and no option, it drains that node: the node leads only while no other can, until it restarts or is named by --to. The command
succeeds only if every group keeps a quorum without the node.

  synod transfer --at 10.0.0.1:7300      before shutting down that machine
  synod transfer --to b --group orders`,
  options: ['at', 'token', 'to', 'group', 'json', 'help'],
  words: 0,
  run: async (call) => {
    const { places: addresses, values, print } = call;
    const view = viewOf(await fetchStatuses(addresses));
    const { to } = values;
    const wanted = groupsIn(view, values.group);
    if (to !== undefined) nodeIn(view, '--to', to);
    const [only] = addresses.length === 1 ? view.nodes.filter(({ status }) => status !== undefined) : [];
    if (only !== undefined && to === undefined && values.group === undefined) return drain(call, only.name);
    if (to !== undefined && values.group === undefined) await endDrain(call, to);
    const leaders = await transferAll(call, view, wanted);
    const moved = Object.keys(leaders);
    const responded = view.nodes.filter(({ status }) => status !== undefined).map(({ name }) => name);
    const leads = [...new Set(wanted.flatMap(({ leader }) => leader ?? []))];
    const leading = `${formatList(leads)} ${leads.length === 1 ? 'is the leader' : 'are the leaders'}`;
    if (moved.length === 0 && to === undefined && wanted.some(({ leader }) => leader !== undefined))
      return print(
        values.json
          ? JSON.stringify({ leaders })
          : `${formatList(responded)} ${responded.length === 1 ? 'leads' : 'lead'} ${values.group === undefined ? 'no group' : 'none of these groups'}; ${leading}`,
      );
    if (moved.length === 0) explainNoTransfer(view, wanted, to);
    if (values.json) print(JSON.stringify({ leaders }));
    else if (moved.length === 0) print(`${to} leads ${groupsText(wanted.map(({ name }) => name))} already`);
    else printLeaders(call, leaders);
  },
};

type Leaders = Readonly<Record<string, string>>;

const printLeaders = ({ print }: Invocation, leaders: Leaders): void => {
  for (const [node, groups] of Map.groupBy(Object.keys(leaders), (group) => leaders[group]))
    print(`${node} leads ${groupsText(groups)} now`);
};

const requestTransfer = async ({ token }: Invocation, address: AdminAddress, body: object): Promise<Leaders> =>
  (await post<{ readonly leaders: Leaders }>(address, '/transfer', { body, token, within: TRANSFER_TIMEOUT_MS })).leaders;

/** Drains the only node of --at. Throws `CliError` unless it can be stopped. */
const drain = async (call: Invocation, node: string): Promise<void> => {
  const leaders = await requestTransfer(call, call.places[0] as AdminAddress, {});
  if (!call.values.json) printLeaders(call, leaders);
  for (const deadline = performance.now() + SETTLE_TIMEOUT_MS; ; await sleep(LEADER_POLL_INTERVAL_MS)) {
    const obstacle = stopObstacleOf(viewOf(await fetchMemberStatuses(call.places)), node);
    if (obstacle === undefined)
      return call.print(call.values.json ? JSON.stringify({ leaders }) : `${node} is drained, and can be stopped`);
    if (performance.now() > deadline)
      throw failure(`${node} is drained, but must keep running: ${obstacle}. Run "synod why" for the cause`, 'NO_SPARE_VOTER');
  }
};

const endDrain = async (call: Invocation, node: string): Promise<void> => {
  const { status, place } = viewOf(await fetchMemberStatuses(call.places)).nodes.find(({ name }) => name === node) ?? {};
  if (status?.isDrained && place !== undefined) await requestTransfer(call, place, { to: node });
};

/**
 * Asks the current leaders that are reachable to transfer leadership, and resolves with the new leader of each group. If a leader is gone
 * or no longer leads when asked, polls for its successor and asks that one in turn, unless it is already the target.
 */
const transferAll = async (call: Invocation, first: ClusterView, wanted: ClusterView['groups']): Promise<Leaders> => {
  const [addresses, { to }] = [call.places, call.values];
  const before = new Map(wanted.map(({ name, leader }) => [name, leader]));
  const reachable = first.nodes.filter(({ place: address }) => address !== undefined).map(({ name }) => name);
  const remaining = new Set(
    wanted.filter(({ leader }) => leader !== undefined && leader !== to && reachable.includes(leader)).map(({ name }) => name),
  );
  const leaders: Record<string, string> = {};
  const deadline = performance.now() + TRANSFER_TIMEOUT_MS;
  for (let view = first; ; view = viewOf(await fetchStatuses(addresses))) {
    for (const { name, leader } of view.groups) {
      if (!remaining.has(name) || leader === undefined || (to === undefined ? leader === before.get(name) : leader !== to)) continue;
      leaders[name] = leader;
      remaining.delete(name);
    }
    const cliError = await askEachLeader(view, remaining, 'ANOTHER_LEADS', async (address, groups) => {
      for (const [group, leader] of Object.entries(await requestTransfer(call, address, { to, groups }))) {
        leaders[group] = leader;
        remaining.delete(group);
      }
    });
    if (remaining.size === 0) return leaders;
    if (performance.now() > deadline)
      throw (
        cliError ??
        failure(
          `${to ?? 'no other node'} ${to === undefined ? 'leads' : 'does not lead'} ${groupsText([...remaining])} yet; run "synod why" for the cause`,
          'NO_LEADER',
        )
      );
    await sleep(LEADER_POLL_INTERVAL_MS);
  }
};

/** Throws a `CliError` that explains why nothing was transferred, unless the target already leads all the groups. */
const explainNoTransfer = ({ nodes }: ClusterView, groups: ClusterView['groups'], to: string | undefined): void => {
  if (to !== undefined && groups.every(({ leader }) => leader === to)) return;
  const leaders = [...new Set(groups.flatMap(({ leader }) => leader ?? []))].filter((leader) => leader !== to);
  if (leaders.length === 0)
    throw failure(
      `no node leads ${groupsText(groups.map(({ name }) => name))}; run "synod why" for the cause. If the protocol is leaderless, there is nothing to transfer`,
      'NO_LEADER',
    );
  const responded = nodes.filter(({ status }) => status !== undefined).map(({ name }) => name);
  throw failure(
    `${formatList(leaders)} ${leaders.length === 1 ? 'leads' : 'lead'}, but only ${formatList(responded)} responded: add the port of ${formatList(leaders)} to --at`,
    'LEADER_NOT_ASKED',
  );
};
