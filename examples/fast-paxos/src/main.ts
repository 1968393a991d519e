import { multiPaxos, type ProtocolPart, type ReplicatesStateMachine } from '@synod/core';
import { fastPaxos } from '@synod/fast-paxos';
import { filter } from 'rxjs';
import { Cluster } from './cluster.js';

/** One-way latency between nodes, in ms: much longer than a busy machine needs to process a message. */
const ONE_WAY = 40;
const TIMES = 9;

interface Took {
  /** The median latency, in ms. */
  readonly ms: number;
  /** The number of sequential message delays that the fastest command can have taken. */
  readonly delays: number;
}

const times = async (command: () => Promise<number>): Promise<Took> => {
  const took: number[] = [];
  while (took.length < TIMES) took.push(await command());
  took.sort((a, b) => a - b);
  return { ms: Math.round(took[TIMES >> 1] as number), delays: Math.round((took[0] as number) / ONE_WAY) };
};

/** Runs the same workload with any protocol. */
const measured = async (protocol: ProtocolPart<ReplicatesStateMachine>): Promise<object> => {
  const cluster = await Cluster.start(protocol, ONE_WAY);
  const [one, other] = cluster.others;
  await cluster.opened();
  const alone = await times(() => cluster.timed(one));

  let pair = 0;
  const collided = new Set<number>();
  const counting = cluster.leader.trace$.pipe(filter(({ event }) => event === 'collided')).subscribe(() => collided.add(pair));
  const contested = await times(async () => {
    pair++;
    return Math.max(...(await Promise.all([cluster.timed(one), cluster.timed(other)])));
  });
  counting.unsubscribe();

  await other.stop();
  await cluster.closed();
  const two = await times(() => cluster.timed(one));
  const { fast = false, tolerates = { classic: 1 } } = cluster.status;
  await cluster.stop();
  return {
    'message delays': alone.delays,
    'median ms': alone.ms,
    'two at once, ms': contested.ms,
    collisions: `${collided.size} of ${TIMES}`,
    'one node stopped, delays': two.delays,
    'fast then': fast,
    tolerates: JSON.stringify(tolerates),
  };
};

const [classic, fast] = await Promise.all([measured(multiPaxos()), measured(fastPaxos())]);
console.log(`a command from a node that does not lead, ${ONE_WAY} ms from node to node:`);
console.table({ 'Multi-Paxos': classic, 'Fast Paxos': fast });
