import { bytesText, fileTimeText, formatList, table } from '../text/format.js';
import { CliError, failure } from '../view/cli-error.js';
import { fetchStatuses } from '../view/fetch-statuses.js';
import { unresponsiveText } from '../view/unresponsive-text.js';
import type { Command } from './command-interface.js';
import { download } from './requests.js';

/** Idle timeout in ms while downloading a node's traces. */
const IDLE_TIMEOUT_MS = 30_000;

export const record: Command = {
  usage: 'record [FOLDER]',
  summary: 'collects the recorded traces of all nodes, for viewing in the playground',
  help: `Nodes with the recorder() part keep the last minutes in memory: elections, promises, votes and events. When an incident occurs, they write that
to disk. This command downloads all of it: "now", and one file per incident with the traces of all nodes that recorded it.
A file is named after the time at which one of its traces ends. For a killed node, that is its last event, which may be long before the kill.

  synod record
  synod record last-night --at 10.0.0.1:7300,10.0.0.2:7300,10.0.0.3:7300

The contents of commands are not included, unless the nodes are configured to record them. To open a file, drop it on the playground page.`,
  options: ['at', 'token', 'json', 'help'],
  words: 1,
  run: async ({ places: addresses, token, words: [given], values, print }) => {
    const answers = await fetchStatuses(addresses);
    const folder = given ?? `traces-${fileTimeText(Date.now())}`;
    const { IncidentFiles } = await import('./traces/incident-files.js');
    const sink = new IncidentFiles(folder);
    const missing: { readonly node: string; readonly problem: CliError }[] = [];
    for (const answer of answers) {
      if ('problem' in answer) continue;
      const { place: address, status } = answer;
      try {
        const response = await download(address, '/traces', { token });
        response.setTimeout(IDLE_TIMEOUT_MS, () => response.destroy(new Error('the node stopped sending')));
        await sink.addTraces(status.node, response);
      } catch (error) {
        if (!(error instanceof CliError)) throw error;
        missing.push({ node: status.node, problem: error });
      }
    }
    const files = await sink.end();
    if (files.length === 0) throw missing[0]?.problem ?? failure('no node has recorded anything', 'NO_RECORDER');
    const silent = answers.flatMap((answer) => ('problem' in answer ? [answer] : []));
    const notes = [...missing.map(({ node, problem }) => `node ${node} is not included: ${problem.message}`), ...unresponsiveText(silent)];
    if (values.json) print(JSON.stringify({ folder, files, missing: notes }));
    else {
      for (const row of table(files.map(({ file, nodes, why, bytes }) => [file, bytesText(bytes), formatList(nodes), why]))) print(row);
      for (const note of notes) print(note);
      print('To see what happened, drop a file on the playground.');
    }
  },
};
