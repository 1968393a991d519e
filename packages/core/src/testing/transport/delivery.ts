import { config } from 'rxjs';
import { check } from '../assertions.js';
import { bytesOf, formatBytes, pseudoRandomBytes, sameBytes, textOf } from '../test-bytes.js';
import { yieldToEventLoop } from '../waiter.js';
import type { TransportEventRecorder } from './transport-event-recorder.js';
import type { TransportCases, TransportFixture } from './transport-fixture.js';

/** Resends copies of the frames until all have arrived. Fails if any other frame arrives. */
const checkDelivery = async (
  fixture: TransportFixture,
  from: TransportEventRecorder,
  to: TransportEventRecorder,
  frames: readonly Uint8Array[],
  rule: string,
): Promise<void> => {
  for (const frame of frames)
    await fixture.waiter.until(
      `${rule}: ${formatBytes(frame)} arrive`,
      () => to.hasReceived(frame),
      () => from.transport.send(to.node, frame.slice()),
      () => `the last that arrived: ${to.received.slice(-3).map(formatBytes).join(', ') || 'nothing'}`,
    );
  for (const one of to.received)
    check(
      frames.some((frame) => sameBytes(one, frame)),
      `${rule}: ${to.node} received ${formatBytes(one)}, which was never sent`,
    );
};

let suppressionCount = 0;
let originalHandler: typeof config.onUnhandledError;

/**
 * Suppresses RxJS's unhandled errors, which would end the process and the suite shortly after a subscriber throws. Reference-counted,
 * because tests may run concurrently. Returns a function that ends the suppression.
 */
const suppressUnhandledErrors = (): (() => void) => {
  if (suppressionCount++ === 0) {
    originalHandler = config.onUnhandledError;
    config.onUnhandledError = () => {};
  }
  return () => {
    if (--suppressionCount === 0) config.onUnhandledError = originalHandler;
  };
};

