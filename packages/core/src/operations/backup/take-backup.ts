import { GroupRefusedError } from '../../cluster/catalog/change-status.js';
import { type BootstrapSet, bootstrapSetField } from '../../cluster/identity/founding-nodes.js';
import { type BackupMetadata, BackupWriter } from '../../encoding/backup-writer.js';
import { encodeField } from '../../encoding/field-bytes.js';
import { ConfigurationError, RefusedError } from '../../errors.js';
import type { GivesState } from '../../storage/snapshot-stream-interface.js';
import type { Protocol } from '../../wiring/protocol.js';

/** Max time in ms to wait for the cluster to report a group's current log position. */
const LOG_POSITION_TIMEOUT_MS = 10_000;

export interface BackupSource {
  readonly name: string;
  readonly protocol: Pick<Protocol, 'name' | 'givesState'>;
  readonly client: unknown;
}

/** Streams a backup of these groups, producing the bytes on demand. See `Node.backup`. */
export async function* takeBackup(
  metadata: BackupMetadata,
  bootstrapSet: BootstrapSet | undefined,
  groups: readonly BackupSource[],
): AsyncGenerator<Uint8Array, void, undefined> {
  const unsupported = groups.filter(({ protocol }) => protocol.givesState !== true);
  if (unsupported.length > 0) throw noBackupError(unsupported, groups);
  const sources = groups.map(({ name, protocol, client }) => ({ name, protocol: protocol.name, source: client as GivesState }));
  // Get every group's position before the first byte, so that an unavailable group fails the call early, and the backup of each group
  // includes all commands acknowledged so far.
  const positions = await Promise.all(
    sources.map(({ name, source }) => source.reached(LOG_POSITION_TIMEOUT_MS).catch((error) => rethrowForGroup(name, error))),
  );
  const writer = new BackupWriter();
  yield writer.encodeHeader(metadata);
  for (const [i, { name, protocol, source }] of sources.entries()) {
    let hasWrittenHeader = false;
    try {
      for await (const { next, logTime, bytes, ends } of source.state(positions[i] as number)) {
        if (!hasWrittenHeader) yield writer.encodeGroup({ name, protocol, role: source.stateOf, next, logTime });
        hasWrittenHeader = true;
        yield writer.encodeStateFragment(bytes, ends);
      }
    } catch (error) {
      rethrowForGroup(name, error);
    }
  }
  yield writer.encodeTrailer(bootstrapSet && encodeField(bootstrapSetField, bootstrapSet));
}

const rethrowForGroup = (group: string, error: unknown): never => {
  throw error instanceof RefusedError ? new GroupRefusedError(group, error) : error;
};

const noBackupError = (unsupported: readonly BackupSource[], all: readonly BackupSource[]): ConfigurationError => {
  const others = all.filter((group) => !unsupported.includes(group)).map(({ name }) => name);
  const named = unsupported.map(({ name, protocol }) => `${name} (${protocol.name})`).join(', ');
  return new ConfigurationError(
    'NO_BACKUP_OF_GROUP',
    `cannot back up ${named} while the node is running: only replicated logs support online backups. ${others.length > 0 ? `Back up the other groups by name (${others.join(', ')}). For the rest, stop` : 'Stop'} all nodes, and copy their directories`,
  );
};
