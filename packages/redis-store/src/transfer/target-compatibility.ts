import { LIMITS } from '../server/limits.js';
import { MAX_REPLY_BYTES, MAX_VALUE_BYTES } from '../store/limits.js';
import type { Endpoint } from './endpoint.js';
import { commandsFor, type KeyData } from './key-data.js';

const FIELDS_PER_CALL = 1_000;
/** Upper bound on the bytes that the store's encoding adds to each word of a command (its name or an argument). */
const WORD_OVERHEAD_BYTES = 16;

/** Decides which keys of a source server the target supports. */
export class TargetCompatibility {
  private constructor(
    private readonly source: Endpoint,
    private readonly capabilities: Readonly<Record<'isStore' | 'hasCollections' | 'hasStreamCounters' | 'hasFieldExpiry', boolean>>,
  ) {}

  static async of(source: Endpoint, target: Endpoint): Promise<TargetCompatibility> {
    const info = await target.info();
    const absentKey = `redis-store-probe-${Math.random()}`;
    return new TargetCompatibility(source, {
      isStore: info.has('synod_node'),
      hasCollections: (await target.tryCall('LLEN', absentKey)) !== undefined,
      hasStreamCounters: Number.parseInt(info.get('redis_version') ?? '', 10) >= 7,
      hasFieldExpiry: (await source.tryCall('HPTTL', absentKey, 'FIELDS', '1', 'field')) !== undefined,
    });
  }

  /** Returns why the target server cannot store this key from the source, such as an unsupported type, or undefined if it can. */
  async unsupportedReason(key: string, data: KeyData): Promise<string | undefined> {
    const { isStore, hasCollections, hasStreamCounters } = this.capabilities;
    if (data.type === 'unknown') return `has the type ${data.value} of a Redis module`;
    if (data.type !== 'string' && data.type !== 'hash' && !hasCollections)
      return `is a ${data.type}, and the target has only strings and hashes (it runs epaxos)`;
    if (data.type === 'stream' && !hasStreamCounters) return 'is a stream, which needs Redis 7 or later as the target';
    if (data.type === 'hash' && (await this.#hasExpiringFields(key, [...data.value.keys()]))) return 'is a hash with fields that expire';
    return isStore ? unsupportedReasonInStore(key, data) : undefined;
  }

  async #hasExpiringFields(key: string, fields: readonly string[]): Promise<boolean> {
    for (let i = 0; this.capabilities.hasFieldExpiry && i < fields.length; i += FIELDS_PER_CALL) {
      const batch = fields.slice(i, i + FIELDS_PER_CALL);
      const times = await this.source.call<string[]>('HPTTL', key, 'FIELDS', String(batch.length), ...batch);
      if (times.some((time) => Number(time) >= 0)) return true;
    }
    return false;
  }
}

const unsupportedReasonInStore = (key: string, data: KeyData): string | undefined => {
  if (data.type === 'string' && data.value.startsWith('HYLL') && data.value.startsWith('\0\0\0', 5)) return 'is a HyperLogLog';
  if (data.expiresAt !== undefined && !Number.isSafeInteger(Number(data.expiresAt))) return 'has an expiry time of 2^53 ms or more';
  for (const words of commandsFor(key, data)) {
    if (words.length > LIMITS.words) return `has a stream entry with more than ${Math.floor((LIMITS.words - 3) / 2)} fields`;
    const bytes = words.reduce((sum, { length }) => sum + length + WORD_OVERHEAD_BYTES, 0);
    // Limit a stream entry to the max reply size: the store would accept a slightly larger one, but could not return it.
    const maxBytes = words[0] === 'XADD' ? MAX_REPLY_BYTES : LIMITS.commandBytes;
    if (bytes > maxBytes || words.some(({ length }) => length > MAX_VALUE_BYTES))
      return `has a name, value or element of more than ${MAX_VALUE_BYTES >> 20} MiB`;
  }
  return undefined;
};
