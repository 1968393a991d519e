import { check } from '../assertions.js';
import type { TransportEventRecorder } from './transport-event-recorder.js';
import type { TransportCases, TransportFixture } from './transport-fixture.js';

/** A sender of datagrams has no queue for a peer, and cannot distinguish a hung one from an absent one. */
const checkUnreadDatagrams = async (fixture: TransportFixture, a: TransportEventRecorder): Promise<void> => {
  await fixture.start(a);
  const b = await fixture.startNode('b');
  const size = Math.min(65_536, a.transport.capabilities.maxFrameBytes);
  for (let round = 0; round < 4; round++) {
    for (let i = 0; i < 64; i++) a.transport.send('c', new Uint8Array(size));
    await fixture.checkBothWays(a, b, 'a peer that reads nothing delays no other');
  }
  await fixture.checkBothWays(a, await fixture.startNode('c'), 'the replacement of a peer that read nothing is reached');
};

/** Registers the transport conformance tests for peers that are absent, restart, stall or send invalid input. */
export const peerCases = (transportCases: TransportCases): void => {
  const nodes = ['a', 'b'];

  transportCases.addTest(
    'starts while its peers are absent, and reaches them once they start',
    { nodes: ['a', 'b', 'c'] },
    async (fixture) => {
      const a = await fixture.startNode('a');
      for (let i = 0; i < 10; i++) for (const node of ['b', 'c']) a.transport.send(node, new Uint8Array(100));
      const b = await fixture.startNode('b');
      await fixture.checkBothWays(a, b, 'a peer that comes later is reached');
      const c = await fixture.startNode('c');
      await fixture.checkBothWays(a, c, 'a peer that comes later still is reached');
      await fixture.checkBothWays(b, c, 'a peer that comes later still is reached');
    },
  );

  transportCases.addTest('reaches every new incarnation of a peer', { nodes }, async (fixture) => {
    const a = await fixture.startNode('a');
    const incarnations: TransportEventRecorder[] = [];
    for (let incarnation = 1; incarnation <= 4; incarnation++) {
      const b = await fixture.startNode('b');
      await fixture.checkBothWays(a, b, `incarnation ${incarnation} of a peer is reached`);
      await fixture.stop(b);
      a.transport.send('b', new Uint8Array(10));
      incarnations.push(b);
    }
    const receivedCounts = incarnations.map((probe) => probe.received.length);
    const b = await fixture.startNode('b');
    await fixture.checkBothWays(a, b, 'the last incarnation of a peer is reached');
    check(
      incarnations.every((probe, i) => probe.received.length === receivedCounts[i]),
      'an earlier incarnation of a node received a frame after its stop',
    );
  });

  if (transportCases.subject.brokerQueuesForNodes !== true)
    transportCases.addTest(
      'keeps a bounded queue for a peer that reads nothing, and delays no other peer',
      { nodes: ['a', 'b', 'c'] },
      async (fixture) => {
        const a = fixture.createProbe('a');
        if (transportCases.subject.datagrams ?? a.transport.kind === 'UDP') return checkUnreadDatagrams(fixture, a);
        const resume = await fixture.network.stall('c');
        await fixture.start(a);
        const b = await fixture.startNode('b');
        await fixture.checkBothWays(a, b, 'frames arrive');
        const size = Math.min(65_536, a.transport.capabilities.maxFrameBytes);
        const bound = 256 * 1024 * 1024;
        let acceptedBytes = 0;
        let refused = false;
        const send = () => {
          if (a.transport.send('c', new Uint8Array(size))) acceptedBytes += size;
          else refused = true;
        };
        for (let i = 1; !refused && !a.hasDropped('c') && acceptedBytes < bound; i++) {
          send();
          // Check periodically that other peers are still served.
          if (i % 256 === 0) await fixture.checkBothWays(a, b, 'a peer that reads nothing delays no other');
        }
        await fixture.waiter.until(
          `the queue for a peer that reads nothing must be bounded: send returns false, or a drop is reported, before ${bound >> 20} MiB are queued`,
          () => refused || a.hasDropped('c'),
          // A further frame would be dropped once the heartbeats have closed the connection, even if the queue has no bound.
          undefined,
          () => `${acceptedBytes >> 20} MiB were accepted`,
        );
        await fixture.waiter.until('a drop is reported on status$', () => a.hasDropped('c'), send);
        await fixture.checkBothWays(a, b, 'a peer that reads nothing, with a full queue, delays no other');
        await resume();
        const c = await fixture.startNode('c');
        await fixture.checkBothWays(a, c, 'the replacement of a peer that read nothing is reached');
      },
    );

  if (transportCases.subject.capabilities.tellsPeers)
    transportCases.addTest('reports when a peer connects and disconnects', { nodes }, async (fixture) => {
      const a = await fixture.startNode('a');
      for (let incarnation = 1; incarnation <= 2; incarnation++) {
        const b = await fixture.startNode('b');
        const resend = () => void a.transport.send('b', new Uint8Array(1));
        await fixture.waiter.until(
          `incarnation ${incarnation} of a peer is reported as connected`,
          () => a.count('connected', 'b') >= incarnation,
          resend,
        );
        await fixture.checkBothWays(a, b, 'a peer that was reported as connected is reached');
        await fixture.stop(b);
        await fixture.waiter.until(
          `stop ${incarnation} of a peer is reported as disconnected`,
          () => a.count('disconnected', 'b') >= incarnation,
          resend,
        );
      }
    });

  if (transportCases.subject.strangers)
    transportCases.addTest('keeps working after an unknown sender sent garbage', { nodes }, async (fixture) => {
      const [a, b] = await fixture.startConnectedPair();
      const { network } = fixture;
      if (network.intrude === undefined) throw new Error('the subject declares `strangers`, but its network has no `intrude`');
      for (let i = 0; i < 3; i++) {
        await network.intrude('a');
        await fixture.checkBothWays(a, b, 'after an unknown sender sent garbage, frames arrive');
      }
      const maxBytes = a.transport.capabilities.maxFrameBytes;
      const over = a.received.find(({ length }) => length > maxBytes);
      check(over === undefined, `a frame of ${over?.length} bytes came in, over the limit of ${maxBytes}`);
    });
};
