import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - The refusals of a halted ActorSystem: a simulated incarnation ends at the instant at which its node fails.
 * - Undelayed sends to the same node, turns that end early, and the queue limit: they save time and memory.
 * - The old records that a checkpoint covers in an incarnation without new records: replaying them changes nothing. It saves disk space.
 * - The handling of a failed checkpoint: the storage then rejects all writes, so the node stops at its next record.
 * - Waiting for an external state before a checkpoint: if that state is lost, the node fetches it from another node. test/core/actor covers
 *   it.
 */

const file = 'packages/core/src/actor/durability-gate.ts';

export const gateMutants: readonly Mutant[] = [
  {
    name: 'sent-before-durable',
    file,
    find: 'if (this.hasPendingRecords(owner))\n            owner.batch?.sends.push(envelope);',
    replace: 'if (false)\n            owner.batch?.sends.push(envelope);',
    breaks: 'a message waits for the writes that precede it',
  },
  {
    name: 'released-when-begun',
    file,
    find: 'this.#inFlight = batch;',
    replace: 'this.#inFlight = batch;\n            for (const envelope of batch.sends.splice(0))\n                this.release(envelope);',
    breaks: 'a batch is durable when the append has ended',
  },
  {
    name: 'failed-append-taken-for-durable',
    file,
    find: "error: (error) => this.fail(storageFailure('append to', error)),",
    replace: 'error: () => this.#onBatchDurable(batch),',
    breaks: 'a node whose storage failed acknowledges nothing more',
  },
  {
    name: 'two-appends-at-once',
    file,
    find: 'while (this.canAppend) {',
    replace: 'while (this.#nextBatch.records.length > 0) {',
    breaks: 'an append begins when the one before it is durable',
  },
  {
    name: 'checkpoint-before-its-records',
    file,
    find: 'if (this.hasPendingRecords(owner))\n            owner.batch?.checkpoints.push(checkpoint);',
    replace: 'if (false)\n            owner.batch?.checkpoints.push(checkpoint);',
    breaks: 'a checkpoint covers only what is durable',
  },
  {
    name: 'checkpoint-of-all-that-gathers',
    file,
    find: 'covers = owner.batch === undefined ? this.#startPosition : owner.end',
    replace: 'covers = this.#position',
    breaks: 'a checkpoint covers only what is durable',
  },
  {
    name: 'two-checkpoints-of-a-role',
    file,
    find: 'owner.checkpointing = false;',
    replace: '',
    breaks: 'a role may begin a checkpoint when its last one is durable',
  },
];
