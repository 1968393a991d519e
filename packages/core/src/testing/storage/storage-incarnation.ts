import type { LogRecord, Recovered, Storage } from '../../storage/storage.js';
import { bytesOf } from '../test-bytes.js';
import type { Waiter } from '../waiter.js';
import type { ReferenceModel } from './reference-model.js';

export const record = (role: string, content: string | Uint8Array): LogRecord => ({ role, bytes: bytesOf(content) });

/** Yields the chunks of a checkpoint one at a time. */
function* oneByOne(chunks: readonly Uint8Array[]): Generator<Uint8Array> {
  yield* chunks;
}

/** One incarnation of a storage, from open to close, together with the reference model that it is checked against. */
export class StorageIncarnation {
  constructor(
    readonly storage: Storage,
    readonly recovered: Recovered,
    readonly model: ReferenceModel,
    readonly waiter: Waiter,
  ) {}

  async append(...records: readonly LogRecord[]): Promise<void> {
    const acknowledged = this.model.append(records);
    await this.waiter.result('append completes', () => this.storage.append(records));
    acknowledged();
  }

  async checkpoint(role: string, covers: number, ...chunks: readonly (string | Uint8Array)[]): Promise<void> {
    const state = chunks.map(bytesOf);
    const acknowledged = this.model.checkpoint(role, covers, state);
    await this.waiter.result('checkpoint completes', () => this.storage.checkpoint(role, covers, oneByOne(state)));
    acknowledged();
  }

  /** Like `append`, but the call may also fail. It must not hang. */
  async tryAppend(...records: readonly LogRecord[]): Promise<void> {
    const acknowledged = this.model.append(records);
    if (!(await this.waiter.outcome('append completes or fails', () => this.storage.append(records)))) acknowledged();
  }

  /** Like `checkpoint`, but the call may also fail. It must not hang. */
  async tryCheckpoint(role: string, covers: number, ...chunks: readonly string[]): Promise<void> {
    const state = chunks.map((chunk) => bytesOf(chunk));
    const acknowledged = this.model.checkpoint(role, covers, state);
    const call = () => this.storage.checkpoint(role, covers, oneByOne(state));
    if (!(await this.waiter.outcome('checkpoint completes or fails', call))) acknowledged();
  }

  async expectRefusal(call: 'append' | 'checkpoint', when: string): Promise<void> {
    const { storage, model, waiter } = this;
    const rule = `${call} fails ${when}`;
    if (call === 'append') {
      const records = [record('g/acceptor', 'too late'), record('x/acceptor', 'too late')];
      model.append(records);
      await waiter.failure(rule, () => storage.append(records));
    } else {
      const state = [bytesOf('too late')];
      model.checkpoint('g/learner', model.position, state);
      await waiter.failure(rule, () => storage.checkpoint('g/learner', model.position, state));
    }
  }

  async expectAllRefused(when: string): Promise<void> {
    await this.expectRefusal('append', when);
    await this.expectRefusal('checkpoint', when);
  }
}
