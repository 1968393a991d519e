import type { HistoryReport } from '@synod/durable-actors/internal';
import { type CliError, failure, usageError } from '../../view/cli-error.js';
import type { Command } from '../command-interface.js';
import { caveatsOf, jsonLine, printLines } from './output.js';
import { RemoteActors } from './remote-actors.js';

const entryLine = ({ number, time, entry }: HistoryReport['entries'][number]): string => `${number}  ${time}  ${jsonLine(entry)}`;

const incomplete = (code: string, reason: string): CliError =>
  failure(`the output is incomplete, because ${reason} meanwhile; try again, or use "synod actors export"`, code);

/** The `synod actors history` command, which prints the entries that a history has when it starts. */
export const actorsHistory: Command = {
  usage: 'actors history CLASS KEY NAME [--last N]',
  summary: 'prints the entries of a history, oldest first',
  help: `Each line has the number of an entry, its time, and the entry as JSON. "synod actors show CLASS KEY" lists the histories.

  synod actors history Room lobby posts --last 20`,
  options: ['at', 'token', 'group', 'last', 'json', 'help'],
  words: 3,
  run: async (call) => {
    const [[className, key, name], { last, json }] = [call.words, call.values];
    if (className === undefined || key === undefined || name === undefined)
      throw usageError('actors history: pass CLASS KEY NAME, such as "synod actors history Room lobby posts"');
    if (last !== undefined && !/^\d{1,15}$/.test(last)) throw usageError(`--last is ${JSON.stringify(last)}; pass a whole number`);
    const remote = await RemoteActors.connect(call);
    const read = (start: Readonly<Record<string, string>>): Promise<HistoryReport> =>
      remote.get('/actors/history', { class: className, key, name, ...start });

    let page = await read(last === undefined ? {} : { last });
    const { epoch, next: end } = page;
    for (const caveat of caveatsOf(page)) call.printError(caveat);
    for (;;) {
      const entries = page.entries.filter(({ number }) => number < end);
      await printLines(call, entries.map(json ? jsonLine : entryLine));
      const next = (entries.at(-1)?.number ?? end) + 1;
      if (next >= end) return;
      page = await read({ from: String(next) });
      if (page.epoch !== epoch) throw incomplete('HISTORY_RESET', 'the actor was deleted');
      if (page.first > next) throw incomplete('HISTORY_TRIMMED', 'the next entries were removed');
    }
  },
};
