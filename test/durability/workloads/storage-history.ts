import assert from 'node:assert/strict';
import type { Storage } from '@synod/core/storage';
import { done, IDENTITY } from '../../support/storage.js';

/** The durable state that a storage has reported. */
export interface StorageAcknowledgment {
  readonly generation?: string;
  readonly position?: number;
  readonly checkpoint?: { readonly role: string; readonly covers: number };
  /** Set once the storage has finished its background work too. */
  readonly isIdle?: true;
  /** The role of each record that is about to be appended from position `from`. This promises nothing. */
  readonly appending?: { readonly from: number; readonly roles: readonly string[] };
}

export interface StorageState {
  readonly generation: string;
  readonly position: number;
  readonly roles: ReadonlyMap<string, { readonly covers: number | undefined; readonly positions: readonly number[] }>;
}

/** Every record and chunk is filled with this text. */
export const FILLER = 'payload.';
const CHUNKS_PER_CHECKPOINT = 6;

/** Returns data that states its own log position and size, so that recovery needs no copy of it. */
const payload = (position: number, bytes: number): Buffer => Buffer.from(`${position} ${bytes} `.padEnd(bytes, FILLER));

const positionIn = (data: Uint8Array): number => {
  const [position = 0, bytes = 0] = Buffer.from(data).toString().split(' ', 2).map(Number);
  assert(payload(position, bytes).equals(data), 'recovery returned data that was never written');
  return position;
};

/** Calls a storage, and acknowledges each call that completes. */
export class StorageClient {
  #position = 0;

  constructor(
    private readonly storage: Storage,
    private readonly acknowledge: (acknowledgment: StorageAcknowledgment) => void,
  ) {}

  async open(): Promise<void> {
    const { generation, position } = await done(this.storage.open(IDENTITY));
    this.#position = position;
    this.acknowledge({ generation, position });
  }

  /** Appends one batch, with a record of `bytes` bytes for each role. */
  async append(bytes: number, ...roles: string[]): Promise<void> {
    const from = this.#position;
    this.acknowledge({ appending: { from, roles } });
    await done(this.storage.append(roles.map((role, i) => ({ role, bytes: payload(from + i, bytes) }))));
    this.#position += roles.length;
    this.acknowledge({ position: this.#position });
  }

  async checkpoint(role: string, chunkBytes: number, source: 'array' | 'iterator' = 'array'): Promise<void> {
    const covers = this.#position;
    const chunks = Array.from({ length: CHUNKS_PER_CHECKPOINT }, () => payload(covers, chunkBytes));
    await done(this.storage.checkpoint(role, covers, source === 'array' ? chunks : chunks.values()));
    this.acknowledge({ checkpoint: { role, covers } });
  }

  async close(): Promise<void> {
    await done(this.storage.close());
  }
}

export const recoverStorage = async (storage: Storage): Promise<StorageState> => {
  const { generation, position, roles } = await done(storage.open({ ...IDENTITY, newGeneration: 'after the power failure' }));
  try {
    const found = [...roles].map(([role, { checkpoint, records }]) => {
      const chunks = checkpoint && [...checkpoint].map(positionIn);
      if (chunks) assert.deepEqual(chunks, Array(CHUNKS_PER_CHECKPOINT).fill(chunks[0]), `the checkpoint of ${role} is incomplete`);
      return [role, { covers: chunks?.[0], positions: [...records].map(positionIn) }] as const;
    });
    return { generation, position, roles: new Map(found) };
  } finally {
    await done(storage.close());
  }
};

export const checkStorage = (state: StorageState, acknowledged: readonly StorageAcknowledgment[]): void => {
  const log: string[] = [];
  for (const { generation = state.generation, position = 0, checkpoint, appending } of acknowledged) {
    assert.equal(state.generation, generation, 'the identity is lost');
    assert(state.position >= position, `${position} records were acknowledged, and ${state.position} are left`);
    if (checkpoint) assert((state.roles.get(checkpoint.role)?.covers ?? -1) >= checkpoint.covers, 'an acknowledged checkpoint is lost');
    if (appending) log.splice(appending.from, log.length, ...appending.roles);
  }
  assert(state.position <= log.length, 'recovery returned records that were never appended');
  for (const role of new Set([...log, ...state.roles.keys()])) {
    const { covers = 0, positions = [] } = state.roles.get(role) ?? {};
    const expected = log.flatMap((owner, at) => (owner === role && at >= covers && at < state.position ? [at] : []));
    assert.deepEqual(positions, expected, `records of ${role} are missing`);
  }
};
