import { oneLine } from '@synod/core/internal/text';
import { addressText } from '../../text/actor-tables.js';
import { usageError } from '../../view/cli-error.js';
import type { Command } from '../command-interface.js';
import { jsonLine } from './output.js';
import { RemoteActors } from './remote-actors.js';

export const actorsDelete: Command = {
  usage: 'actors delete CLASS KEY',
  summary: 'deletes an actor, with its histories, timers, tasks and messages to itself',
  help: `It asks for confirmation, and waits for the actor's running turn. Messages from other actors are still delivered, to the initial state.

  synod actors delete Order o-17`,
  options: ['at', 'token', 'group', 'yes', 'json', 'help'],
  words: 2,
  run: async (call) => {
    const [name, key] = call.words;
    if (name === undefined || key === undefined)
      throw usageError('actors delete: name a class and a key, such as "synod actors delete Order o-17"');
    const address = { class: name, key };
    const remote = await RemoteActors.connect(call);
    // Fails for a mistyped key, which would otherwise seem to have been deleted.
    await remote.get('/actors/show', address);
    if (!call.values.yes)
      await call.confirm(
        oneLine(`This permanently deletes ${addressText(address)}, with its histories, timers, tasks and messages to itself.`),
      );
    const result = await remote.post('/actors/delete', address);
    call.print(call.values.json ? jsonLine(result) : oneLine(`deleted ${addressText(address)}`));
  },
};
