import type { OperatorStatus } from '../door/status.js';
import { look } from './cluster/look.js';
import { silentText } from './cluster/silent.js';
import type { Command } from './command.js';
import type { Place } from './place.js';
import { EXIT, Problem } from './problem.js';
import { ask, jsonFrom } from './request.js';
import { bytesText, listed, table } from './words.js';

/** Idle timeout in ms while downloading a node's traces. */
const SILENCE = 30_000;

/** `synod record`: downloads the traces that all nodes have recorded, into files that the playground can open. */
export const record: Command = {
  usage: 'record [FOLDER]',
  summary: 'collects what all nodes have recorded, to see in the playground what happened',
  help: `Nodes with the part recorder() remember the last minutes: who stood, promised, voted and led, and what they told. When something goes wrong, they
write that down. This brings it all here: "now", and a file for each time at which something went wrong, with all nodes that were there.

  synod record
  synod record last-night --at 10.0.0.1:7300,10.0.0.2:7300,10.0.0.3:7300

What callers have written is not in it, unless the nodes were told to record that, too. Open a file in the playground: drop it on the page.`,
  options: ['at', 'token', 'json', 'help'],
  words: 1,
  run: async ({ places, token, words: [given], values, say }) => {
    const answers = await look(places);
    const folder = given ?? `traces-${new Date().toISOString().slice(0, 19).replaceAll(':', '-')}Z`;
    const { Moments } = await import('./traces/moments.js');
    const moments = new Moments(folder);
    const missing: Missing[] = [];
    for (const answer of answers) {
      if ('problem' in answer) continue;
      const { place, status } = answer;
      await collect(place, status, token, moments).catch((error) => {
        if (!(error instanceof Problem)) throw error;
        missing.push({ node: status.node, problem: error });
      });
    }
    const files = await moments.end();
    if (files.length === 0) throw missing[0]?.problem ?? new Problem(EXIT.wrong, 'no node has recorded anything', 'NO_RECORDER');
    const silent = answers.flatMap((answer) => ('problem' in answer ? [answer] : []));
    const notes = [...missing.map(({ node, problem }) => `node ${node} is not in it: ${problem.message}`), ...silentText(silent)];
    if (values.json) say(JSON.stringify({ folder, files, missing: notes }));
    else {
      for (const row of table(files.map(({ file, nodes, why, bytes }) => [file, bytesText(bytes), listed(nodes), why]))) say(row);
      for (const note of notes) say(note);
      say('To see what happened, drop a file on the playground.');
    }
    return EXIT.well;
  },
};

interface Missing {
  readonly node: string;
  readonly problem: Problem;
}

const collect = async (place: Place, { node }: OperatorStatus, token: string | undefined, moments: Collects): Promise<void> => {
  const answer = await ask(place, '/traces', { token });
  if (answer.statusCode === 404 && answer.headers['content-type'] !== 'application/json') {
    answer.destroy();
    throw new Problem(EXIT.wrong, `its version of Synod is too old to record; upgrade node ${node}`, 'OLD_NODE');
  }
  if (answer.statusCode !== 200) await jsonFrom(place, answer);
  answer.setTimeout(SILENCE, () => answer.destroy(new Error('it fell silent')));
  await moments.take(node, answer);
};

interface Collects {
  take(node: string, packed: AsyncIterable<Uint8Array>): Promise<void>;
}
