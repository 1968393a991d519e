import { oneLine } from '@synod/core/internal/text';
import type { KeyReport } from '@synod/durable-actors/internal';
import { usageError } from '../../view/cli-error.js';
import type { Command } from '../command-interface.js';
import { caveatsOf, jsonLine, printLines } from './output.js';
import { RemoteActors } from './remote-actors.js';

export const actorsKeys: Command = {
  usage: 'actors keys CLASS',
  summary: 'prints the keys of the actors that have state, one per line',
  help: `The order is stable, but not alphabetical. Control characters are escaped, so let programs use --json, which prints a JSON string per line.

  synod actors keys Order`,
  options: ['at', 'token', 'group', 'json', 'help'],
  words: 1,
  run: async (call) => {
    const [name] = call.words;
    if (name === undefined) throw usageError('actors keys: name a class, such as "synod actors keys Order". "synod actors" lists them');
    const remote = await RemoteActors.connect(call);
    let [after, isStale] = [undefined as string | undefined, false];
    do {
      const page = await remote.search<KeyReport>('/actors/keys', { class: name, after });
      await printLines(call, page.keys.map(call.values.json ? jsonLine : oneLine));
      [after, isStale] = [page.keys.at(-1), isStale || page.isStale];
    } while (after !== undefined);
    for (const caveat of caveatsOf({ isStale })) call.printError(caveat);
  },
};
