import { once } from 'node:events';
import { readData, StorageError } from '@synod/core';
import { completenessText, isBackup } from '@synod/run/internal';
import { hasLeader } from '../config.js';
import type { ProtocolName } from '../protocol-name.js';
import { storeGroup, unorderedGroup } from '../start-store-node.js';
import { TimestampedMachine } from '../store/timestamped-machine.js';
import { dump } from './dump.js';
import { openDataCopy } from './open-data-copy.js';

/**
 * Implements `--read`: writes the contents of a backup or a node's data to stdout as Redis commands, and reports on stderr how complete
 * they are. Changes nothing.
 */
export const read = async (from: string, protocol: ProtocolName = 'multi-paxos'): Promise<void> => {
  const store = groupOf(protocol);
  console.error(`reading ${from}`);
  const data = await readData(openDataCopy(from), store).catch((error) => {
    if (!(error instanceof StorageError && error.code === 'UNKNOWN_FORMAT' && hasLeader(protocol))) throw error;
    throw new Error(`If the store used epaxos, add --protocol epaxos. Otherwise: ${error.message}`);
  });
  for (const command of dump(data.queryOf(store))) if (!process.stdout.write(command)) await once(process.stdout, 'drain');
  const node = data.nodes.join();
  const [source, caveat] = isBackup(from)
    ? [`the backup that node ${node} made`, 'It contains every write acknowledged before the backup started.']
    : [`the data of node ${node}`, 'It lacks later writes that the other nodes acknowledged without this one.'];
  console.error(`all keys of ${isBackup(from) ? 'the backup' : `node ${node}`} of cluster "${data.cluster}" were written`);
  for (const line of completenessText(data.extractOf(store), source)) console.error(line);
  console.error(caveat);
};

/**
 * Returns the protocol and state machine with which `--read` decodes a backup or a node's data. Multi-Paxos can read the data of all
 * log-based protocols, since each stores one vote per entry. For EPaxos the clock is fixed at 0, so that no key counts as expired.
 */
const groupOf = (protocol: ProtocolName) =>
  hasLeader(protocol) ? storeGroup({ protocol: 'multi-paxos' }) : unorderedGroup(() => new TimestampedMachine(() => 0));
