import type { ActorReport } from '@synod/durable-actors/internal';
import { actorTables } from '../../text/actor-tables.js';
import { usageError } from '../../view/cli-error.js';
import type { Command } from '../command-interface.js';
import { caveatsOf, jsonLine, tablesText } from './output.js';
import { RemoteActors } from './remote-actors.js';

export const actorsShow: Command = {
  usage: 'actors show CLASS KEY',
  summary: "prints an actor's state, owner, running turn, inbox, timers, tasks and last error",
  help: `The state is shown as it is stored, without defaults or pending migrations. Each list has at most 100 items. --json adds the arguments.

  synod actors show Order o-17
  synod actors show Account -- -1      a key that starts with a dash`,
  options: ['at', 'token', 'group', 'json', 'help'],
  words: 2,
  run: async (call) => {
    const [name, key] = call.words;
    if (name === undefined || key === undefined)
      throw usageError('actors show: name a class and a key, such as "synod actors show Order o-17"');
    const address = { class: name, key };
    const remote = await RemoteActors.connect(call);
    const actor = await remote.get<ActorReport>('/actors/show', address);
    const { turns, unqueriedNodes } = await remote.runningTurns(address);
    if (call.values.json) call.print(jsonLine({ ...actor, turns, unqueriedNodes }));
    else call.print([tablesText(actorTables(actor, turns)), ...caveatsOf(actor, unqueriedNodes)].join('\n\n'));
  },
};
