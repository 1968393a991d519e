import type { Container } from 'inversify';
import { BackupWriter } from '../encoding/backup-writer.js';
import { concatBytes } from '../encoding/concat-bytes.js';
import { surplusStates } from '../replication/divergence/saved-state-retention.js';
import type { ReplacedState, StateArchive } from '../replication/divergence/state-archive.js';
import { retryIfBlockedSync } from '../storage/retry-if-blocked.js';
import { GROUP_NAME, NODE_IDENTITY, STORAGE } from '../wiring/injection-tokens.js';
import { PROTOCOL } from '../wiring/protocol.js';
import { builtin, removeDirectory, syncDirectory, syncPath } from '../wiring/state-directories.js';

/** The suffix of a group's directory, and the number of states that it keeps. Routine catch-ups must not displace a disputed state. */
const DISPUTED = { suffix: 'replaced', maxStates: 5 };
const OUTDATED = { suffix: 'outdated', maxStates: 3 };
/** Max size in bytes of a fragment of the backup, and of a part that is encrypted. */
const MAX_PART_BYTES = 64 * 1024;
/** Number of parts that one step writes and syncs. */
const PARTS_PER_STEP = 16;

const FILE_NAME = /^slot-(\d+)(-\d+)?\.backup$/;

/** Saves replaced states as backups of one group, which `readData` and `restoreNode` open. An encrypted storage encrypts them. */
export class BackupArchive implements StateArchive {
  /** `container` is the group's. */
  constructor(private readonly container: Container) {}

  get isAvailable(): boolean {
    return this.#root !== undefined;
  }

  get #root(): string | undefined {
    const storage = this.container.get(STORAGE, { optional: true });
    return storage?.savedStates?.directory ?? storage?.stateDirectory;
  }

  *save(state: ReplacedState, wallClockMs: number): Generator<void, string> {
    const fs = builtin('node:fs');
    const { suffix, maxStates } = state.isDisputed ? DISPUTED : OUTDATED;
    const directory = `${this.#root}/${this.container.get(GROUP_NAME)}@${suffix}`;
    const partial = `${directory}/partial`;
    fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
    removeDirectory(partial);
    let path = `${directory}/slot-${state.next}.backup`;
    for (let i = 2; fs.existsSync(path); i++) path = `${directory}/slot-${state.next}-${i}.backup`;
    try {
      yield* this.#write(partial, partsOf(this.#encode(state, wallClockMs)));
      fs.utimesSync(partial, new Date(wallClockMs), new Date(wallClockMs));
      retryIfBlockedSync(() => fs.renameSync(partial, path));
    } finally {
      removeDirectory(partial);
    }
    for (const each of [directory, `${directory}/..`, `${directory}/../..`]) syncDirectory(each);
    const saved = fs.readdirSync(directory).flatMap((name) => {
      const [file, slot] = [`${directory}/${name}`, FILE_NAME.exec(name)?.[1]];
      return slot === undefined || file === path ? [] : [{ file, slot: Number(slot), savedAt: fs.statSync(file).mtimeMs }];
    });
    saved.sort((a, b) => a.slot - b.slot || a.savedAt - b.savedAt);
    for (const { file } of surplusStates([...saved, { file: path, savedAt: wallClockMs }], maxStates)) removeDirectory(file);
    return path;
  }

  *#write(path: string, parts: Iterable<Uint8Array>): Generator<void> {
    const { savedStates } = this.container.get(STORAGE);
    let index = 0;
    for (const part of parts) {
      const bytes = savedStates === undefined ? part : yield* awaited(savedStates.encrypt(part, index));
      builtin('node:fs').appendFileSync(path, bytes, { mode: 0o600 });
      if (++index % PARTS_PER_STEP > 0 && part.length > 0) continue;
      syncPath(path, 'r+');
      if (part.length > 0) yield;
    }
  }

  *#encode({ next, logTime, chunks }: ReplacedState, time: number): Generator<Uint8Array> {
    const { cluster, self: node } = this.container.get(NODE_IDENTITY);
    const [group, { name: protocol }] = [this.container.get(GROUP_NAME), this.container.get(PROTOCOL)];
    const writer = new BackupWriter();
    yield writer.encode({ kind: 'header', metadata: { cluster, node, time: Math.floor(time), groups: [group] }, isEncrypted: false });
    yield writer.encode({ kind: 'group', group: { name: group, protocol, role: 'learner', next, logTime: Math.floor(logTime) } });
    for (const chunk of chunks()) {
      let end = 0;
      do {
        const fragment = chunk.subarray(end, (end += MAX_PART_BYTES));
        yield writer.encode({ kind: 'state', bytes: fragment, ends: end >= chunk.length });
      } while (end < chunk.length);
    }
    yield writer.encode({ kind: 'end', founding: new Uint8Array(0) });
  }
}

/** Regroups bytes into parts of `MAX_PART_BYTES`, followed by the rest and by an empty part. */
function* partsOf(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
  let rest: Uint8Array = new Uint8Array(0);
  for (const chunk of chunks)
    for (rest = concatBytes([rest, chunk]); rest.length > MAX_PART_BYTES; rest = rest.subarray(MAX_PART_BYTES))
      yield rest.subarray(0, MAX_PART_BYTES);
  yield* [rest, new Uint8Array(0)];
}

/** Yields until a promise has settled. */
function* awaited(bytes: Uint8Array | Promise<Uint8Array>): Generator<void, Uint8Array> {
  if (!(bytes instanceof Promise)) return bytes;
  const settled: { value?: Uint8Array; error?: unknown } = {};
  bytes.then(
    (value) => (settled.value = value),
    (error) => (settled.error = error),
  );
  while (settled.value === undefined && settled.error === undefined) yield;
  if (settled.value === undefined) throw settled.error;
  return settled.value;
}