/** Registers the transport conformance tests for frame delivery and integrity. */
export const deliveryCases = (transportCases: TransportCases): void => {
  const nodes = ['a', 'b'];

  transportCases.addTest('reports the capabilities that its subject declares, and a frame size limit', { nodes }, async (fixture) => {
    const { clients = false, tellsPeers = false, maxFrameBytes } = fixture.createProbe('a').transport.capabilities;
    const { capabilities } = transportCases.subject;
    check(clients === (capabilities.clients ?? false), `capabilities.clients is ${clients}, but the subject declares otherwise`);
    check(
      tellsPeers === (capabilities.tellsPeers ?? false),
      `capabilities.tellsPeers is ${tellsPeers}, but the subject declares otherwise`,
    );
    check(
      Number.isSafeInteger(maxFrameBytes) && maxFrameBytes > 0,
      `capabilities.maxFrameBytes is ${maxFrameBytes}, which is not a positive integer`,
    );
  });

  transportCases.addTest('carries frames between two nodes, both ways', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startNodes('a', 'b');
    for (let i = 0; i < 20; i++) await fixture.checkBothWays(a, b, 'frames arrive');
  });

  transportCases.addTest('never delivers a frame during the call of send', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startConnectedPair();
    const receivedCount = a.received.length + b.received.length;
    for (let i = 0; i < 10; i++) a.transport.send('b', bytesOf('not yet'));
    check(a.received.length + b.received.length === receivedCount, 'inbound$ emitted before send had returned');
  });

  transportCases.addTest('never delivers frames that a node sends to itself', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startNodes('a', 'b');
    for (let i = 0; i < 5; i++) {
      a.transport.send('a', bytesOf(fixture.uniqueText(a, 'a')));
      await fixture.checkBothWays(a, b, 'a node that sends to itself and to others still reaches the others');
    }
    const own = a.received.map(textOf).find((text) => text.startsWith('a to'));
    check(own === undefined, `a node must not receive its own frames: a received ${JSON.stringify(own)}, which it sent`);
  });

  transportCases.addTest('carries frames of one byte up to its limit, whole and unchanged', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startNodes('a', 'b');
    const maxBytes = a.transport.capabilities.maxFrameBytes;
    const sizes = [1, 2, 64, 127, 128, 129, 255, 256, 257, 4_096, 65_535, 65_536, 65_537, 1_000_000, maxBytes].filter(
      (size) => size <= maxBytes,
    );
    await checkDelivery(
      fixture,
      a,
      b,
      sizes.map((size) => pseudoRandomBytes(size, size)),
      'a frame arrives whole and unchanged',
    );
  });

  transportCases.addTest('carries any bytes, and only the frame if it is a view of a larger buffer', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startNodes('a', 'b');
    const every = Uint8Array.from({ length: 1_024 }, (_, i) => (i < 512 ? i : i >> 1));
    const texts = ['\r\n', '\n\n', '\0', '{"json":true}\n', 'GET / HTTP/1.1\r\n\r\n', 'PUB a 5\r\nhello\r\n', 'ünïcödé \u{1F600}'];
    const frames = [
      every,
      new Uint8Array(300),
      new Uint8Array(300).fill(255),
      every.subarray(3, 10),
      every.subarray(100, 900),
      ...texts.map(bytesOf),
    ];
    await checkDelivery(fixture, a, b, frames, 'a frame arrives regardless of its contents');
    const whole = pseudoRandomBytes(5_000, 5);
    for (const part of [whole.subarray(7, 19), whole.subarray(1_000, 4_000)])
      await fixture.waiter.until(
        `only the frame is sent, not the rest of its buffer: ${formatBytes(part)} arrive`,
        () => b.hasReceived(part),
        // The transport takes ownership of the whole buffer, so each attempt needs a new one.
        () => a.transport.send('b', whole.slice().subarray(part.byteOffset, part.byteOffset + part.length)),
      );
  });

  transportCases.addTest('drops a frame over its limit at once, reports that, and carries the next', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startConnectedPair();
    const maxBytes = a.transport.capabilities.maxFrameBytes;
    const tooLarge = new Uint8Array(maxBytes + 1);
    // More than the frames that may have been dropped while the nodes connected, whose report would otherwise satisfy the test.
    const count = 100;
    for (let i = 0; i < count; i++)
      check(!a.transport.send('b', tooLarge), `send of ${maxBytes + 1} bytes, one over the limit, returned true`);
    await fixture.waiter.until('each frame over the limit is counted as dropped on status$', () => a.droppedCount('b') >= count);
    await fixture.checkBothWays(a, b, 'after a frame over the limit others arrive');
    const over = b.received.find(({ length }) => length > maxBytes);
    check(over === undefined, `a frame over the limit of ${maxBytes} bytes arrived`);
  });

  transportCases.addTest('never changes or reuses a frame that it delivered', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startNodes('a', 'b');
    const delivered: { frame: Uint8Array; copy: Uint8Array }[] = [];
    b.transport.inbound$.subscribe((frame) => delivered.push({ frame, copy: Uint8Array.from(frame) }));
    const sizes = [10, 100, 1_000, 10_000];
    for (let i = 0; i < 200; i++) {
      a.transport.send('b', pseudoRandomBytes(sizes[i % sizes.length] as number, i));
      if (i % 20 === 0) await fixture.checkReaches(a, b, 'frames arrive');
    }
    await fixture.checkReaches(a, b, 'frames arrive');
    const changed = delivered.findIndex(({ frame, copy }) => !sameBytes(frame, copy));
    check(
      changed < 0,
      `a frame from inbound$ belongs to the subscriber: frame ${changed} of ${delivered.length} changed after it was delivered`,
    );
  });

  transportCases.addTest('keeps working when a subscriber of inbound$ throws', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startNodes('a', 'b');
    const restoreHandler = suppressUnhandledErrors();
    const broken = b.transport.inbound$.subscribe(() => {
      throw new Error('a bug of the subscriber');
    });
    try {
      for (let i = 0; i < 5; i++) await fixture.checkBothWays(a, b, 'frames arrive, even if a subscriber throws');
    } finally {
      broken.unsubscribe();
      await yieldToEventLoop();
      restoreHandler();
    }
  });

  transportCases.addTest('tolerates a frame for an unknown node, and delivers it to no other', { nodes }, async (fixture) => {
    const [a, b] = await fixture.startNodes('a', 'b');
    for (const name of ['nobody', 'a-b_C9', 'x'.repeat(64), '__proto__', 'constructor']) {
      try {
        a.transport.send(name, bytesOf('lost'));
      } catch (error) {
        throw new Error(`send never throws, also for the unknown node ${JSON.stringify(name)}`, { cause: error });
      }
    }
    await fixture.checkBothWays(a, b, 'after frames for an unknown node, others arrive');
    check(![a, b].some((probe) => probe.hasReceived('lost')), 'a frame for another name arrived');
  });

  transportCases.addTest('connects many nodes in a full mesh', { nodes: [...'abcdefg'] }, async (fixture) => {
    const probes = await fixture.startNodes(...'abcdefg');
    await Promise.all(
      probes.flatMap((from) =>
        probes.filter((to) => to !== from).map((to) => fixture.checkReaches(from, to, 'each of seven nodes reaches all others')),
      ),
    );
    for (const { node, received } of probes)
      for (const text of received.map(textOf))
        check(text.includes(` to ${node},`), `${node} received ${JSON.stringify(text)}, which is for another node`);
  });
};
