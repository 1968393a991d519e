import { setTimeout as sleep } from 'node:timers/promises';
import { clocksOf, logTimesOf, type SeenLogTime } from './cluster/log-time.js';
import { look } from './cluster/look.js';
import { type View, viewOf } from './cluster/view.js';
import type { Call } from './command.js';
import { groupsIn } from './known-groups.js';
import type { Place } from './place.js';
import { EXIT, type Exit, isPassing, Problem } from './problem.js';
import { ask, jsonFrom } from './request.js';
import { groupsText, listed, spanText } from './words.js';

/** Timeout in ms for the node to reach a majority or report failure. The node's own timeout is 5 s. */
const WITHIN = 10_000;
/** Interval in ms for polling which node leads. */
const AGAIN = 500;

/** The step forward of log time in ms, by group. */
type Forward = Readonly<Record<string, number>>;

/**
 * Implements `synod clocks believe`: steps lagging log time forward to the wall clocks, after warning the operator of the expirations that
 * this causes.
 */
export const believe = async (call: Call): Promise<Exit> => {
  const { places, values, say, confirm } = call;
  const view = viewOf(await look(places));
  const times = logTimesOf(view, groupsIn(view, values.group));
  refuseUnknown(times);
  const behind = times.filter((time) => (time.behind ?? 0) > 0);
  if (behind.length > 0 && !values.yes) await confirm(questionOf(view, behind));
  const forward = behind.length === 0 ? {} : await setForward(call, view, namesOf(behind));
  if (values.json) say(JSON.stringify({ forward }));
  else if (behind.length === 0) say(nothingToDo(times));
  else for (const [group, by] of Object.entries(forward)) say(`group ${group}: log time went forward by ${spanText(by)}, and is right now`);
  return EXIT.well;
};

const namesOf = (times: readonly SeenLogTime[]): readonly string[] => times.map(({ group }) => group);

const questionOf = (view: View, behind: readonly SeenLogTime[]): string => {
  const most = Math.max(...behind.map((time) => time.behind ?? 0));
  const clocks = [...clocksOf(view)];
  const right = clocks.filter(([, ahead]) => ahead === 0).map(([node]) => node);
  const off = clocks.filter(([, ahead]) => ahead !== 0).map(([node]) => node);
  const now = new Date(Date.now() + clockHere(view)).toISOString().replace('T', ' ').replace(/\..*/, ' UTC');
  return [
    `Everything in ${groupsText(namesOf(behind))} that was to end within the next ${spanText(most)} by log time ends at once: keys that expire, deadlines of state machines, and locks under rules before version 3.`,
    `By the ${right.length === 1 ? 'clock' : 'clocks'} of ${listed(right)} it is ${now}; make sure that this is right.`,
    ...(off.length > 0 ? [`${listed(off)} ${off.length === 1 ? 'has another time' : 'have other times'}, and must be set.`] : []),
  ].join(' ');
};

/** Returns the time in ms by which the cluster's clocks are ahead of the local clock. */
const clockHere = (view: View): number => {
  const ahead = clocksOf(view);
  const right = view.nodes.find(({ name, clock }) => clock !== undefined && ahead.get(name) === 0);
  return right?.clock === undefined ? 0 : (right.clock.least + right.clock.most) / 2;
};

const nothingToDo = (times: readonly SeenLogTime[]): string => {
  if (times.length === 0) return 'there is nothing to set: the protocols of these groups have no log time';
  const ahead = times.filter((time) => (time.behind ?? 0) < 0);
  if (ahead.length === 0) return `log time is right in ${groupsText(namesOf(times))}`;
  const most = Math.max(...ahead.map((time) => -(time.behind ?? 0)));
  return `log time is up to ${spanText(most)} ahead of the clocks in ${groupsText(namesOf(ahead))}: it never goes back, but runs more slowly until they have caught up, in about ${spanText(8 * most)}`;
};

/**
 * Asks the leaders of the groups to step their log time. If a leader is gone or has been deposed, finds the new leader and retries there.
 */
const setForward = async (call: Call, first: View, groups: readonly string[]): Promise<Forward> => {
  const forward: Record<string, number> = {};
  const left = new Set(groups);
  const end = performance.now() + WITHIN;
  for (let view = first; ; view = viewOf(await look(call.places))) {
    let problem: Problem | undefined;
    for (const { name, place } of view.nodes) {
      const led = view.groups.filter((group) => left.has(group.name) && group.leader === name).map((group) => group.name);
      if (led.length === 0 || place === undefined) continue;
      try {
        for (const [group, by] of Object.entries(await tell(call, name, place, led))) {
          forward[group] = by;
          left.delete(group);
        }
      } catch (error) {
        if (!(error instanceof Problem) || !(isPassing(error) || error.code === 'NOT_LEADING')) throw error;
        problem = error;
      }
    }
    if (left.size === 0) return forward;
    if (performance.now() > end)
      throw problem ?? new Problem(EXIT.wrong, `no node leads ${groupsText([...left])} now; "synod why" says why`, 'NO_LEADER');
    await sleep(AGAIN);
  }
};

const tell = async ({ token }: Call, node: string, place: Place, groups: readonly string[]): Promise<Forward> => {
  const answer = await ask(place, '/clocks', { method: 'POST', body: { groups }, token, within: WITHIN });
  if (answer.statusCode !== 404) return (await jsonFrom<{ readonly forward: Forward }>(place, answer)).forward;
  answer.destroy();
  throw older([node], groups);
};

/** Throws `Problem` unless every group has a leader that is reachable and supports this command. */
const refuseUnknown = (times: readonly SeenLogTime[]): void => {
  const because = (reason: SeenLogTime['unknown']): readonly SeenLogTime[] => times.filter(({ unknown }) => unknown === reason);
  const leaders = (groups: readonly SeenLogTime[]): readonly string[] => [...new Set(groups.flatMap(({ leader }) => leader ?? []))];
  const [headless, unasked, old] = [because('no leader'), because('leader not asked'), because('older version')];
  if (headless.length > 0)
    throw new Problem(EXIT.wrong, `no node leads ${groupsText(namesOf(headless))}; "synod why" says what to do`, 'NO_LEADER');
  if (unasked.length > 0) {
    const names = listed(leaders(unasked));
    throw new Problem(
      EXIT.wrong,
      `only the node that leads can set log time: name the port of ${names}, too (--at), or name other groups (--group)`,
      'LEADER_NOT_ASKED',
    );
  }
  if (old.length > 0) throw older(leaders(old), namesOf(old));
};

const older = (nodes: readonly string[], groups: readonly string[]): Problem =>
  new Problem(
    EXIT.wrong,
    `${listed(nodes)}, which ${nodes.length === 1 ? 'leads' : 'lead'} ${groupsText(groups)}, ${nodes.length === 1 ? 'runs' : 'run'} an older version that cannot be told so: install this version there, or have a node lead that runs it ("synod transfer --to NODE")`,
    'OLDER_VERSION',
  );
