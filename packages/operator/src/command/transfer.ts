import { setTimeout as sleep } from 'node:timers/promises';
import type { AdminAddress } from './admin-address.js';
import { CliError, EXIT, isTransient, usageError } from './cli-error.js';
import { type ClusterView, viewOf } from './cluster/cluster-view.js';
import { fetchStatuses } from './cluster/fetch-statuses.js';
import type { Command, Invocation } from './command.js';
import { formatList, groupsText } from './format.js';
import { groupsIn } from './known-groups.js';
import { jsonFrom, sendRequest } from './request.js';

/** Max time in ms to wait for the leadership transfer. The node itself times out after 5 s. */
const TRANSFER_TIMEOUT_MS = 10_000;
/** Interval in ms at which the current leaders are polled. */
const LEADER_POLL_INTERVAL_MS = 500;

/** `synod transfer`: transfers leadership to another node, without waiting for an election timeout. */
export const transfer: Command = {
  usage: 'transfer [--to NODE] [--group NAME]',
  summary: 'transfers leadership to another node, without waiting for an election',
  help: `Finds the leaders among the nodes at --at, and transfers their leadership to NODE, or to the nodes that have executed the most. A lagging node
catches up first, while the old leader keeps serving. If that takes more than a few seconds, leadership does not move.

  synod transfer                     before shutting down a machine; pass only its port
  synod transfer --to b --group orders`,
  options: ['at', 'token', 'to', 'group', 'json', 'help'],
  words: 0,
  run: async (call) => {
    const { places, values, say } = call;
    const view = viewOf(await fetchStatuses(places));
    const { to } = values;
    const wanted = groupsIn(view, values.group);
    if (to !== undefined && !view.nodes.some(({ name }) => name === to))
      throw usageError(
        `--to: there is no node ${JSON.stringify(to)}; the nodes are ${formatList(
          view.nodes.map(({ name }) => name),
          20,
        )}`,
      );
    const leaders = await move(call, view, wanted);
    const moved = Object.keys(leaders);
    const asked = view.nodes.filter(({ status }) => status !== undefined).map(({ name }) => name);
    const leads = [...new Set(wanted.flatMap(({ leader }) => leader ?? []))];
    const leading = `${formatList(leads)} ${leads.length === 1 ? 'is the leader' : 'are the leaders'}`;
    if (moved.length === 0 && to === undefined && wanted.some(({ leader }) => leader !== undefined)) {
      say(
        values.json
          ? JSON.stringify({ leaders })
          : `${formatList(asked)} ${asked.length === 1 ? 'leads' : 'lead'} no group, and can be stopped; ${leading}`,
      );
      return EXIT.well;
    }
    if (moved.length === 0) refuse(view, wanted, to);
    if (values.json) say(JSON.stringify({ leaders }));
    else if (moved.length === 0) say(`${to} leads ${groupsText(wanted.map(({ name }) => name))} already`);
    else
      for (const node of new Set(Object.values(leaders)))
        say(`${node} leads ${groupsText(moved.filter((group) => leaders[group] === node))} now`);
    return EXIT.well;
  },
};

/**
 * Asks the current leaders that are reachable to transfer leadership, and resolves with the new leader of each group. If a leader is gone
 * or no longer leads when asked, polls for its successor and asks that one in turn, unless it is already the target.
 */
const move = async (call: Invocation, first: ClusterView, wanted: ClusterView['groups']): Promise<Readonly<Record<string, string>>> => {
  const { places, values } = call;
  const { to } = values;
  const before = new Map(wanted.map(({ name, leader }) => [name, leader]));
  const canBeAsked = first.nodes.filter(({ place }) => place !== undefined).map(({ name }) => name);
  const left = new Set(
    wanted.filter(({ leader }) => leader !== undefined && leader !== to && canBeAsked.includes(leader)).map(({ name }) => name),
  );
  const leaders: Record<string, string> = {};
  const end = performance.now() + TRANSFER_TIMEOUT_MS;
  for (let view = first; ; view = viewOf(await fetchStatuses(places))) {
    for (const { name, leader } of view.groups) {
      if (!left.has(name) || leader === undefined || (to === undefined ? leader === before.get(name) : leader !== to)) continue;
      leaders[name] = leader;
      left.delete(name);
    }
    let cliError: CliError | undefined;
    for (const { name, place } of view.nodes) {
      const groups = view.groups.filter((group) => left.has(group.name) && group.leader === name).map((group) => group.name);
      if (groups.length === 0 || place === undefined) continue;
      try {
        for (const [group, leader] of Object.entries(await leave(call, place, groups))) {
          // Nodes of older versions accept any successor, not only the target. In that case the successor is asked next.
          if (to !== undefined && leader !== to) continue;
          leaders[group] = leader;
          left.delete(group);
        }
      } catch (error) {
        if (!(error instanceof CliError) || !(isTransient(error) || error.code === 'ANOTHER_LEADS')) throw error;
        cliError = error;
      }
    }
    if (left.size === 0) return leaders;
    if (performance.now() > end)
      throw (
        cliError ??
        new CliError(
          EXIT.wrong,
          `${to ?? 'no other node'} ${to === undefined ? 'leads' : 'does not lead'} ${groupsText([...left])} yet; run "synod why" for the cause`,
          'NO_LEADER',
        )
      );
    await sleep(LEADER_POLL_INTERVAL_MS);
  }
};

const leave = async (
  { token, values: { to } }: Invocation,
  place: AdminAddress,
  groups: readonly string[],
): Promise<Record<string, string>> => {
  const body = { ...(to !== undefined && { to }), groups };
  const answer = await sendRequest(place, '/transfer', { method: 'POST', body, token, within: TRANSFER_TIMEOUT_MS });
  return (await jsonFrom<{ readonly leaders: Record<string, string> }>(place, answer)).leaders;
};

/** Throws a `CliError` that explains why nothing was transferred, unless the target already leads all the groups. */
const refuse = ({ nodes }: ClusterView, groups: ClusterView['groups'], to: string | undefined): void => {
  if (to !== undefined && groups.every(({ leader }) => leader === to)) return;
  const leaders = [...new Set(groups.flatMap(({ leader }) => leader ?? []))].filter((leader) => leader !== to);
  if (leaders.length === 0)
    throw new CliError(
      EXIT.wrong,
      `no node leads ${groupsText(groups.map(({ name }) => name))}; run "synod why" for the cause. If the protocol is leaderless, there is nothing to transfer`,
      'NO_LEADER',
    );
  const asked = nodes.filter(({ status }) => status !== undefined).map(({ name }) => name);
  throw new CliError(
    EXIT.wrong,
    `${formatList(leaders)} ${leaders.length === 1 ? 'leads' : 'lead'}, but only ${formatList(asked)} responded: add the port of ${formatList(leaders)} to --at`,
    'LEADER_NOT_ASKED',
  );
};
