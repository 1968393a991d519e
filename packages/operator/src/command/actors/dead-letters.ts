import type { DeadLetterReport, MessageReport } from '@synod/durable-actors/internal';
import { deadLetterTable, messageTable } from '../../text/actor-tables.js';
import { counted, countText } from '../../text/format.js';
import { CliError, failure, usageError } from '../../view/cli-error.js';
import type { Command, Invocation } from '../command-interface.js';
import { ProgressLine } from '../sqlite/progress-line.js';
import { caveatsOf, jsonLine, tablesText } from './output.js';
import { RemoteActors } from './remote-actors.js';

/** Max number of dead letters that one command of the log changes. */
const MAX_IDS_PER_REQUEST = 100;

const lettersText = (count: number): string => counted(count, 'dead letter');

const notStored = (id: string): CliError =>
  failure(`there is no dead letter ${JSON.stringify(id)}; "synod actors dead-letters" lists them`, 'NOT_STORED');

/** Returns the dead letter with this id, or all of them. */
const fetchLetters = async (remote: RemoteActors, id: string | undefined, className: string | undefined): Promise<DeadLetterReport> => {
  const report = await remote.get<DeadLetterReport>('/actors/dead-letters', id === undefined ? {} : { id });
  const items = report.items.filter((letter) => className === undefined || letter.class === className);
  if (items.length === 0 && id !== undefined) throw notStored(id);
  return { ...report, total: items.length, items };
};

const list = async (call: Invocation, id: string | undefined): Promise<void> => {
  const report = await fetchLetters(await RemoteActors.connect(call), id, call.values.class);
  if (call.values.json) return call.print(jsonLine(report));
  const table = id === undefined ? messageTable('Dead letters', report, report.time) : deadLetterTable(report.items[0] as MessageReport);
  call.print([tablesText([table]), ...caveatsOf(report)].join('\n\n'));
};

/** Changes only the letters that were listed at the start, so a letter that fails again is not retried twice. */
const amend = async (call: Invocation, action: 'retry' | 'discard', id: string | undefined): Promise<void> => {
  const remote = await RemoteActors.connect(call);
  const { items, isStale } = await fetchLetters(remote, id, call.values.class);
  if (isStale) throw failure('the node reaches no quorum, so nothing was changed; run "synod why"', 'UNAVAILABLE');
  // Oldest first, so that the messages of one sender return to their inbox in order.
  const ids = items.map((letter) => letter.id).reverse();
  if (ids.length > 0 && !call.values.yes && (action === 'discard' || id === undefined))
    await call.confirm(
      action === 'retry' ? `This runs ${lettersText(ids.length)} again.` : `This permanently deletes ${lettersText(ids.length)}.`,
    );

  const verb = action === 'retry' ? 'retried' : 'discarded';
  const progress = new ProgressLine(call.printError);
  const changed: string[] = [];
  try {
    for (let start = 0; start < ids.length; start += MAX_IDS_PER_REQUEST) {
      const batch = { action, ids: ids.slice(start, start + MAX_IDS_PER_REQUEST) };
      changed.push(...(await remote.post<{ readonly ids: readonly string[] }>('/actors/amend-dead-letters', batch)).ids);
      progress.show(`${verb} ${countText(changed.length)} of ${lettersText(ids.length)}`);
    }
  } catch (error) {
    if (!(error instanceof CliError) || changed.length === 0) throw error;
    throw new CliError(error.exit, `${verb} ${lettersText(changed.length)}, but then: ${error.message}`, error.code);
  } finally {
    progress.clear();
  }
  if (changed.length === 0 && id !== undefined) throw notStored(id);
  const skipped = ids.length - changed.length;
  const text = `${verb} ${lettersText(changed.length)}${skipped > 0 ? `; ${countText(skipped)} had been removed or replaced meanwhile` : ''}`;
  call.print(call.values.json ? jsonLine({ [verb]: changed }) : text);
};

export const actorsDeadLetters: Command = {
  usage: 'actors dead-letters [retry|discard] [ID|--all] [--class CLASS]',
  summary: 'lists, retries or discards the messages that have used up their attempts',
  help: `A retried dead letter returns to the end of its inbox, with all its attempts. Discarding, and retrying with --all, ask for confirmation.
The internal timer of a history is retried even if it is discarded, so that maxAge holds.

  synod actors dead-letters                               lists them, newest first
  synod actors dead-letters 5f0c9a7e41d2b38690ce77a1      shows one, with its arguments and its whole error
  synod actors dead-letters retry --all --class Order     those whose recipient is an Order
  synod actors dead-letters discard 5f0c9a7e41d2b38690ce77a1`,
  options: ['at', 'token', 'group', 'all', 'class', 'yes', 'json', 'help'],
  words: 2,
  run: async (call) => {
    const [first, second] = call.words;
    if (first === 'retry' || first === 'discard') {
      if ((second === undefined) !== (call.values.all === true))
        throw usageError(`actors dead-letters ${first}: pass either an id or --all`);
      await amend(call, first, second);
    } else if (second !== undefined || (first !== undefined && call.values.all))
      throw usageError(`actors dead-letters: there is no action ${JSON.stringify(first)}; use retry or discard`);
    else await list(call, first);
  },
};
