import { spanText, table } from '../text/format.js';
import { usageError } from '../view/cli-error.js';
import { viewOf } from '../view/cluster-view.js';
import { fetchStatuses } from '../view/fetch-statuses.js';
import { clockSkewsOf, type LogTimeView, logTimesOf } from '../view/log-time.js';
import type { Command, Invocation } from './command-interface.js';
import { resyncLogTime } from './resync-log-time.js';
import { groupsIn } from './select-groups.js';

/**
 * The `synod clocks` command. It shows how far log time, the replicated clock that expires keys and deadlines, is from the wall clocks, and
 * can correct it.
 */
export const clocks: Command = {
  usage: 'clocks [resync]',
  summary: 'shows the skew between the clocks and log time, which expires keys; resynchronizes it',
  help: `Log time follows the clocks of a majority, but slowly, so that a clock that jumps expires nothing early. If virtual machines were paused, or all
clocks were set forward, log time lags, and keys and deadlines expire late. "resync" confirms that the clocks are correct, and advances
log time immediately. It first shows what will expire.

  synod clocks
  synod clocks resync --group orders`,
  options: ['at', 'token', 'group', 'yes', 'json', 'help'],
  words: 1,
  run: (call) => {
    const [word] = call.words;
    if (word === undefined) return show(call);
    if (word !== 'resync')
      throw usageError(`clocks: unknown action ${JSON.stringify(word)}; use "resync", or no action to show the clocks`);
    return resyncLogTime(call);
  },
};

const show = async ({ places: addresses, values, print }: Invocation): Promise<void> => {
  const view = viewOf(await fetchStatuses(addresses));
  const times = logTimesOf(view, groupsIn(view, values.group));
  const skews = clockSkewsOf(view);
  if (values.json) return print(JSON.stringify({ groups: times, clocks: Object.fromEntries(skews) }, undefined, 2));
  if (times.length === 0) print('no group has a log time: their protocols do not use one');
  else for (const line of table([['GROUP', 'LEADER', 'LOG TIME'], ...times.map(logTimeCells)])) print(line);
  if ([...skews.values()].some((ahead) => ahead !== 0)) {
    print('');
    for (const line of table([['NODE', 'CLOCK'], ...[...skews].map(([node, ahead]) => [node, formatSkew(-ahead, 'the majority')])]))
      print(line);
  }
  const [behind, ahead] = [1, -1].map((side) => Math.max(0, ...times.map((time) => side * (time.behind ?? 0)))) as [number, number];
  if (behind > 0)
    print(
      `\nIt catches up by itself, in about ${spanText(8 * behind)}. If the clocks are correct, "synod clocks resync" resynchronizes it immediately`,
    );
  if (ahead > 0) print(`\nWhere it is ahead, it runs more slowly until the clocks have caught up, in about ${spanText(8 * ahead)}`);
};

const logTimeCells = ({ group, leader = '-', behind, unknown }: LogTimeView): readonly string[] => [
  group,
  leader,
  behind === undefined ? UNKNOWN[unknown ?? 'no leader'](leader) : formatSkew(behind, 'the clocks'),
];

const formatSkew = (behind: number, reference: string): string =>
  behind === 0 ? 'in sync' : `${spanText(Math.abs(behind))} ${behind > 0 ? 'behind' : 'ahead of'} ${reference}`;

const UNKNOWN: Readonly<Record<Required<LogTimeView>['unknown'], (leader: string) => string>> = {
  'no leader': () => 'unknown: no node leads',
  'leader not asked': (leader) => `unknown: add the port of ${leader} to --at`,
};
