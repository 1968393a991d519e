import { setImmediate } from 'node:timers/promises';
import { deserialize, serialize } from 'node:v8';
import { crc32 } from 'node:zlib';
import { StorageError } from 'synod';
import {
  awaitLast,
  type Disk,
  type DiskFile,
  defineStorage,
  type LogRecord,
  type StorageDriver,
  type StorageHost,
  type StorageOwner,
} from 'synod/core/storage';
import { NodeDisk } from 'synod/storage-file';

type Role = { checkpoint?: Uint8Array[]; records: { position: number; bytes: Uint8Array }[] };
/** The full state of the storage, stored in the first frame. Every other frame is a batch of records. */
type StoredState = StorageOwner & { position: number; roles: Map<string, Role> };

const [FILE, TEMPORARY_FILE, HEADER_BYTES] = ['data', 'data.next', 12];

const add = (stored: StoredState, batch: readonly LogRecord[]): void => {
  for (const { role, bytes } of batch) {
    const found = stored.roles.get(role) ?? { records: [] };
    found.records.push({ position: stored.position++, bytes });
    stored.roles.set(role, found);
  }
};

/** Frame header: the length and checksum of the contents, and a checksum of both and the offset, so that a stray copy is invalid. */
const frame = (at: number, contents: unknown): Buffer => {
  const body = serialize(contents);
  const bytes = Buffer.concat([Buffer.alloc(HEADER_BYTES), body]);
  bytes.writeUInt32BE(body.length, 0);
  bytes.writeUInt32BE(crc32(body), 4);
  bytes.writeUInt32BE(crc32(bytes.subarray(0, 8), at >>> 0), 8);
  return bytes;
};

const bodyAt = (bytes: Buffer, at: number): Buffer | undefined => {
  if (at + HEADER_BYTES > bytes.length || crc32(bytes.subarray(at, at + 8), at >>> 0) !== bytes.readUInt32BE(at + 8)) return undefined;
  const body = bytes.subarray(at + HEADER_BYTES, at + HEADER_BYTES + bytes.readUInt32BE(at));
  return crc32(body) === bytes.readUInt32BE(at + 4) ? body : undefined;
};

/**
 * Returns the state, and the end of the last complete frame. An incomplete frame is the last batch, torn by a crash, unless a complete one
 * follows it. Damage to the very last batch looks the same: `synod/storage-file` writes a mark after it.
 */
const parse = (bytes: Buffer): { stored: StoredState; end: number } => {
  const damaged = (at: number) => new StorageError('DAMAGED_LOG', `${FILE} is damaged at byte ${at}: acknowledged records are lost`);
  const first = bodyAt(bytes, 0);
  // The file was renamed only once it was complete.
  if (first === undefined) throw damaged(0);
  const stored: StoredState = deserialize(first);
  let end = HEADER_BYTES + first.length;
  for (let body = bodyAt(bytes, end); body; body = bodyAt(bytes, end)) {
    add(stored, deserialize(body));
    end += HEADER_BYTES + body.length;
  }
  for (let at = end + 1; at < bytes.length; at++) if (bodyAt(bytes, at)) throw damaged(end);
  return { stored, end };
};

/** Keeps everything in memory and in one file: the state at the last checkpoint, then a frame for each batch. */
export const oneFileDriver = (disk: Disk, host: StorageHost): StorageDriver => {
  let isLocked = false;
  let file: DiskFile;
  let stored: StoredState;
  let end = 0;
  /** Appends and checkpoints may overlap, but share the file, so they take turns. */
  let queue = Promise.resolve();
  const inTurn = (write: () => Promise<void>) => (queue = queue.then(write));

  /** Writes a new file, and makes it durable before it replaces the old one. */
  const rewrite = async (state: StoredState): Promise<void> => {
    if ((await awaitLast(disk.list())).includes(TEMPORARY_FILE)) await awaitLast(disk.remove(TEMPORARY_FILE));
    const replaced = file;
    file = await awaitLast(disk.open(TEMPORARY_FILE, 'create'));
    if (replaced) await awaitLast(replaced.close());
    const bytes = frame(0, state);
    await awaitLast(file.writeDurably(0, bytes));
    await awaitLast(disk.rename(TEMPORARY_FILE, FILE));
    await awaitLast(disk.syncDirectory());
    [stored, end] = [state, bytes.length];
  };

  return {
    async lock() {
      isLocked = await awaitLast(disk.lock(host.fail));
      if (!isLocked) throw new StorageError('STORAGE_LOCKED', 'another storage has this directory open; stop it first');
      if (!(await awaitLast(disk.list())).includes(FILE)) return undefined;
      file = await awaitLast(disk.open(FILE, 'existing'));
      const { buffer, byteOffset, length } = await awaitLast(file.read(0, file.size));
      ({ stored, end } = parse(Buffer.from(buffer, byteOffset, length)));
      return stored;
    },
    create: (owner) => rewrite({ ...owner, position: 0, roles: new Map() }),
    async load() {
      // The writes of a crashed process are visible, but neither the contents nor the directory entry need be on disk yet.
      await awaitLast(file.sync());
      await awaitLast(disk.syncDirectory());
      const roles = [...stored.roles];
      return {
        // The file does not store `covers`. A checkpoint covers everything before its role's first remaining record.
        checkpoints: roles.flatMap(([role, { checkpoint, records }]) =>
          checkpoint ? [{ role, covers: records[0]?.position ?? stored.position, chunks: checkpoint }] : [],
        ),
        records: roles.flatMap(([role, { records }]) => records.map((record) => ({ role, ...record }))),
      };
    },
    append: (records) =>
      inTurn(async () => {
        // Remove a batch that a crash has torn, so that none of its sectors can become part of a later frame.
        if (file.size > end) {
          await awaitLast(file.truncate(end));
          await awaitLast(file.sync());
        }
        const bytes = frame(end, records);
        await awaitLast(file.writeDurably(end, bytes));
        end += bytes.length;
        add(stored, records);
      }),
    async checkpoint(role, covers, chunks) {
      const checkpoint: Uint8Array[] = [];
      for (const chunk of chunks) {
        checkpoint.push(chunk);
        await setImmediate();
      }
      await inTurn(() => {
        const records = (stored.roles.get(role)?.records ?? []).filter(({ position }) => position >= covers);
        return rewrite({ ...stored, roles: new Map(stored.roles).set(role, { checkpoint, records }) });
      });
    },
    async close() {
      try {
        if (file) await awaitLast(file.close());
      } finally {
        if (isLocked) await awaitLast(disk.unlock());
      }
    },
  };
};

export const oneFileStorage = ({ directory }: { readonly directory: string }) =>
  defineStorage((host) => oneFileDriver(new NodeDisk(directory), host));
