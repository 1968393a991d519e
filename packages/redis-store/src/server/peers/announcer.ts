import { randomBytes } from 'node:crypto';
import { KINDS, type Kind, SubscriptionCounts } from '../../store/subscription-counts.js';
import type { StoreClient } from '../backend.js';
import { LIMITS } from '../limits.js';
import type { ClientAddress } from '../settings.js';
import { encodePeerMessage, type PeerMessageOf } from './peer-channel.js';

/** Timeout for the local replica to execute an announcement, and for the fallback read if that fails. */
const DEADLINE_MS = 5_000;

/**
 * Callback for a subscription change. Gets true at the log position where the change takes effect, or false if the cluster did not answer.
 */
export type ConfirmCallback = (isConfirmed: boolean) => void;

export interface AnnouncerOptions {
  readonly node: string;
  readonly client: StoreClient;
  /** Returns true if the log accepts announcements. */
  readonly isEnabled: () => boolean;
  /** Returns the current format of the log. */
  readonly format: () => number;
  readonly address: () => Omit<ClientAddress, 'id'> | undefined;
}

/**
 * Writes the subscriber counts of this node to the log. One announcement is in flight at a time, and the changes that arrive meanwhile
 * are batched into the next. Counts are absolute, so a retry is harmless.
 */
export class Announcer {
  readonly run = randomBytes(8).toString('hex');
  readonly #counts = new SubscriptionCounts();
  readonly #changed = { channels: new Set<string>(), patterns: new Set<string>() };
  #waiting: ConfirmCallback[] = [];
  #sequence = 0;
  #needsSync = true;
  #isDue = true;
  /** The format of the log at the last `flush`. */
  #format = 0;
  #isSending = false;
  #inFlight: { readonly sequence: number; readonly settle: ConfirmCallback } | undefined;

  constructor(private readonly options: AnnouncerOptions) {}

  count(kind: Kind, name: string, change: 1 | -1): void {
    this.#counts.set(kind, name, this.#counts.get(kind, name) + change);
    this.#changed[kind].add(name);
    this.#isDue = true;
  }

  /** Marks all counts to be announced again. With `sync`, also asks the other nodes for their counts. */
  repeatAll(sync: boolean): void {
    for (const kind of KINDS) for (const name of this.#counts[kind].keys()) this.#changed[kind].add(name);
    this.#needsSync ||= sync;
    this.#isDue = true;
  }

  /** Sends any pending announcement. `confirm` callbacks run in the order in which they were passed. */
  flush(confirm?: ConfirmCallback): void {
    const format = this.options.format();
    // The replicated state ignores announcements from before an upgrade.
    if (format !== this.#format) this.repeatAll(false);
    this.#format = format;
    if (confirm !== undefined) this.#waiting.push(confirm);
    if (!this.#isSending && (this.#isDue || this.#waiting.length > 0)) void this.#sendAll();
  }

  /** Records that the local replica has executed an announcement of this process. */
  executed({ sequence }: PeerMessageOf<'subscriptions'>): void {
    if (this.#inFlight?.sequence === sequence) this.#inFlight.settle(true);
  }

  /** Fails the announcement in flight, because the replica will not report it, for example if a snapshot contains it. */
  abort(): void {
    this.#inFlight?.settle(false);
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true;
    // Yield to leave the replica's call stack, and to batch the changes of this turn.
    await undefined;
    for (let isSent = true; this.#waiting.length > 0 || (isSent && this.#isDue); ) {
      const waiting = this.#waiting;
      this.#waiting = [];
      const confirmAll: ConfirmCallback = (isConfirmed) => {
        for (const confirm of waiting) confirm(isConfirmed);
      };
      isSent = await this.#announce(() => confirmAll(true));
      // The log may refuse writes or have an old format. A read proves that the replica is current, which is all that subscribers need.
      if (!isSent && waiting.length > 0) confirmAll(await this.#read());
    }
    this.#isSending = false;
  }

  #read(): Promise<boolean> {
    return this.options.client.query([], { deadline: DEADLINE_MS }).then(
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
    let isSent = this.options.isEnabled();
    for (const [i, payload] of payloads.entries())
      isSent &&= await this.#send(payload, sync && i === 0, i === payloads.length - 1 ? onExecuted : undefined);
    if (isSent) return true;
    // Before the first announcement no other node has a count that must be corrected to zero.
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
   * Submits one announcement, and resolves with true when the local replica has executed it. The reply to `submit` is not enough: it may
   * come earlier, from another replica.
   */
  #send(payload: readonly string[], sync: boolean, onExecuted?: () => void): Promise<boolean> {
    const { node, client, address, format } = this.options;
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
      const requests = encodePeerMessage(
        { type: 'subscriptions', node, run: this.run, sequence, sync, address: address(), payload },
        format(),
      );
      client.submit(requests, { deadline: DEADLINE_MS }).catch(() => settle(false));
    });
  }
}
