import { EXIT, type Exit, usageError } from './cli-error.js';
import { viewOf } from './cluster/cluster-view.js';
import { fetchStatuses } from './cluster/fetch-statuses.js';
import { clockSkewsOf, type LogTimeView, logTimesOf } from './cluster/log-time.js';
import type { Command, Invocation } from './command.js';
import { spanText, table } from './format.js';
import { groupsIn } from './known-groups.js';
import { resyncLogTime } from './resync-log-time.js';

/** The `synod clocks` command, which shows the skew between log time and the wall clocks, and can correct it. */
export const clocks: Command = {
  usage: 'clocks [believe]',
  summary: 'how log time stands to the clocks, by which keys expire; sets it right at once',
  help: `Log time follows the clocks of a majority, but slowly: so a clock that jumps ends nothing too early. If all machines were suspended, or all clocks
set forward, it is behind, and what is to end by it ends late. "believe" says that the clocks are right, and that it is to catch up at once.
It says first what that will end.

  synod clocks
  synod clocks believe --group orders`,
  options: ['at', 'token', 'group', 'yes', 'json', 'help'],
  words: 1,
  run: (call) => {
    const [word] = call.words;
    if (word === undefined) return show(call);
    if (word !== 'believe') throw usageError(`clocks: there is no ${JSON.stringify(word)}; there is "believe", or nothing to see them`);
    return resyncLogTime(call);
  },
};

const show = async ({ places, values, say }: Invocation): Promise<Exit> => {
  const view = viewOf(await fetchStatuses(places));
  const times = logTimesOf(view, groupsIn(view, values.group));
  const known = clockSkewsOf(view);
  if (values.json) {
    say(JSON.stringify({ groups: times, clocks: Object.fromEntries(known) }, undefined, 2));
    return EXIT.well;
  }
  if (times.length === 0) say('no group has a log time: their protocols have none');
  else for (const line of table([['GROUP', 'LEADER', 'LOG TIME'], ...times.map(cells)])) say(line);
  if ([...known.values()].some((ahead) => ahead !== 0)) {
    say('');
    for (const line of table([['NODE', 'CLOCK'], ...[...known].map(([node, ahead]) => [node, standing(-ahead, 'most')])])) say(line);
  }
  const [behind, ahead] = [1, -1].map((side) => Math.max(0, ...times.map((time) => side * (time.behind ?? 0)))) as [number, number];
  if (behind > 0)
    say(
      `\nIt catches up by itself, in about ${spanText(8 * behind)}. If the clocks are right, "synod clocks believe" sets it right at once`,
    );
  if (ahead > 0) say(`\nWhere it is ahead, it runs more slowly until the clocks have caught up, in about ${spanText(8 * ahead)}`);
  return EXIT.well;
};

const cells = ({ group, leader = '-', behind, unknown }: LogTimeView): readonly string[] => [
  group,
  leader,
  behind === undefined ? UNKNOWN[unknown ?? 'no leader'](leader) : standing(behind, 'the clocks'),
];

const standing = (behind: number, what: string): string =>
  behind === 0 ? 'right' : `${spanText(Math.abs(behind))} ${behind > 0 ? 'behind' : 'ahead of'} ${what}`;

const UNKNOWN: Readonly<Record<Required<LogTimeView>['unknown'], (leader: string) => string>> = {
  'no leader': () => 'not known: no node leads',
  'leader not asked': (leader) => `not known: name the port of ${leader}, too (--at)`,
  'older version': (leader) => `not known: ${leader} runs an older version`,
};
