import { setTimeout as sleep } from 'node:timers/promises';
import type { AdminAddress } from './admin-address.js';
import { CliError, EXIT, type Exit, isTransient } from './cli-error.js';
import { type ClusterView, viewOf } from './cluster/cluster-view.js';
import { fetchStatuses } from './cluster/fetch-statuses.js';
import { clockSkewsOf, type LogTimeView, logTimesOf } from './cluster/log-time.js';
import type { Invocation } from './command.js';
import { formatList, groupsText, spanText } from './format.js';
import { groupsIn } from './known-groups.js';
import { jsonFrom, sendRequest } from './request.js';

/** Timeout in ms for the node to reach a majority or report failure. The node's own timeout is 5 s. */
const REQUEST_TIMEOUT_MS = 10_000;
/** Interval in ms for polling which node leads. */
const LEADER_POLL_INTERVAL_MS = 500;

/** The step forward of log time in ms, by group. */
type LogTimeSteps = Readonly<Record<string, number>>;

/**
 * Implements `synod clocks believe`: steps lagging log time forward to the wall clocks, after warning the operator of the expirations that
 * this causes.
 */
export const resyncLogTime = async (invocation: Invocation): Promise<Exit> => {
  const { places, values, say, confirm } = invocation;
  const view = viewOf(await fetchStatuses(places));
  const times = logTimesOf(view, groupsIn(view, values.group));
  refuseUnknown(times);
  const behind = times.filter((time) => (time.behind ?? 0) > 0);
  if (behind.length > 0 && !values.yes) await confirm(questionOf(view, behind));
  const forward = behind.length === 0 ? {} : await setForward(invocation, view, namesOf(behind));
  if (values.json) say(JSON.stringify({ forward }));
  else if (behind.length === 0) say(nothingToDo(times));
  else for (const [group, by] of Object.entries(forward)) say(`group ${group}: log time advanced by ${spanText(by)}, and is now in sync`);
  return EXIT.well;
};

const namesOf = (times: readonly LogTimeView[]): readonly string[] => times.map(({ group }) => group);

const questionOf = (view: ClusterView, behind: readonly LogTimeView[]): string => {
  const most = Math.max(...behind.map((time) => time.behind ?? 0));
  const clocks = [...clockSkewsOf(view)];
  const right = clocks.filter(([, ahead]) => ahead === 0).map(([node]) => node);
  const off = clocks.filter(([, ahead]) => ahead !== 0).map(([node]) => node);
  const now = new Date(Date.now() + clockHere(view)).toISOString().replace('T', ' ').replace(/\..*/, ' UTC');
  return [
    `Everything in ${groupsText(namesOf(behind))} that is due within the next ${spanText(most)} of log time expires immediately: keys, deadlines of state machines, and locks under rules before version 3.`,
    `By the ${right.length === 1 ? 'clock' : 'clocks'} of ${formatList(right)} it is ${now}; check that this is correct.`,
    ...(off.length > 0
      ? [`${formatList(off)} ${off.length === 1 ? 'shows a different time' : 'show different times'}, and must be corrected.`]
      : []),
  ].join(' ');
};

/** Returns the time in ms by which the cluster's clocks are ahead of the local clock. */
const clockHere = (view: ClusterView): number => {
  const ahead = clockSkewsOf(view);
  const right = view.nodes.find(({ name, clock }) => clock !== undefined && ahead.get(name) === 0);
  return right?.clock === undefined ? 0 : (right.clock.least + right.clock.most) / 2;
};

const nothingToDo = (times: readonly LogTimeView[]): string => {
  if (times.length === 0) return 'there is nothing to resynchronize: the protocols of these groups have no log time';
  const ahead = times.filter((time) => (time.behind ?? 0) < 0);
  if (ahead.length === 0) return `log time is in sync in ${groupsText(namesOf(times))}`;
  const most = Math.max(...ahead.map((time) => -(time.behind ?? 0)));
  return `log time is up to ${spanText(most)} ahead of the clocks in ${groupsText(namesOf(ahead))}: it never goes back, but runs more slowly until they have caught up, in about ${spanText(8 * most)}`;
};

/**
 * Asks the leaders of the groups to step their log time. If a leader is gone or has been deposed, finds the new leader and retries there.
 */
const setForward = async (invocation: Invocation, first: ClusterView, groups: readonly string[]): Promise<LogTimeSteps> => {
  const forward: Record<string, number> = {};
  const left = new Set(groups);
  const end = performance.now() + REQUEST_TIMEOUT_MS;
  for (let view = first; ; view = viewOf(await fetchStatuses(invocation.places))) {
    let cliError: CliError | undefined;
    for (const { name, place } of view.nodes) {
      const led = view.groups.filter((group) => left.has(group.name) && group.leader === name).map((group) => group.name);
      if (led.length === 0 || place === undefined) continue;
      try {
        for (const [group, by] of Object.entries(await tell(invocation, name, place, led))) {
          forward[group] = by;
          left.delete(group);
        }
      } catch (error) {
        if (!(error instanceof CliError) || !(isTransient(error) || error.code === 'NOT_LEADING')) throw error;
        cliError = error;
      }
    }
    if (left.size === 0) return forward;
    if (performance.now() > end)
      throw cliError ?? new CliError(EXIT.wrong, `no node leads ${groupsText([...left])} now; run "synod why" for the cause`, 'NO_LEADER');
    await sleep(LEADER_POLL_INTERVAL_MS);
  }
};

const tell = async ({ token }: Invocation, node: string, place: AdminAddress, groups: readonly string[]): Promise<LogTimeSteps> => {
  const answer = await sendRequest(place, '/clocks', { method: 'POST', body: { groups }, token, within: REQUEST_TIMEOUT_MS });
  if (answer.statusCode !== 404) return (await jsonFrom<{ readonly forward: LogTimeSteps }>(place, answer)).forward;
  answer.destroy();
  throw older([node], groups);
};

/** Throws `CliError` unless every group has a leader that is reachable and supports this command. */
const refuseUnknown = (times: readonly LogTimeView[]): void => {
  const because = (reason: LogTimeView['unknown']): readonly LogTimeView[] => times.filter(({ unknown }) => unknown === reason);
  const leaders = (groups: readonly LogTimeView[]): readonly string[] => [...new Set(groups.flatMap(({ leader }) => leader ?? []))];
  const [headless, unasked, old] = [because('no leader'), because('leader not asked'), because('older version')];
  if (headless.length > 0)
    throw new CliError(EXIT.wrong, `no node leads ${groupsText(namesOf(headless))}; run "synod why" for the cause`, 'NO_LEADER');
  if (unasked.length > 0) {
    const names = formatList(leaders(unasked));
    throw new CliError(
      EXIT.wrong,
      `only the leader can resynchronize log time: add the port of ${names} to --at, or select other groups with --group`,
      'LEADER_NOT_ASKED',
    );
  }
  if (old.length > 0) throw older(leaders(old), namesOf(old));
};

const older = (nodes: readonly string[], groups: readonly string[]): CliError =>
  new CliError(
    EXIT.wrong,
    `${formatList(nodes)}, which ${nodes.length === 1 ? 'leads' : 'lead'} ${groupsText(groups)}, ${nodes.length === 1 ? 'runs' : 'run'} an older version that does not support this: install this version there, or move leadership to a node that runs it ("synod transfer --to NODE")`,
    'OLDER_VERSION',
  );
