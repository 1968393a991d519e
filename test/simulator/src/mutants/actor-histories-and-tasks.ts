import type { Mutant } from './mutant.js';

const SOURCES = 'packages/durable-actors/src';
const historyReader = `${SOURCES}/feeds/history-reader.ts`;
const callbackRules = `${SOURCES}/store/callback-rules.ts`;
const commitRules = `${SOURCES}/store/commit-rules.ts`;
const messageQueues = `${SOURCES}/store/message-queues.ts`;

const mutants: readonly Omit<Mutant, 'protocol'>[] = [
  {
    name: 'history-update-with-gap',
    file: historyReader,
    find: ' || from !== this.#next)',
    replace: ')',
    breaks: 'a subscriber skips no entry when an update is lost',
  },
  {
    name: 'history-cursor-repeats-entry',
    file: historyReader,
    find: 'after[1] + 1',
    replace: 'after[1]',
    breaks: 'a stream resumes after the entry of its cursor',
  },
  {
    name: 'history-epoch-reused',
    file: `${SOURCES}/store/store-tables.ts`,
    find: 'return this.restoreId + id;',
    replace: "return '0';",
    breaks: 'a subscriber does not mix the histories of a deleted and a re-created actor',
  },
  {
    name: 'history-lost-update-not-read',
    file: historyReader,
    find: 'this.#acceptUpdate(update, subscriber) || read()',
    replace: 'this.#acceptUpdate(update, subscriber)',
    breaks: 'a subscriber reads the entries of a lost update',
  },
  {
    name: 'callback-keeps-request',
    file: callbackRules,
    find: 'tables.queues.remove(request);',
    replace: ';',
    breaks: 'at most one callback of a request takes effect',
  },
  {
    name: 'callback-for-error-lost',
    file: commitRules,
    find: '!reportToCallback(tables, message, outcome)',
    replace: 'true',
    breaks: 'a request that names both callbacks enqueues one',
  },
  {
    name: 'callback-to-recreated-sender',
    file: callbackRules,
    find: ' || record.incarnation !== request.senderIncarnation',
    replace: '',
    breaks: 'a sender that was deleted and created again receives no callback',
  },
  {
    name: 'callback-behind-self-messages',
    file: callbackRules,
    find: 'version < 3 || sender !== actor',
    replace: 'true',
    breaks: 'the callback of a self-message takes the place of its request',
  },
  {
    name: 'self-message-survives-deletion',
    file: commitRules,
    find: 'commit.endsSelfMessages && version > 2',
    replace: 'false',
    breaks: 'a deletion from outside ends the messages that the actor has sent to itself',
  },
  {
    name: 'task-call-not-fenced',
    file: commitRules,
    find: '!queues.isCurrentStart(actor, commit.fence)',
    replace: 'false',
    breaks: 'the store refuses the calls of a task that has ended',
  },
  {
    name: 'task-fence-without-attempt',
    file: messageQueues,
    find: '?.starts === fence.attempt',
    replace: ' !== undefined',
    breaks: 'a superseded start of a task does not change its actor',
  },
  {
    name: 'task-survives-cancellation',
    file: messageQueues,
    find: 'if (key.startsWith(TASK_MARK))',
    replace: 'if (false)',
    breaks: 'a cancelled task does not change its actor',
  },
  {
    name: 'task-callback-survives-cancellation',
    file: callbackRules,
    find: 'key: sender === undefined || ',
    replace: 'key: ',
    breaks: 'cancelling or replacing a task removes its pending callback',
  },
];

/** Bugs in the histories, callbacks and tasks of durable actors. */
export const actorHistoryAndTaskMutants: readonly Mutant[] = mutants.map((mutant) => ({ ...mutant, protocol: 'durable-actors-rooms' }));
