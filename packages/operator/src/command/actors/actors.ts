import { nearest } from '@synod/core/internal/text';
import type { OverviewReport } from '@synod/durable-actors/internal';
import { classTable, messageTable, turnTable } from '../../text/actor-tables.js';
import { bytesText, table } from '../../text/format.js';
import { usageError } from '../../view/cli-error.js';
import type { Command } from '../command-interface.js';
import { actorsCancel, actorsDiscard, actorsRetry } from './amend-message.js';
import { actorsDeadLetters } from './dead-letters.js';
import { actorsDelete } from './delete.js';
import { actorsExport } from './export.js';
import { actorsHistory } from './history.js';
import { actorsKeys } from './keys.js';
import { caveatsOf, jsonLine, tablesText } from './output.js';
import { RemoteActors } from './remote-actors.js';
import { actorsShow } from './show.js';

const SUBCOMMANDS = {
  keys: actorsKeys,
  show: actorsShow,
  history: actorsHistory,
  'dead-letters': actorsDeadLetters,
  retry: actorsRetry,
  discard: actorsDiscard,
  cancel: actorsCancel,
  delete: actorsDelete,
  export: actorsExport,
};
const MAX_LISTED_TURNS = 10;

const unknownSubcommand = (word: string): Error => {
  const names = Object.keys(SUBCOMMANDS);
  const suggestion = nearest(word, names);
  const hint = suggestion === undefined ? '' : `. Did you mean "synod actors ${suggestion}"?`;
  return usageError(`"synod actors" has no command ${JSON.stringify(word)}; it has ${names.join(', ')}${hint}`);
};

export const actors: Command = {
  usage: 'actors [COMMAND]',
  summary: 'inspects, repairs and exports durable actors',
  help: `Without a command, it lists the classes with their counts, the oldest running turns, and the messages that wait or keep failing.

${table(Object.values(SUBCOMMANDS).map(({ usage, summary }) => [`  synod ${usage}`, summary])).join('\n')}

Each has its own --help.`,
  options: ['at', 'token', 'group', 'json', 'help'],
  hiddenOptions: ['all', 'yes', 'from', 'last', 'class'],
  words: Number.POSITIVE_INFINITY,
  subcommands: SUBCOMMANDS,
  run: async (call) => {
    const { words, values, print } = call;
    if (words[0] !== undefined) throw unknownSubcommand(words[0]);
    if (values.from !== undefined) throw usageError('only "synod actors export" reads a backup');
    if (values.class !== undefined) throw usageError('only "synod actors dead-letters" has --class');
    if (values.last !== undefined) throw usageError('only "synod actors history" has --last');
    const remote = await RemoteActors.connect(call);
    const overview = await remote.get<OverviewReport>('/actors');
    const { turns, unqueriedNodes } = await remote.runningTurns();
    if (values.json) return print(jsonLine({ group: remote.group, ...overview, turns, unqueriedNodes }));
    const { bytes, maxStoredBytes, storeVersion, waiting, retrying, time } = overview;
    const oldest = (isTask: boolean): typeof turns => turns.filter((turn) => turn.isTask === isTask).slice(0, MAX_LISTED_TURNS);
    print(`Group ${remote.group} stores ${bytesText(bytes)} of at most ${bytesText(maxStoredBytes)}.`);
    if (storeVersion === 1) print('Its store still has version 1, so histories, callbacks and tasks are unavailable: run "synod why".');
    for (const caveat of caveatsOf(overview, unqueriedNodes)) print(caveat);
    const tables = [
      classTable(overview),
      turnTable('Oldest running turns', oldest(false)),
      turnTable('Oldest running tasks', oldest(true)),
      messageTable('Oldest waiting messages', waiting, time),
      messageTable('Messages between attempts', retrying, time),
    ];
    print(`\n${tablesText(tables)}`);
  },
};
