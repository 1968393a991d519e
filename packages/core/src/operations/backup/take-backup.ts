import { GroupRefusedError } from '../../cluster/catalog/change-status.js';
import type { ClusterDescription } from '../../cluster/catalog/describe-cluster.js';
import { type BootstrapSet, bootstrapSetField } from '../../cluster/identity/founding-nodes.js';
import { type BackupCipher, encryptStates } from '../../encoding/backup-encryption.js';
import { type BackupMetadata, type BackupPart, encodeBackup } from '../../encoding/backup-writer.js';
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

export interface BackupRequest {
  readonly origin: Pick<BackupMetadata, 'cluster' | 'node' | 'time'>;
  readonly bootstrapSet: BootstrapSet | undefined;
  readonly groups: readonly BackupSource[];
  /** True unless the caller has selected the groups. */
  readonly isWholeCluster: boolean;
  readonly cipher: BackupCipher | undefined;
  describeCluster(): Promise<ClusterDescription>;
}

/** Streams a backup, producing the bytes on demand. See `Node.backup`. */
export const takeBackup = (request: BackupRequest): AsyncIterable<Uint8Array> =>
  encodeBackup(request.cipher === undefined ? partsOf(request) : encryptStates(partsOf(request), request.cipher));

async function* partsOf({ origin, bootstrapSet, groups, isWholeCluster, describeCluster }: BackupRequest): AsyncGenerator<BackupPart> {
  const unsupported = groups.filter(({ protocol }) => protocol.givesState !== true);
  if (unsupported.length > 0) throw noBackupError(unsupported, groups);
  const sources = groups.map(({ name, protocol, client }) => ({ name, protocol: protocol.name, source: client as GivesState }));
  // Get every group's position before the first byte, so that an unavailable group fails the call early, and the backup of each group
  // includes all commands acknowledged so far.
  const positions = await Promise.all(
    sources.map(({ name, source }) => source.reached(LOG_POSITION_TIMEOUT_MS).catch((error) => rethrowForGroup(name, error))),
  );
  const cluster = await describeCluster();
  const elsewhere = [...cluster.groups].filter(([name]) => !groups.some((group) => group.name === name));
  if (isWholeCluster && elsewhere.length > 0) throw groupsElsewhereError(origin.node, elsewhere);
  yield { kind: 'header', metadata: { ...origin, groups: [...cluster.groups.keys()], members: cluster.members }, isEncrypted: false };
  for (const [i, { name, protocol, source }] of sources.entries()) {
    let hasWrittenHeader = false;
    try {
      for await (const { next, logTime, bytes, ends } of source.state(positions[i] as number)) {
        if (!hasWrittenHeader) yield { kind: 'group', group: { name, protocol, role: source.stateOf, next, logTime } };
        hasWrittenHeader = true;
        yield { kind: 'state', bytes, ends };
      }
    } catch (error) {
      rethrowForGroup(name, error);
    }
  }
  yield { kind: 'end', founding: bootstrapSet === undefined ? new Uint8Array(0) : encodeField(bootstrapSetField, bootstrapSet) };
}

const rethrowForGroup = (group: string, error: unknown): never => {
  throw error instanceof RefusedError ? new GroupRefusedError(group, error) : error;
};

const groupsElsewhereError = (node: string, groups: readonly (readonly [name: string, members: readonly string[]])[]): ConfigurationError =>
  new ConfigurationError(
    'NO_BACKUP_OF_GROUP',
    `node ${node} cannot back up the whole cluster, because its program lacks ${groups.map(([name, members]) => `group ${name} (on ${members.join(', ')})`).join(', ')}. Run "synod backup", which reads each group from a node that has it. Or name the groups, and back up the rest on their nodes`,
  );

const noBackupError = (unsupported: readonly BackupSource[], all: readonly BackupSource[]): ConfigurationError => {
  const others = all.filter((group) => !unsupported.includes(group)).map(({ name }) => name);
  const named = unsupported.map(({ name, protocol }) => `${name} (${protocol.name})`).join(', ');
  return new ConfigurationError(
    'NO_BACKUP_OF_GROUP',
    `cannot back up ${named} while the node is running: only replicated logs support online backups. ${others.length > 0 ? `Back up the other groups by name (${others.join(', ')}). For the rest, stop` : 'Stop'} all nodes, and copy their directories`,
  );
};
