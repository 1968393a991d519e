import type { Mutant } from './mutant.js';

/*
 * No mutants, since no rule breaks without them, or no history comes there:
 * - What a halted ActorSystem refuses: a simulated life ends in the instant in which its node fails.
 * - Sends to oneself that wait for nothing, turns that end early, bounds of the queue: they save time and memory.
 * - Which old records a checkpoint covers in a life without new ones: read again over it, they change nothing. It saves disk.
 * - A checkpoint that fails: the storage takes nothing more after it, so the node stops at its next record.
 * - A checkpoint that does not wait for a state elsewhere: if that is lost, the node fetches it from another (test/core/actor/durability-gate.more.test.ts).
 */

const file = 'packages/core/src/actor/durability-gate.ts';

export const gateMutants: readonly Mutant[] = [
  {
    name: 'sent-before-durable',
    file,
    find: 'if (this.holds(owner))\n            owner.batch?.sends.push(envelope);',
    replace: 'if (false)\n            owner.batch?.sends.push(envelope);',
    breaks: 'what is sent waits for what was persisted before it',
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
    find: 'if (this.holds(owner))\n            owner.batch?.checkpoints.push(checkpoint);',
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
