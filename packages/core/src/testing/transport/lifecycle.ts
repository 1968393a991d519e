import { SynodError } from '../../errors.js';
import { check, checkErrorType, formatError } from '../assertions.js';
import { bytesOf } from '../test-bytes.js';
import { yieldToEventLoop } from '../waiter.js';
import type { TransportEventRecorder } from './transport-event-recorder.js';
import type { TransportCases } from './transport-fixture.js';

const checkSendRefused = (probe: TransportEventRecorder, to: string, when: string): void => {
  let accepted: boolean;
  try {
    accepted = probe.transport.send(to, bytesOf(`${when} `));
  } catch (error) {
    throw new Error(`send ${when} returns false and never throws: it threw ${formatError(error)}`, { cause: error });
  }
  check(!accepted, `send ${when} returned true`);
};

/** Keeps sending frames between each given pair of transports, as background load. Returns a function that stops the traffic. */
const load = (...pairs: [from: TransportEventRecorder, to: TransportEventRecorder][]): (() => Promise<void>) => {
  let running = true;
  const done = (async () => {
    while (running) {
      for (const [from, to] of pairs) for (let i = 0; i < 20; i++) from.transport.send(to.node, new Uint8Array(2_000));
      await yieldToEventLoop();
    }
  })();
  // Prevents an unhandled rejection. The returned function awaits `done` and reports the failure.
  done.catch(() => {});
  return async () => {
    running = false;
    await done;
  };
};

export const lifecycleCases = (transportCases: TransportCases): void => {
  const nodes = ['a', 'b'];

  transportCases.addTest('accepts no frame before start and after stop', { nodes }, async (fixture) => {
    const b = await fixture.startNode('b');
    const a = fixture.createProbe('a');
    checkSendRefused(a, 'b', 'before start');
    await fixture.start(a);
    await fixture.checkBothWays(a, b, 'once started, frames arrive');
    await fixture.stop(a);
    for (const to of ['b', 'a', 'nobody']) checkSendRefused(a, to, 'after stop');
    const [receivedCount, statusCount] = [a.received.length, a.statuses.length];
    for (let i = 0; i < 20; i++) b.transport.send('a', bytesOf('too late'));
    const next = await fixture.startNode('a');
    await fixture.checkBothWays(next, b, 'the next incarnation is reached');
    check(a.received.length === receivedCount, 'after stop nothing arrives any more: the stopped transport received a frame');
    check(a.statuses.length === statusCount, `after stop no status is reported any more: ${JSON.stringify(a.statuses.at(-1))} was`);
    check(!b.hasReceived('before start ') && !b.hasReceived('after stop '), 'a frame that send did not accept arrived');
  });

  transportCases.addTest('may be started twice: the second start changes nothing', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startNodes('a', 'b');
    const error = await fixture.tryStart(a, 'a second start of a transport ends');
    if (error !== undefined) checkErrorType(SynodError, error, 'a second start that is refused');
    await fixture.checkBothWays(a, b, 'after a second start frames arrive');
  });

  transportCases.addTest('may be stopped twice', { nodes }, async (fixture) => {
    const a = await fixture.startNode('a');
    await Promise.all([fixture.stop(a), fixture.waiter.result('a second stop during the first completes', () => a.transport.stop())]);
    await fixture.waiter.result('a second stop after the first completes', () => a.transport.stop());
  });

  transportCases.addTest('may be stopped before it was started, and is never started again', { nodes }, async (fixture) => {
    const unused = fixture.createProbe('a');
    await fixture.stop(unused);
    const used = await fixture.startNode('a');
    await fixture.stop(used);
    for (const [probe, when] of [
      [unused, 'before it was started'],
      [used, 'after it ran'],
    ] as const) {
      const what = `start of a transport that was stopped ${when}`;
      checkErrorType(SynodError, await fixture.waiter.failure(`${what} fails`, () => probe.transport.start()), what);
    }
    const [a, b] = await fixture.startNodes('a', 'b');
    await fixture.checkBothWays(a, b, 'the next incarnation is reached');
  });

  transportCases.addTest('releases its address if it is stopped while it starts', { nodes }, async (fixture) => {
    const first = fixture.createProbe('a');
    const starting = fixture.tryStart(first, 'start of a transport that is stopped meanwhile ends');
    await fixture.stop(first);
    await starting;
    checkSendRefused(first, 'b', 'after stop');
    const [a, b] = await fixture.startNodes('a', 'b');
    await fixture.checkBothWays(a, b, 'the next incarnation is reached');
  });

  transportCases.addTest(
    'refuses a second node of the same name while the first is up, and the first keeps working',
    { nodes },
    async (fixture) => {
      const [a, b] = await fixture.startConnectedPair();
      const second = fixture.createProbe('a');
      const what = 'start of a node whose name is up already';
      checkErrorType(SynodError, await fixture.waiter.failure(`${what} fails`, () => second.transport.start()), what);
      await fixture.stop(second);
      await fixture.checkBothWays(a, b, 'after a second node of its name was refused the first keeps working');
      check(second.received.length === 0, 'a node that was refused must receive nothing');
    },
  );

  transportCases.addTest('stops under load, and nothing arrives afterwards', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startConnectedPair();
    const stopLoad = load([a, b], [b, a]);
    try {
      await fixture.checkBothWays(a, b, 'frames arrive under load');
      await fixture.stop(b);
      const receivedCount = b.received.length;
      await yieldToEventLoop();
      await fixture.stop(a);
      check(b.received.length === receivedCount, `after stop nothing arrives any more: ${b.received.length - receivedCount} frames did`);
    } finally {
      await stopLoad();
    }
  });

  transportCases.addTest('stops at once while frames wait for peers that are absent', {}, async (fixture) => {
    const a = await fixture.startNode('a');
    for (let i = 0; i < 200; i++) for (const node of ['b', 'c']) a.transport.send(node, new Uint8Array(10_000));
    await fixture.stop(a);
  });
};
