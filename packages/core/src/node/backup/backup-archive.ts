import type { Container } from 'inversify';
import type { ReplacedState, StateArchive } from '../../replication/divergence/state-archive.js';
import { GROUP_NAME, NODE_IDENTITY, STORAGE } from '../../wiring/injection-tokens.js';
import { PROTOCOL } from '../../wiring/protocol.js';
import { builtin } from '../../wiring/state-directories.js';
import { BackupWriter } from './backup-writer.js';

/** Number of states that are kept for each group. */
const MAX_SAVED_STATES = 2;
/** Max size in bytes of the fragment that one step writes. */
const MAX_FRAGMENT_BYTES = 256 * 1024;

const FILE_NAME = /^slot-(\d+)\.backup$/;

/**
 * Saves replaced states as backups of one group, which `readData` opens. The files are not encrypted, and so need the storage's state
 * directory, which an encrypted storage does not offer. Recovery does not depend on them, so they are not synced.
 */
export class BackupArchive implements StateArchive {
  /** `container` is the group's. */
  constructor(private readonly container: Container) {}

  *save(state: ReplacedState, wallClockMs: number): Generator<void, string> {
    const { stateDirectory } = this.container.get(STORAGE);
    if (stateDirectory === undefined) throw new Error('its storage has no directory for unencrypted files');
    const fs = builtin('node:fs');
    const directory = `${stateDirectory}/${this.container.get(GROUP_NAME)}@replaced`;
    const [partial, path] = [`${directory}/partial`, `${directory}/slot-${state.next}.backup`];
    const remove = (file: string): void => fs.rmSync(file, { recursive: true, force: true });
    fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
    remove(partial);
    try {
      for (const part of this.#encode(state, wallClockMs)) yield fs.appendFileSync(partial, part);
      fs.renameSync(partial, path);
    } finally {
      remove(partial);
    }
    const slots = fs.readdirSync(directory).flatMap((name) => FILE_NAME.exec(name)?.[1] ?? []);
    for (const slot of slots.sort((a, b) => Number(b) - Number(a)).slice(MAX_SAVED_STATES)) remove(`${directory}/slot-${slot}.backup`);
    return path;
  }

  *#encode({ next, logTime, chunks }: ReplacedState, time: number): Generator<Uint8Array> {
    const { cluster, self: node } = this.container.get(NODE_IDENTITY);
    const [group, { name: protocol }] = [this.container.get(GROUP_NAME), this.container.get(PROTOCOL)];
    const writer = new BackupWriter();
    yield writer.encodeHeader({ cluster, node, time: Math.floor(time), groups: [group] });
    yield writer.encodeGroup({ name: group, protocol, role: 'learner', next, logTime: Math.floor(logTime) });
    for (const chunk of chunks()) {
      let end = 0;
      do {
        const fragment = chunk.subarray(end, (end += MAX_FRAGMENT_BYTES));
        yield writer.encodeStateFragment(fragment, end >= chunk.length);
      } while (end < chunk.length);
    }
    yield writer.encodeTrailer();
  }
}
