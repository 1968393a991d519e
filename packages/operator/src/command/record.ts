import type { OperatorStatus } from '../http/status.js';
import type { AdminAddress } from './admin-address.js';
import { CliError, EXIT } from './cli-error.js';
import { fetchStatuses } from './cluster/fetch-statuses.js';
import { unresponsiveText } from './cluster/unresponsive-text.js';
import type { Command } from './command.js';
import { bytesText, formatList, table } from './format.js';
import { jsonFrom, sendRequest } from './request.js';

/** Idle timeout in ms while downloading a node's traces. */
const IDLE_TIMEOUT_MS = 30_000;

/** `synod record`: downloads the traces that all nodes have recorded, into files that the playground can open. */
export const record: Command = {
  usage: 'record [FOLDER]',
  summary: 'collects the recorded traces of all nodes, for viewing in the playground',
  help: `Nodes with the recorder() part keep the last minutes in memory: elections, promises, votes and events. When an incident occurs, they write that
to disk. This command downloads all of it: "now", and one file per incident with the traces of all nodes that recorded it.

  synod record
  synod record last-night --at 10.0.0.1:7300,10.0.0.2:7300,10.0.0.3:7300

The contents of commands are not included, unless the nodes are configured to record them. To open a file, drop it on the playground page.`,
  options: ['at', 'token', 'json', 'help'],
  words: 1,
  run: async ({ places, token, words: [given], values, say }) => {
    const answers = await fetchStatuses(places);
    const folder = given ?? `traces-${new Date().toISOString().slice(0, 19).replaceAll(':', '-')}Z`;
    const { IncidentFiles } = await import('./traces/incident-files.js');
    const moments = new IncidentFiles(folder);
    const missing: FailedDownload[] = [];
    for (const answer of answers) {
      if ('problem' in answer) continue;
      const { place, status } = answer;
      await collect(place, status, token, moments).catch((error) => {
        if (!(error instanceof CliError)) throw error;
        missing.push({ node: status.node, problem: error });
      });
    }
    const files = await moments.end();
    if (files.length === 0) throw missing[0]?.problem ?? new CliError(EXIT.wrong, 'no node has recorded anything', 'NO_RECORDER');
    const silent = answers.flatMap((answer) => ('problem' in answer ? [answer] : []));
    const notes = [...missing.map(({ node, problem }) => `node ${node} is not included: ${problem.message}`), ...unresponsiveText(silent)];
    if (values.json) say(JSON.stringify({ folder, files, missing: notes }));
    else {
      for (const row of table(files.map(({ file, nodes, why, bytes }) => [file, bytesText(bytes), formatList(nodes), why]))) say(row);
      for (const note of notes) say(note);
      say('To see what happened, drop a file on the playground.');
    }
    return EXIT.well;
  },
};

interface FailedDownload {
  readonly node: string;
  readonly problem: CliError;
}

const collect = async (place: AdminAddress, { node }: OperatorStatus, token: string | undefined, moments: TraceSink): Promise<void> => {
  const answer = await sendRequest(place, '/traces', { token });
  if (answer.statusCode === 404 && answer.headers['content-type'] !== 'application/json') {
    answer.destroy();
    throw new CliError(EXIT.wrong, `its version of Synod is too old to record; upgrade node ${node}`, 'OLD_NODE');
  }
  if (answer.statusCode !== 200) await jsonFrom(place, answer);
  answer.setTimeout(IDLE_TIMEOUT_MS, () => answer.destroy(new Error('the node stopped sending')));
  await moments.take(node, answer);
};

interface TraceSink {
  take(node: string, packed: AsyncIterable<Uint8Array>): Promise<void>;
}
