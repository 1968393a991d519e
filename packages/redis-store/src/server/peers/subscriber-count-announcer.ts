import { randomBytes } from 'node:crypto';
import { KINDS, type Kind, SubscriptionCounts } from '../../store/subscription-counts.js';
import type { StoreClient } from '../backend-interface.js';
import { LIMITS } from '../limits.js';
import type { ClientAddress } from '../settings.js';
import { encodePeerMessage, type PeerMessageOf } from './peer-channel.js';

/**
 * Timeout in ms for writing this node's pub/sub subscriber counts to the log and seeing them executed locally. It also applies to the
 * linearizable read that confirms subscriptions if that write fails.
 */
const DEADLINE_MS = 5_000;

/**
 * Callback for a subscription change. Gets true at the log position where the change takes effect, or false if the cluster did not answer.
 */
export type ConfirmCallback = (isConfirmed: boolean) => void;

export interface AnnouncingServer {
  /** Returns true if this node can write its subscriber counts to the log now: it has a replica, and can reach the cluster. */
  readonly isEnabled: () => boolean;
  readonly address: () => Omit<ClientAddress, 'id'> | undefined;
}

/**
 * Shares this node's pub/sub subscriber counts with the other nodes by writing them to the log. One write is in flight at a time, and later
 * changes are batched into the next. Counts are totals, not increments, so a retry is harmless.
 */
export class SubscriberCountAnnouncer {
  readonly run = randomBytes(8).toString('hex');
  readonly #counts = new SubscriptionCounts();
  readonly #changed = { channels: new Set<string>(), patterns: new Set<string>() };
  #waiting: ConfirmCallback[] = [];
  #sequence = 0;
  #needsSync = true;
  #isDue = true;
  #isSending = false;
  #inFlight: { readonly sequence: number; readonly settle: ConfirmCallback } | undefined;

  constructor(
    private readonly node: string,
    private readonly client: StoreClient,
    private readonly server: AnnouncingServer,
  ) {}

  adjustCount(kind: Kind, name: string, change: 1 | -1): void {
    this.#counts.set(kind, name, this.#counts.get(kind, name) + change);
    this.#changed[kind].add(name);
    this.#isDue = true;
  }

  /**
   * Schedules all of this node's subscriber counts to be written to the log again. With `sync`, also asks the other nodes for their counts.
   */
  repeatAll(sync: boolean): void {
    for (const kind of KINDS) for (const name of this.#counts[kind].keys()) this.#changed[kind].add(name);
    this.#needsSync ||= sync;
    this.#isDue = true;
  }

  /**
   * Writes any changed pub/sub subscriber counts to the log. `confirm` is called once the change has taken effect or has failed, after the
   * callbacks of earlier calls.
   */
  flush(confirm?: ConfirmCallback): void {
    if (confirm !== undefined) this.#waiting.push(confirm);
    if (!this.#isSending && (this.#isDue || this.#waiting.length > 0)) void this.#sendAll();
  }

  /**
   * Called when the local replica has executed a log entry with this process's subscriber counts. If that is the update in flight, marks it
   * as successful.
   */
  onUpdateExecuted({ sequence }: PeerMessageOf<'subscriptions'>): void {
    if (this.#inFlight?.sequence === sequence) this.#inFlight.settle(true);
  }

  /**
   * Marks the subscriber-count update in flight as failed. Used when the local replica will never execute its log entry, for example after
   * skipping that entry by installing a snapshot.
   */
  failPendingUpdate(): void {
    this.#inFlight?.settle(false);
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true;
    // Continue in a microtask, so that this does not run within the replica's call stack, and synchronous changes are batched.
    await undefined;
    for (let isSent = true; this.#waiting.length > 0 || (isSent && this.#isDue);) {
      const waiting = this.#waiting;
      this.#waiting = [];
      const confirmAll: ConfirmCallback = (isConfirmed) => {
        for (const confirm of waiting) confirm(isConfirmed);
      };
      isSent = await this.#announce(() => confirmAll(true));
      // If the subscriber counts could not be written to the log, as when it refuses writes, confirm the waiting
      // subscriptions with a linearizable read. That proves that the local replica is up to date, which is all that subscribers need.
      if (!isSent && waiting.length > 0) confirmAll(await this.#read());
    }
    this.#isSending = false;
  }

  #read(): Promise<boolean> {
    return this.client.query([], { deadline: DEADLINE_MS }).then(
      () => true,
      () => false,
    );
  }

  async #announce(onExecuted: () => void): Promise<boolean> {
    const changes = KINDS.flatMap((kind) => Array.from(this.#changed[kind], (name) => [kind, name] as const));
    for (const kind of KINDS) this.#changed[kind].clear();
    const sync = this.#needsSync;
    this.#needsSync = this.#isDue = false;
    const payloads = this.#payloadsOf(changes);
    let isSent = this.server.isEnabled();
    for (const [i, payload] of payloads.entries())
      isSent &&= await this.#send(payload, sync && i === 0, i === payloads.length - 1 ? onExecuted : undefined);
    if (isSent) return true;
    // Queue the unsent changes for a retry. Omit zero counts if nothing was ever sent, because no other node then has a count to correct.
    for (const [kind, name] of changes) if (this.#sequence > 0 || this.#counts.get(kind, name) > 0) this.#changed[kind].add(name);
    this.#needsSync ||= sync;
    this.#isDue = true;
    return false;
  }

  #payloadsOf(changes: readonly (readonly [Kind, string])[]): readonly string[][] {
    const payloads: string[][] = [[]];
    let bytes = 0;
    for (const [kind, name] of changes) {
      if (bytes > 0 && bytes + name.length > LIMITS.batchBytes) {
        payloads.push([]);
        bytes = 0;
      }
      payloads.at(-1)!.push(kind, name, String(this.#counts.get(kind, name)));
      bytes += name.length + 32;
    }
    return payloads;
  }

  /**
   * Submits one update of the subscriber counts to the log, and resolves with true when the local replica has executed it. The reply to
   * `submit` is not enough: it may come earlier, from another replica.
   */
  #send(payload: readonly string[], sync: boolean, onExecuted?: () => void): Promise<boolean> {
    const { address } = this.server;
    const sequence = ++this.#sequence;
    return new Promise((resolve) => {
      const settle: ConfirmCallback = (isExecuted) => {
        if (this.#inFlight?.sequence !== sequence) return;
        this.#inFlight = undefined;
        clearTimeout(timeout);
        if (isExecuted) onExecuted?.();
        resolve(isExecuted);
      };
      const timeout = setTimeout(settle, DEADLINE_MS, false).unref();
      this.#inFlight = { sequence, settle };
      const requests = encodePeerMessage({
        type: 'subscriptions',
        node: this.node,
        run: this.run,
        sequence,
        sync,
        address: address(),
        payload,
      });
      this.client.submit(requests, { deadline: DEADLINE_MS }).catch(() => settle(false));
    });
  }
}
