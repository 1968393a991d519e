import { bytesOf, textOf } from '../bytes.js';
import { check } from '../check.js';
import { brokerOf } from './broker.js';
import type { Probe } from './probe.js';
import type { TransportCases, TransportFixture } from './transport-fixture.js';

/** Number of rounds in which all nodes broadcast at the same moment, and the min number in which all must receive the same order. */
const BROADCAST_ROUNDS = 20;
const MIN_SAME_ORDER_ROUNDS = 10;

const broadcast = ({ node, transport }: Probe, text: string): boolean => {
  const taken = transport.broadcast?.(bytesOf(text));
  check(taken !== undefined, `the subject declares \`broadcasts\`, but the transport of ${node} has no \`broadcast\``);
  return taken;
};

/** Checks that a broadcast by `from` eventually reaches every probe in `to`. */
const tellAll = async (trial: TransportFixture, from: Probe, to: readonly Probe[], rule: string): Promise<void> => {
  const text = trial.text(from, 'all');
  await trial.waiting.until(
    `${rule}: ${to.map(({ node }) => node).join(' and ')} receive the broadcasts of ${from.node}`,
    () => to.every((probe) => probe.hasHeard(text)),
    () => broadcast(from, text),
  );
};

const hearing = async (trial: TransportFixture, ...nodes: readonly string[]): Promise<Probe[]> => {
  const probes = await trial.ups(...nodes);
  for (const { transport } of probes) transport.hearBroadcasts?.();
  for (const probe of probes) await tellAll(trial, probe, probes, 'a subscribed node receives all broadcasts, including its own');
  return probes;
};

/** Registers the transport conformance tests for broadcasts. */
export const broadcastCases = (transportCases: TransportCases): void => {
  if (transportCases.subject.broadcasts !== true) return;

  transportCases.rule('brings a broadcast to every node that hears them, its sender too, and to no other', {}, async (trial) => {
    const a = trial.life('a');
    check(!broadcast(a, 'too early'), 'broadcast before start returned true');
    a.transport.hearBroadcasts?.();
    await trial.start(a);
    const [b, c] = (await trial.ups('b', 'c')) as [Probe, Probe];
    b.transport.hearBroadcasts?.();
    for (const from of [a, b, c]) await tellAll(trial, from, [a, b], 'every node may broadcast, and subscribed nodes receive');
    await trial.meet(a, c, 'other frames arrive as before');
    check(!c.heard.some((frame) => textOf(frame).includes(' to all,')), 'c received a broadcast without subscribing');
    const tooLarge = new Uint8Array(a.transport.capabilities.maxFrameBytes + 1);
    check(a.transport.broadcast?.(tooLarge) === false, 'a broadcast over maxFrameBytes was accepted');
    await trial.stop(b);
    check(!broadcast(b, 'too late'), 'broadcast after stop returned true');
    await tellAll(trial, c, [a], 'a stopped node does not block the others');
  });

  transportCases.rule('brings the broadcasts of all nodes to each of them in one order, most of the time', {}, async (trial) => {
    const probes = await hearing(trial, 'a', 'b', 'c');
    const orders: string[][] = [];
    for (let round = 0; round < BROADCAST_ROUNDS; round++) {
      const texts = probes.map((probe) => trial.text(probe, 'all'));
      const heardBy = ({ heard }: Probe): string[] => [...new Set(heard.slice(-100).map(textOf))].filter((text) => texts.includes(text));
      const isOver = (): boolean => probes.every((probe) => heardBy(probe).length === texts.length);
      const again = (): void => {
        for (const [i, probe] of probes.entries()) broadcast(probe, texts[i] as string);
      };
      await trial.waiting.until('broadcasts of the same moment arrive', isOver, again);
      orders.push(probes.map((probe) => heardBy(probe).join()));
    }
    const alike = orders.filter((order) => new Set(order).size === 1).length;
    check(
      alike >= MIN_SAME_ORDER_ROUNDS,
      `all nodes should receive broadcasts in one order: they did in ${alike} of ${BROADCAST_ROUNDS} rounds`,
    );
  });

  if (transportCases.subject.broker !== true) return;

  transportCases.rule('hears broadcasts again once its broker is there again', {}, async (trial) => {
    const probes = await hearing(trial, 'a', 'b');
    const restart = await brokerOf(trial).kill();
    await restart();
    for (const probe of probes) await tellAll(trial, probe, probes, 'once the broker is back');
  });
};
