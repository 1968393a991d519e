import { filter } from 'rxjs';
import { multiPaxos, type ProtocolPart, type ReplicatesStateMachine } from 'synod';
import { fastPaxos } from 'synod/fast-paxos';
import { Cluster } from './cluster.ts';

/** One-way latency between nodes, in ms: much longer than a busy machine needs to process a message. */
const ONE_WAY_MS = 40;
const SAMPLES = 9;

interface Latency {
  /** The median latency, in ms. */
  readonly ms: number;
  /** The number of sequential message delays that the fastest command can have taken. */
  readonly delays: number;
}

const sample = async (command: () => Promise<number>): Promise<Latency> => {
  const latencies: number[] = [];
  while (latencies.length < SAMPLES) latencies.push(await command());
  latencies.sort((a, b) => a - b);
  return { ms: Math.round(latencies[SAMPLES >> 1] as number), delays: Math.round((latencies[0] as number) / ONE_WAY_MS) };
};

/** Runs the same workload with any protocol. */
const measure = async (protocol: ProtocolPart<ReplicatesStateMachine>): Promise<object> => {
  const cluster = await Cluster.start(protocol, ONE_WAY_MS);
  const [one, other, third] = cluster.others;
  await cluster.openFastPath(one);
  const alone = await sample(() => cluster.timeCommand(one));

  let pair = 0;
  const collided = new Set<number>();
  const counting = cluster.leader.trace$.pipe(filter(({ event }) => event === 'lost')).subscribe(() => collided.add(pair));
  const contested = await sample(async () => {
    pair++;
    return Math.max(...(await Promise.all([cluster.timeCommand(one), cluster.timeCommand(other)])));
  });
  counting.unsubscribe();

  await Promise.all([other.stop(), third.stop()]);
  await cluster.waitForClassicPath();
  const degraded = await sample(() => cluster.timeCommand(one));
  const { fast = false, tolerates = { classic: 2 } } = cluster.status;
  await cluster.stop();
  return {
    'message delays': alone.delays,
    'median ms': alone.ms,
    'two at once, ms': contested.ms,
    collisions: `${collided.size} of ${SAMPLES}`,
    'two nodes stopped, delays': degraded.delays,
    'fast then': fast,
    tolerates: JSON.stringify(tolerates),
  };
};

const [classic, fast] = await Promise.all([multiPaxos(), fastPaxos()].map(measure));
console.log(`a command from a node that does not lead, ${ONE_WAY_MS} ms from node to node:`);
console.table({ 'Multi-Paxos': classic, 'Fast Paxos': fast });
