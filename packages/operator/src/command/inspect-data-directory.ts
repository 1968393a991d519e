import { usageError } from '../view/cli-error.js';
import type { Command } from './command-interface.js';

/** Default number of records to print. */
const DEFAULT_RECORD_COUNT = 20;

export const log: Command = {
  usage: 'log FOLDER [--last N]',
  summary: 'inspects the data directory of a stopped node, and checks it for corruption',
  help: `Reads a data directory of either storage without modifying it, and shows its owner, its checkpoints and its last records. Corruption is reported
with file and offset. If the node is running, the command reports that: copy the directory only while the node is stopped.

  synod log ./data/a
  synod log ./data/a --last 500 | less`,
  options: ['last', 'json', 'help'],
  words: 1,
  run: async ({ words: [directory], values, print }) => {
    if (directory === undefined) throw usageError('log: specify the data directory of a node, such as "synod log ./data/a"');
    const last = values.last === undefined ? DEFAULT_RECORD_COUNT : Number(values.last);
    if (!(Number.isInteger(last) && last >= 0)) throw usageError('--last needs a non-negative integer');
    // Import lazily: only this command needs the storages, which are slow to load.
    const [{ traceLine }, { readNode }, { nodeText }] = await Promise.all([
      import('@synod/core/tracing'),
      import('./data/read-data-directory.js'),
      import('./data/data-summary-text.js'),
    ]);
    const summary = await readNode(directory);
    if (!values.json) for (const line of nodeText(summary, last)) print(line);
    else {
      const { events, ...rest } = summary;
      print(
        JSON.stringify(
          { ...rest, events: (last === 0 ? [] : events.slice(-last)).map((event) => JSON.parse(traceLine(event))) },
          undefined,
          2,
        ),
      );
    }
  },
};
