import { check } from '../assertions.js';
import { bytesOf } from '../test-bytes.js';
import type { Broker } from '../transport-under-test.js';
import { yieldToEventLoop } from '../waiter.js';
import type { TransportEventRecorder } from './transport-event-recorder.js';
import type { TransportCases, TransportFixture } from './transport-fixture.js';

/** A queue must drop frames before it has this size. */
const MAX_QUEUE_BYTES = 256 * 1024 * 1024;

export const brokerOf = ({ network }: TransportFixture): Broker => {
  if (network.broker === undefined) throw new Error('the subject declares `broker`, but its network has no `broker`');
  return network.broker;
};

/**
 * Waits until the transport of `node` reports that the broker is `unreachable`. Keeps sending frames in the meantime, as a real node would.
 */
const awaitUnreachable = (fixture: TransportFixture, node: TransportEventRecorder, to: string, what: string): Promise<void> =>
  fixture.waiter.until(
    `${what} is reported as \`unreachable\` on status$`,
    () => node.statuses.some(({ status }) => status === 'unreachable'),
    () => node.transport.send(to, bytesOf('is anybody there?')),
  );

export const brokerCases = (transportCases: TransportCases): void => {
  if (transportCases.subject.broker !== true) return;
  const nodes = ['a', 'b'];

  transportCases.addTest('reports that its broker has exited, and resumes once it is back', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startConnectedPair();
    const restart = await brokerOf(fixture).kill();
    await awaitUnreachable(fixture, a, 'b', 'a broker that ended');
    await restart();
    await fixture.checkBothWays(a, b, 'once the broker is back frames arrive');
  });

  transportCases.addTest('reports that its broker hangs, and resumes once the broker does', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startConnectedPair();
    const resume = await brokerOf(fixture).stall();
    await awaitUnreachable(fixture, a, 'b', 'a broker that hangs');
    await resume();
    await fixture.checkBothWays(a, b, 'once the broker resumes frames arrive');
  });

  transportCases.addTest('delays its start while its broker is absent, and reports that', { nodes }, async (fixture) => {
    const restart = await brokerOf(fixture).kill();
    const a = fixture.createProbe('a');
    const started = fixture.start(a);
    const startedEarly = started.then(() => check(false, 'start completed while the broker was absent'));
    try {
      await Promise.race([awaitUnreachable(fixture, a, 'b', 'a broker that is absent at the start'), startedEarly]);
      // Allows for a start that completes right after its report.
      await Promise.race([yieldToEventLoop(), startedEarly]);
    } finally {
      await restart();
    }
    await started;
    await fixture.checkBothWays(a, await fixture.startNode('b'), 'once the broker is there frames arrive');
  });

  transportCases.addTest('stops while its start waits for its broker', { nodes }, async (fixture) => {
    const restart = await brokerOf(fixture).kill();
    const a = fixture.createProbe('a');
    const starting = fixture.tryStart(a, 'a start that waits for the broker ends when the transport is stopped');
    try {
      await awaitUnreachable(fixture, a, 'b', 'a broker that is absent at the start');
      a.stopping = true;
      await fixture.waiter.result('stop completes while start waits for the broker; `open` must obey its signal', () => a.transport.stop());
      await starting;
    } finally {
      await restart();
    }
    await fixture.checkBothWays(await fixture.startNode('a'), await fixture.startNode('b'), 'the next incarnation is reached');
  });

  transportCases.addTest('keeps a bounded queue while its broker hangs', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startConnectedPair();
    const resume = await brokerOf(fixture).stall();
    const size = Math.min(65_536, a.transport.capabilities.maxFrameBytes);
    const droppedBefore = a.droppedCount('b');
    let isRefused = false;
    const hasDropped = () => isRefused || a.droppedCount('b') > droppedBefore;
    try {
      for (let i = 1; i * size <= MAX_QUEUE_BYTES && !hasDropped(); i++) {
        isRefused = !a.transport.send('b', new Uint8Array(size));
        // A library may write to its socket only in a later turn, and the transport may measure that socket's queue.
        if (i % 256 === 0) await yieldToEventLoop();
      }
    } finally {
      // Resumes before the wait, because missed heartbeats would close the connection, which drops even an unbounded queue.
      await resume();
    }
    await fixture.waiter.until(
      `the queue for a broker that hangs must be bounded: frames are dropped before ${MAX_QUEUE_BYTES >> 20} MiB are queued`,
      hasDropped,
    );
    await fixture.checkBothWays(a, b, 'once the broker resumes frames arrive');
  });

  transportCases.addTest('stops while its broker hangs', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startConnectedPair();
    const resume = await brokerOf(fixture).stall();
    for (let i = 0; i < 100; i++) a.transport.send('b', new Uint8Array(10_000));
    try {
      await fixture.stop(a);
    } finally {
      await resume();
    }
    await fixture.checkBothWays(await fixture.startNode('a'), b, 'the next incarnation is reached');
  });
};
