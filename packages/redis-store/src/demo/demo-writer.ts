import { setTimeout as sleep } from 'node:timers/promises';
import type { ListenAddress } from '@synod/run/internal/settings';
import type { Redis } from 'ioredis';
import { oneShotClient } from '../cluster/redis-info-client.js';
import type { WriteHistory } from './write-history.js';

/** Reply timeout in ms, after which a writer abandons a node. The node itself replies -TIMEOUT after 5 s. */
const REPLY_TIMEOUT_MS = 7_000;
/** Delay in ms before a writer tries another node. */
const RETRY_DELAY_MS = 20;

/**
 * Writes one key after another through a real Redis client, and records each outcome. After a refusal or a lost connection it retries the
 * key at another node. After a -TIMEOUT reply it moves on to the next key.
 */
export class DemoWriter {
  #stopped = false;
  readonly done: Promise<void>;

  constructor(
    private readonly name: string,
    private readonly addresses: readonly ListenAddress[],
    private readonly journal: WriteHistory,
    private nextAddress: number,
    /** Delay in ms between writes. */
    private readonly thinkTimeMs = 0,
  ) {
    this.done = this.#run();
  }

  stop(): Promise<void> {
    this.#stopped = true;
    return this.done;
  }

  async #run(): Promise<void> {
    let written = 0;
    while (!this.#stopped) {
      const redis = oneShotClient(this.addresses[this.nextAddress++ % this.addresses.length]!);
      try {
        await redis.connect();
        while (!this.#stopped && (await this.#write(redis, `${this.name}:${written}`))) {
          written++;
          if (this.thinkTimeMs > 0) await sleep(this.thinkTimeMs);
        }
      } catch {
        // This node is unreachable, so try the next one.
      } finally {
        redis.disconnect();
      }
      await sleep(RETRY_DELAY_MS);
    }
  }

  /**
   * Writes one key, and returns true to continue at this node with the next key. Each write also increments a counter, which exposes
   * duplicates.
   */
  async #write(redis: Redis, key: string): Promise<boolean> {
    const sentAt = performance.now();
    let timer: NodeJS.Timeout | undefined;
    try {
      const timeout = new Promise<never>((_, reject) => {
        timer = setTimeout(() => reject(new Error('no reply')), REPLY_TIMEOUT_MS);
      });
      const replies = await Promise.race([redis.multi().set(key, key).incr('count').exec(), timeout]);
      const failure = replies?.find(([error]) => error !== null)?.[0];
      if (failure) throw failure;
      this.journal.acknowledged(key, sentAt);
      return true;
    } catch (error) {
      if (/^(UNAVAILABLE|MISCONF|EXECABORT)/.test((error as Error).message)) {
        this.journal.refusals++;
        return false;
      }
      this.journal.unknownKeys.push(key);
      // The outcome is unknown. After a -TIMEOUT the connection still works, so stay at this node.
      return /^TIMEOUT/.test((error as Error).message);
    } finally {
      clearTimeout(timer);
    }
  }
}
