import { EXIT, usageError } from './cli-error.js';
import type { Command } from './command.js';

/** Default number of records to print. */
const DEFAULT_RECORD_COUNT = 20;

/** The `synod log` command, which inspects the data directory of a stopped node. */
export const log: Command = {
  usage: 'log FOLDER [--last N]',
  summary: 'what a node that does not run has on its disk, and whether that is damaged',
  help: `Reads the data directory, of either storage, and changes nothing: whose it is, the checkpoints, and what the last records say. Damage is told with
file and offset. Of a node that runs it says so: take a copy of nothing else than a stopped one.

  synod log ./data/a
  synod log ./data/a --last 500 | less`,
  options: ['last', 'json', 'help'],
  words: 1,
  run: async ({ words: [directory], values, say }) => {
    if (directory === undefined) throw usageError('log: name the data directory of a node, such as "synod log ./data/a"');
    const last = values.last === undefined ? DEFAULT_RECORD_COUNT : Number(values.last);
    if (!(Number.isInteger(last) && last >= 0)) throw usageError('--last needs a whole number');
    // Import lazily: only this command needs the storages, which are slow to load.
    const [{ traceLine }, { readNode }, { nodeText }] = await Promise.all([
      import('@synod/core'),
      import('./data/read.js'),
      import('./data/text.js'),
    ]);
    const left = await readNode(directory);
    if (!values.json) for (const line of nodeText(left, last)) say(line);
    else {
      const { events, ...rest } = left;
      say(
        JSON.stringify(
          { ...rest, events: (last === 0 ? [] : events.slice(-last)).map((event) => JSON.parse(traceLine(event))) },
          undefined,
          2,
        ),
      );
    }
    return EXIT.well;
  },
};
