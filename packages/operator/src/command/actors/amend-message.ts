import { oneLine } from '@synod/core/internal/text';
import type { MessageReport } from '@synod/durable-actors/internal';
import { addressText, kindText } from '../../text/actor-tables.js';
import { usageError } from '../../view/cli-error.js';
import type { Command } from '../command-interface.js';
import { jsonLine } from './output.js';
import { RemoteActors } from './remote-actors.js';

const PAST_TENSE = { retry: 'retried', discard: 'discarded', cancel: 'cancelled' };

/** Creates a command that changes one pending message, timer or task. For the store, cancelling is the same as discarding. */
const amendCommand = (verb: keyof typeof PAST_TENSE, subject: string, summary: string, help: string): Command => ({
  usage: `actors ${verb} CLASS KEY ${subject}`,
  summary,
  help,
  options: ['at', 'token', 'group', ...(verb === 'retry' ? [] : (['yes'] as const)), 'json', 'help'],
  hiddenOptions: ['yes'],
  words: 3,
  run: async (call) => {
    const [name, key, id] = call.words;
    if (name === undefined || key === undefined || id === undefined)
      throw usageError(`actors ${verb}: pass CLASS KEY ${subject}. "synod actors show CLASS KEY" lists the ids`);
    const address = { class: name, key };
    const action = verb === 'retry' ? 'retry' : 'discard';
    const remote = await RemoteActors.connect(call);
    if (action === 'discard' && !call.values.yes)
      await call.confirm(oneLine(`This permanently removes ${id} from ${addressText(address)}, and aborts it if it is running.`));
    const message = await remote.post<MessageReport>('/actors/amend', { action, ...address, id });
    const text = `${PAST_TENSE[verb]} ${kindText(message)}: method ${message.method} of ${addressText(message)}`;
    call.print(call.values.json ? jsonLine({ [PAST_TENSE[verb]]: message }) : oneLine(text));
  },
});

export const actorsRetry = amendCommand(
  'retry',
  'ID',
  'starts the next attempt of a failed message, timer or task now',
  `It ends the delay between two attempts. The count of failures is kept. "synod actors show" lists the ids.

  synod actors retry Order o-17 5f0c9a7e41d2b38690ce77a1`,
);

export const actorsDiscard = amendCommand(
  'discard',
  'ID',
  'removes a message from an inbox',
  `The later messages of its sender are then delivered. If the message has an onError callback, that receives the code DISCARDED.

  synod actors discard Order o-17 5f0c9a7e41d2b38690ce77a1`,
);

export const actorsCancel = amendCommand(
  'cancel',
  'ID|NAME',
  'cancels a timer or task',
  `A running task is aborted. If the timer or task has an onError callback, that receives the code DISCARDED.

  synod actors cancel Order o-17 reminder`,
);
