import { check } from '../assertions.js';
import { bytesOf, textOf } from '../test-bytes.js';
import { brokerOf } from './broker.js';
import type { TransportEventRecorder } from './transport-event-recorder.js';
import type { TransportCases, TransportFixture } from './transport-fixture.js';

/** Number of test rounds in which all nodes broadcast at the same moment. */
const BROADCAST_ROUNDS = 20;
/** Min number of test rounds in which all nodes must receive the broadcasts in the same order. */
const MIN_SAME_ORDER_ROUNDS = 10;

const broadcast = ({ node, transport }: TransportEventRecorder, text: string): boolean => {
  const accepted = transport.broadcast?.(bytesOf(text));
  check(accepted !== undefined, `the subject declares \`broadcasts\`, but the transport of ${node} has no \`broadcast\``);
  return accepted;
};

/** Checks that a broadcast by the transport `from` eventually reaches every transport in `to`. */
const checkBroadcast = async (
  fixture: TransportFixture,
  from: TransportEventRecorder,
  to: readonly TransportEventRecorder[],
  rule: string,
): Promise<void> => {
  const text = fixture.uniqueText(from, 'all');
  await fixture.waiter.until(
    `${rule}: ${to.map(({ node }) => node).join(' and ')} receive the broadcasts of ${from.node}`,
    () => to.every((probe) => probe.hasReceived(text)),
    () => broadcast(from, text),
  );
};

const startSubscribers = async (fixture: TransportFixture, ...nodes: readonly string[]): Promise<readonly TransportEventRecorder[]> => {
  const probes = await fixture.startNodes(...nodes);
  for (const { transport } of probes) transport.hearBroadcasts?.();
  for (const probe of probes) await checkBroadcast(fixture, probe, probes, 'a subscribed node receives all broadcasts, including its own');
  return probes;
};

export const broadcastCases = (transportCases: TransportCases): void => {
  if (transportCases.subject.broadcasts !== true) return;

  transportCases.addTest('delivers a broadcast to every subscribed node, including its sender, and to no other', {}, async (fixture) => {
    const a = fixture.createProbe('a');
    check(!broadcast(a, 'too early'), 'broadcast before start returned true');
    a.transport.hearBroadcasts?.();
    await fixture.start(a);
    const [b, c] = await fixture.startNodes('b', 'c');
    b.transport.hearBroadcasts?.();
    for (const from of [a, b, c]) await checkBroadcast(fixture, from, [a, b], 'every node may broadcast, and subscribed nodes receive');
    await fixture.checkBothWays(a, c, 'other frames arrive as before');
    check(!c.received.some((frame) => textOf(frame).includes(' to all,')), 'c received a broadcast without subscribing');
    const tooLarge = new Uint8Array(a.transport.capabilities.maxFrameBytes + 1);
    check(a.transport.broadcast?.(tooLarge) === false, 'a broadcast over maxFrameBytes was accepted');
    await fixture.stop(b);
    check(!broadcast(b, 'too late'), 'broadcast after stop returned true');
    await checkBroadcast(fixture, c, [a], 'a stopped node does not block the others');
  });

  transportCases.addTest('delivers the broadcasts of all nodes to each of them in one order, most of the time', {}, async (fixture) => {
    const probes = await startSubscribers(fixture, 'a', 'b', 'c');
    const orders: string[][] = [];
    for (let round = 0; round < BROADCAST_ROUNDS; round++) {
      const texts = probes.map((probe) => fixture.uniqueText(probe, 'all'));
      const receivedBy = ({ received }: TransportEventRecorder): string[] =>
        [...new Set(received.slice(-100).map(textOf))].filter((text) => texts.includes(text));
      const allArrived = (): boolean => probes.every((probe) => receivedBy(probe).length === texts.length);
      const resend = (): void => {
        for (const [i, probe] of probes.entries()) broadcast(probe, texts[i] as string);
      };
      await fixture.waiter.until('broadcasts of the same moment arrive', allArrived, resend);
      orders.push(probes.map((probe) => receivedBy(probe).join()));
    }
    const sameOrderRounds = orders.filter((order) => new Set(order).size === 1).length;
    check(
      sameOrderRounds >= MIN_SAME_ORDER_ROUNDS,
      `all nodes should receive broadcasts in one order: they did in ${sameOrderRounds} of ${BROADCAST_ROUNDS} rounds`,
    );
  });

  if (transportCases.subject.broker !== true) return;

  transportCases.addTest('receives broadcasts again once its broker is back', {}, async (fixture) => {
    const probes = await startSubscribers(fixture, 'a', 'b');
    const restart = await brokerOf(fixture).kill();
    await restart();
    for (const probe of probes) await checkBroadcast(fixture, probe, probes, 'once the broker is back');
  });
};
