import { between } from '../delay.js';
import type { Damage } from '../disk-contents.js';
import type { DiskFault, DiskOperation } from '../disk-medium.js';
import { platformError } from '../mounted-disk.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import { all, type Fault } from './fault.js';

/** The disks of some nodes take up to a fifth of a second to make something durable. */
export const slowDisks: Fault = {
  name: 'slow disk',
  kind: 'disk',
  begin: (world, random) => {
    const { nodes } = world.options;
    const slow = random.shuffle(nodes).slice(0, random.between(1, nodes.length));
    const sync = between(5, random.between(10, 200));
    return all(slow.map((id) => world.host(id).disk.slow((latency) => ({ ...latency, sync }))));
  },
};

/** Operations of one node's disk fail. A node that stops because of that is started again, while the disk may still fail. */
const impairment = (name: string, draw: (random: SeededRandom) => (operation: DiskOperation) => DiskFault | undefined): Fault => ({
  name,
  kind: 'disk',
  begin: (world, random) => world.host(random.pick(world.options.nodes)).disk.impair(draw(random)),
});

const SYNCS: readonly DiskOperation[] = ['sync', 'writeDurably', 'syncDirectory'];

/** All or many syncs of a node's disk fail. The data may be lost, although reads still return them. */
export const failedSyncs: Fault = impairment('failed sync', (random) => {
  const share = random.pick([100, 500, 1000]);
  return (operation) => (SYNCS.includes(operation) && random.chance(share) ? 'failed sync' : undefined);
});

/** What may need room: a file system that copies on write needs some even to remove a file. */
const WRITES: readonly DiskOperation[] = ['create', 'rename', 'remove', 'write', 'truncate', 'writeDurably', 'sync', 'syncDirectory'];

/** A node's disk is full. */
export const fullDisks: Fault = impairment(
  'full disk',
  () => (operation) => (WRITES.includes(operation) ? platformError('ENOSPC', `no space left on device, ${operation}`) : undefined),
);

/** No operation of a node's disk ends, while its network still works. It is over when the process is killed and started again. */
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
 * Durable data are damaged on the disk of a node that is down. The node refuses to start until the damage is undone, unless these data
 * are not needed any more.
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

/** Bits of a file change while nobody writes it. */
export const bitRot: Fault = damage('bit rot');
/** A disk acknowledges what it does not write. */
export const lostWrites: Fault = damage('lost write');
/** A disk writes to another place than it was told. */
export const misdirectedWrites: Fault = damage('misdirected write');

/**
 * Whether every acceptor has recorded the present life of this node, and so would recognize an older copy of its data. Of one that is no
 * member, or not any more, nobody records anything.
 */
export const isOnRecord = (world: World, id: string): boolean => {
  const status = world.host(id).node?.status();
  const groups = Object.values(status?.groups ?? {});
  return (
    status?.state === 'running' &&
    groups.length > 0 &&
    groups.every(({ onRecord, members }) => onRecord === true && (members?.includes(id) ?? true))
  );
};

/** Whether the others know this acceptor. Before that, it loses nothing with its disk, and may join again. */
export const isFormed = (world: World, id: string): boolean => {
  const status = world.host(id).node?.status();
  return status?.state === 'running' && Object.values(status.groups).every(({ formed }) => formed !== false);
};

/** ms that a node runs after its disk was copied, so that the others record a life that the copy does not contain. */
const LIVES_ON = 300;

/**
 * A node's disk is replaced by a copy that was made at an earlier crash. The node refuses to run on it, until its newest data are back.
 * This fault does not happen before all others have recorded the node's present life, since nobody could recognize the copy then.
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
    let putRight: (() => void) | undefined;
    let ended = false;
    const exchange = (): void => {
      if (ended || disk.atFault || world.wiped.size > 0) return;
      // Its present life is on record with all only once all of them may vote, which takes a while.
      if (!isOnRecord(world, id)) {
        world.scheduler.schedule(exchange, LIVES_ON);
        return;
      }
      world.crash(id, 'kill');
      const newest = disk.copy();
      disk.restore(copy);
      world.restart(id);
      putRight = () => {
        // Whoever runs the cluster has given this machine another disk, which these data have no place on.
        if (world.wiped.has(id)) return;
        // Or it has left the cluster and was taken in again, with what is on this disk: that is the newest now.
        const isTakenIn = isOnRecord(world, id);
        world.crash(id);
        disk.putRight(isTakenIn ? disk.copy() : newest);
        world.restart(id);
      };
    };
    world.scheduler.schedule(exchange, LIVES_ON);
    return () => {
      ended = true;
      putRight?.();
    };
  },
};

/**
 * A node comes back with an empty disk, and may never vote again. This happens only to as many nodes as the cluster can lose. Their
 * records of others are lost too.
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

/** What disks may do. */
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
