import type { ClosedNodeStatus } from '../../api/node-status.js';
import { between } from '../delay-distributions.js';
import type { Damage } from '../disk-contents.js';
import type { DiskFault, DiskOperation } from '../disk-operation-types.js';
import { platformError } from '../mounted-disk.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import { combineCleanups, type Fault } from './fault.js';

/** The disks of some nodes take up to 200 ms to sync. */
export const slowDisks: Fault = {
  name: 'slow disk',
  kind: 'disk',
  begin: (world, random) => {
    const { nodes } = world.options;
    const slow = random.shuffle(nodes).slice(0, random.between(1, nodes.length));
    const sync = between(5, random.between(10, 200));
    return combineCleanups(slow.map((id) => world.host(id).disk.slow((latency) => ({ ...latency, sync }))));
  },
};

/**
 * Builds a fault that makes operations on one node's disk fail. A node that stops as a result is restarted, possibly while the disk is
 * still failing.
 */
const impairment = (name: string, draw: (random: SeededRandom) => (operation: DiskOperation) => DiskFault | undefined): Fault => ({
  name,
  kind: 'disk',
  begin: (world, random) => world.host(random.pick(world.options.nodes)).disk.impair(draw(random)),
});

const SYNCS: readonly DiskOperation[] = ['sync', 'writeDurably', 'syncDirectory'];

/** All or many syncs on a node's disk fail. The data may be lost, although reads still return it. */
export const failedSyncs: Fault = impairment('failed sync', (random) => {
  const perMille = random.pick([100, 500, 1000]);
  return (operation) => (SYNCS.includes(operation) && random.chance(perMille) ? 'failed sync' : undefined);
});

/**
 * The operations that fail on a full disk, because they may need free space. A copy-on-write file system needs some even to remove a file.
 */
const WRITES: readonly DiskOperation[] = ['create', 'rename', 'remove', 'write', 'truncate', 'writeDurably', 'sync', 'syncDirectory'];

/** A node's disk is full. */
export const fullDisks: Fault = impairment(
  'full disk',
  () => (operation) => (WRITES.includes(operation) ? platformError('ENOSPC', `no space left on device, ${operation}`) : undefined),
);

/** Every operation on a node's disk hangs, while its network still works. The fault ends by killing and restarting the process. */
export const hungDisks: Fault = {
  name: 'hung disk',
  kind: 'disk',
  begin: (world, random) => {
    const id = random.pick(world.options.nodes);
    const release = world.host(id).disk.impair(() => 'hang');
    return () => {
      release();
      world.crash(id, random.pick(['kill', 'power cut']));
      world.restart(id);
    };
  },
};

/**
 * Builds a fault that corrupts durable data on the disk of a node that is down. The node refuses to start until the corruption is undone,
 * unless that data is no longer needed.
 */
const damage = (how: Damage): Fault => ({
  name: how,
  kind: 'disk',
  begin: (world, random) => {
    const id = random.pick(world.options.nodes);
    world.crash(id);
    const undo = world.host(id).disk.damage(how, random);
    world.restartSoon(id);
    return (
      undo &&
      (() => {
        undo();
        world.restart(id);
      })
    );
  },
});

/** A bit in a file flips without any write. */
export const bitRot: Fault = damage('bit rot');
/** A disk acknowledges a write that it never performs. */
export const lostWrites: Fault = damage('lost write');
/** A disk writes data to the wrong sector. */
export const misdirectedWrites: Fault = damage('misdirected write');

/**
 * Returns true if every acceptor has recorded this node's current incarnation, and so would detect an older copy of its data. Nothing is
 * recorded for a node that is not a current member.
 */
export const isOnRecord = (world: World, id: string): boolean => {
  const status: ClosedNodeStatus | undefined = world.host(id).node?.status();
  const groups = Object.values(status?.groups ?? {});
  return (
    status?.state === 'running' &&
    groups.length > 0 &&
    groups.every(({ onRecord, members }) => onRecord === true && (members?.includes(id) ?? true))
  );
};

/**
 * Returns true if the node is running and the other nodes have recorded it as an acceptor during cluster bootstrap. Until then the node may
 * lose its disk without harm, and join again.
 */
export const isFormed = (world: World, id: string): boolean => {
  const status: ClosedNodeStatus | undefined = world.host(id).node?.status();
  return status?.state === 'running' && Object.values(status.groups).every(({ formed }) => formed !== false);
};

/**
 * Time in ms for which a restarted node runs before its disk is rolled back to a copy. The other nodes must first record the restart, by
 * which they can detect that the copy is stale.
 */
const RUN_AFTER_COPY_MS = 300;

/**
 * A node's disk is rolled back to a copy made at an earlier crash. The node refuses to run on it until its newest data is restored. The
 * rollback waits until all other nodes have recorded the node's current incarnation, because it could not be detected earlier.
 */
export const oldCopies: Fault = {
  name: 'old copy',
  kind: 'disk',
  begin: (world, random) => {
    const acceptors = world.cluster.playing('acceptor').filter((id) => !world.host(id).disk.atFault && isOnRecord(world, id));
    if (acceptors.length < 2) return undefined;
    const id = random.pick(acceptors);
    const { disk } = world.host(id);
    world.crash(id);
    const copy = disk.copy();
    world.restart(id);
    let restoreNewest: (() => void) | undefined;
    let ended = false;
    const swapInOldCopy = (): void => {
      if (ended || disk.atFault || world.wiped.size > 0) return;
      // Postpone the disk rollback until every acceptor has recorded the node's latest restart, and so can detect the stale copy. That
      // takes a while, because all acceptors must first become voters.
      if (!isOnRecord(world, id)) {
        world.scheduler.schedule(swapInOldCopy, RUN_AFTER_COPY_MS);
        return;
      }
      world.crash(id, 'kill');
      const newest = disk.copy();
      disk.restore(copy);
      world.restart(id);
      restoreNewest = () => {
        // Do not put the node's up-to-date files back if its disk was replaced with an empty one in the meantime.
        if (world.wiped.has(id)) return;
        // If the node has left the cluster and rejoined while running on the old disk copy, that copy is now its up-to-date data, so keep
        // it.
        const hasRejoined = isOnRecord(world, id);
        world.crash(id);
        disk.restoreCurrent(hasRejoined ? disk.copy() : newest);
        world.restart(id);
      };
    };
    world.scheduler.schedule(swapInOldCopy, RUN_AFTER_COPY_MS);
    return () => {
      ended = true;
      restoreNewest?.();
    };
  },
};

/**
 * A node restarts with an empty disk, and may never vote again. Its records of other nodes are lost too. This hits at most as many nodes as
 * the cluster can afford to lose.
 */
export const wipedDisks: Fault = {
  name: 'wiped disk',
  kind: 'disk',
  begin: (world, random) => {
    const acceptors = world.cluster.playing('acceptor');
    if (acceptors.some((id) => world.host(id).disk.isOldCopy)) return undefined;
    const formed = acceptors.filter((id) => !world.wiped.has(id) && isFormed(world, id) && world.mayWipe(id));
    if (formed.length === 0) return undefined;
    const id = random.pick(formed);
    world.wipe(id);
    return () => world.restart(id);
  },
};

/** All disk faults. */
export const diskFaults: readonly Fault[] = [
  slowDisks,
  failedSyncs,
  fullDisks,
  hungDisks,
  bitRot,
  lostWrites,
  misdirectedWrites,
  wipedDisks,
  oldCopies,
];
