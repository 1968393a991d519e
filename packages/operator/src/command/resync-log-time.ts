import { formatList, groupsText, spanText } from '../text/format.js';
import { failure } from '../view/cli-error.js';
import { type ClusterView, viewOf } from '../view/cluster-view.js';
import { fetchStatuses } from '../view/fetch-statuses.js';
import { clockSkewsOf, type LogTimeView, logTimesOf } from '../view/log-time.js';
import { askLeaders, LEADER_TIMEOUT_MS } from './ask-leaders.js';
import type { Invocation } from './command-interface.js';
import { post } from './requests.js';
import { groupsIn } from './select-groups.js';

/** The time in ms by which each group's replicated clock (log time) is advanced, by group name. */
type LogTimeSteps = Readonly<Record<string, number>>;

/**
 * Implements `synod clocks resync`: advances the replicated clock (log time) of groups where it lags the wall clocks, after warning the
 * operator of what will expire as a result.
 */
export const resyncLogTime = async (invocation: Invocation): Promise<void> => {
  const { places: addresses, values, print, confirm } = invocation;
  const view = viewOf(await fetchStatuses(addresses));
  const times = logTimesOf(view, groupsIn(view, values.group));
  requireKnownSkew(times);
  const behind = times.filter((time) => (time.behind ?? 0) > 0);
  if (behind.length > 0 && !values.yes) await confirm(questionOf(view, behind));
  const forward = behind.length === 0 ? {} : await advanceLogTime(invocation, view, namesOf(behind));
  if (values.json) print(JSON.stringify({ forward }));
  else if (behind.length === 0) print(nothingToDo(times));
  else for (const [group, by] of Object.entries(forward)) print(`group ${group}: log time advanced by ${spanText(by)}, and is now in sync`);
};

const namesOf = (times: readonly LogTimeView[]): readonly string[] => times.map(({ group }) => group);

const questionOf = (view: ClusterView, behind: readonly LogTimeView[]): string => {
  const maxSkewMs = Math.max(...behind.map((time) => time.behind ?? 0));
  const clocks = [...clockSkewsOf(view)];
  const inSync = clocks.filter(([, ahead]) => ahead === 0).map(([node]) => node);
  const skewed = clocks.filter(([, ahead]) => ahead !== 0).map(([node]) => node);
  const now = new Date(Date.now() + clusterClockOffset(view)).toISOString().replace('T', ' ').replace(/\..*/, ' UTC');
  return [
    `Everything in ${groupsText(namesOf(behind))} that is due within the next ${spanText(maxSkewMs)} of log time expires immediately: keys, deadlines of state machines, and locks under rules before version 3.`,
    `By the ${inSync.length === 1 ? 'clock' : 'clocks'} of ${formatList(inSync)} it is ${now}; check that this is correct.`,
    ...(skewed.length > 0
      ? [`${formatList(skewed)} ${skewed.length === 1 ? 'shows a different time' : 'show different times'}, and must be corrected.`]
      : []),
  ].join(' ');
};

/** Returns the time in ms by which the cluster's clocks are ahead of the local clock. */
const clusterClockOffset = (view: ClusterView): number => {
  const ahead = clockSkewsOf(view);
  const inSync = view.nodes.find(({ name, clock }) => clock !== undefined && ahead.get(name) === 0);
  return inSync?.clock === undefined ? 0 : (inSync.clock.least + inSync.clock.most) / 2;
};

const nothingToDo = (times: readonly LogTimeView[]): string => {
  if (times.length === 0) return 'there is nothing to resynchronize: the protocols of these groups have no log time';
  const ahead = times.filter((time) => (time.behind ?? 0) < 0);
  if (ahead.length === 0) return `log time is in sync in ${groupsText(namesOf(times))}`;
  const maxSkewMs = Math.max(...ahead.map((time) => -(time.behind ?? 0)));
  return `log time is up to ${spanText(maxSkewMs)} ahead of the clocks in ${groupsText(namesOf(ahead))}: it never goes back, but runs more slowly until they have caught up, in about ${spanText(8 * maxSkewMs)}`;
};

const advanceLogTime = async ({ places, token }: Invocation, view: ClusterView, groups: readonly string[]): Promise<LogTimeSteps> => {
  const forward: Record<string, number> = {};
  await askLeaders(places, view, groups, async (address, led) => {
    const request = { body: { groups: led }, token, within: LEADER_TIMEOUT_MS };
    Object.assign(forward, (await post<{ readonly forward: LogTimeSteps }>(address, '/clocks', request)).forward);
  });
  return forward;
};

/**
 * Throws `CliError` unless every group has a leader that is reachable. Only that node can report and correct the clock skew.
 */
const requireKnownSkew = (times: readonly LogTimeView[]): void => {
  const withReason = (reason: LogTimeView['unknown']): readonly LogTimeView[] => times.filter(({ unknown }) => unknown === reason);
  const leaders = (groups: readonly LogTimeView[]): readonly string[] => [...new Set(groups.flatMap(({ leader }) => leader ?? []))];
  const [leaderless, notQueried] = [withReason('no leader'), withReason('leader not asked')];
  if (leaderless.length > 0) throw failure(`no node leads ${groupsText(namesOf(leaderless))}; run "synod why" for the cause`, 'NO_LEADER');
  if (notQueried.length > 0) {
    const names = formatList(leaders(notQueried));
    throw failure(
      `only the leader can resynchronize log time: add the port of ${names} to --at, or select other groups with --group`,
      'LEADER_NOT_ASKED',
    );
  }
};
