import { LIMITS } from '../server/limits.js';
import { RULES_2_FORMAT } from '../store/format.js';
import { MAX_REPLY_BYTES, MAX_VALUE_BYTES } from '../store/limits.js';
import type { Endpoint } from './endpoint.js';
import { commandsFor, type KeyData } from './keys.js';
import { hasSafeIds } from './streams.js';

const FIELDS_PER_CALL = 1_000;
/** Upper bound on the bytes that the encoding of a command adds to each word. */
const WORD_OVERHEAD_BYTES = 16;

/** Decides which keys of a source server the target supports. */
export class Compatibility {
  private constructor(
    private readonly source: Endpoint,
    private readonly facts: Readonly<Record<'isStore' | 'hasCollections' | 'hasWideIds' | 'hasStreamCounters' | 'hasFieldExpiry', boolean>>,
  ) {}

  static async of(source: Endpoint, target: Endpoint): Promise<Compatibility> {
    const info = await target.info();
    const absentKey = `redis-store-probe-${Math.random()}`;
    return new Compatibility(source, {
      isStore: info.has('synod_node'),
      hasCollections: (await target.tryCall('LLEN', absentKey)) !== undefined,
      hasWideIds: !info.has('synod_node') || Number(info.get('synod_format')) >= RULES_2_FORMAT,
      hasStreamCounters: Number.parseInt(info.get('redis_version') ?? '', 10) >= 7,
      hasFieldExpiry: (await source.tryCall('HPTTL', absentKey, 'FIELDS', '1', 'field')) !== undefined,
    });
  }

  /** Returns the reason why the key cannot be copied, or undefined if it can. */
  async obstacle(key: string, data: KeyData): Promise<string | undefined> {
    const { isStore, hasCollections, hasWideIds, hasStreamCounters } = this.facts;
    if (data.type === 'unknown') return `has the type ${data.value} of a Redis module`;
    if (data.type !== 'string' && data.type !== 'hash' && !hasCollections)
      return `is a ${data.type}, and the target has only strings and hashes (it runs epaxos, or needs SYNOD UPGRADE)`;
    if (data.type === 'stream' && !hasStreamCounters) return 'is a stream, which needs Redis 7 or later as the target';
    if (data.type === 'stream' && !hasWideIds && !hasSafeIds(data.value))
      return 'is a stream with an id of 2^53 or more, which needs SYNOD UPGRADE';
    if (data.type === 'hash' && (await this.#hasExpiringFields(key, [...data.value.keys()]))) return 'is a hash with fields that expire';
    return isStore ? obstacleInStore(key, data) : undefined;
  }

  async #hasExpiringFields(key: string, fields: readonly string[]): Promise<boolean> {
    for (let i = 0; this.facts.hasFieldExpiry && i < fields.length; i += FIELDS_PER_CALL) {
      const some = fields.slice(i, i + FIELDS_PER_CALL);
      const times = await this.source.call<string[]>('HPTTL', key, 'FIELDS', String(some.length), ...some);
      if (times.some((time) => Number(time) >= 0)) return true;
    }
    return false;
  }
}

const obstacleInStore = (key: string, data: KeyData): string | undefined => {
  if (data.type === 'string' && data.value.startsWith('HYLL') && data.value.startsWith('\0\0\0', 5)) return 'is a HyperLogLog';
  if (data.expiresAt !== undefined && !Number.isSafeInteger(Number(data.expiresAt))) return 'has an expiry time of 2^53 ms or more';
  for (const words of commandsFor(key, data)) {
    if (words.length > LIMITS.words) return `has a stream entry with more than ${Math.floor((LIMITS.words - 3) / 2)} fields`;
    const bytes = words.reduce((sum, { length }) => sum + length + WORD_OVERHEAD_BYTES, 0);
    // The store would accept a slightly larger stream entry, but could not return it.
    const maxBytes = words[0] === 'XADD' ? MAX_REPLY_BYTES : LIMITS.commandBytes;
    if (bytes > maxBytes || words.some(({ length }) => length > MAX_VALUE_BYTES))
      return `has a name, value or element of more than ${MAX_VALUE_BYTES >> 20} MiB`;
  }
  return undefined;
};
