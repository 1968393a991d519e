import { config } from 'rxjs';
import { bytesOf, formatBytes, pseudoRandomBytes, same, textOf } from '../bytes.js';
import { check } from '../check.js';
import { yieldToEventLoop } from '../waiter.js';
import type { Probe } from './probe.js';
import type { TransportCases, TransportFixture } from './transport-fixture.js';

/** Resends copies of the frames until all have arrived. Fails if any other frame arrives. */
const carry = async (trial: TransportFixture, from: Probe, to: Probe, frames: readonly Uint8Array[], rule: string): Promise<void> => {
  const heard = (frame: Uint8Array) => to.heard.some((one) => same(one, frame));
  for (const frame of frames)
    await trial.waiting.until(
      `${rule}: ${formatBytes(frame)} arrive`,
      () => heard(frame),
      () => from.transport.send(to.node, frame.slice()),
      () => `the last that arrived: ${to.heard.slice(-3).map(formatBytes).join(', ') || 'nothing'}`,
    );
  for (const one of to.heard)
    check(
      frames.some((frame) => same(one, frame)),
      `${rule}: ${to.node} received ${formatBytes(one)}, which was never sent`,
    );
};

let ignoring = 0;
let usual: typeof config.onUnhandledError;

/**
 * Suppresses RxJS's unhandled errors, which would end the process and the suite shortly after a subscriber throws. Reference-counted,
 * because tests may run concurrently. Returns a function that ends the suppression.
 */
const unhandledErrorsIgnored = (): (() => void) => {
  if (ignoring++ === 0) {
    usual = config.onUnhandledError;
    config.onUnhandledError = () => {};
  }
  return () => {
    if (--ignoring === 0) config.onUnhandledError = usual;
  };
};

/** Registers the transport conformance tests for frame delivery and integrity. */
export const deliveryCases = (transportCases: TransportCases): void => {
  const nodes = ['a', 'b'];

  transportCases.rule('says of itself what its subject says, and a limit of frames', { nodes }, async (trial) => {
    const { clients = false, tellsPeers = false, maxFrameBytes } = trial.life('a').transport.capabilities;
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

  transportCases.rule('carries frames between two nodes, both ways', { nodes }, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    for (let i = 0; i < 20; i++) await trial.meet(a, b, 'frames arrive');
  });

  transportCases.rule('never hands a node what it sends itself', { nodes }, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    for (let i = 0; i < 5; i++) {
      a.transport.send('a', bytesOf(trial.text(a, 'a')));
      await trial.meet(a, b, 'a node that sends to itself and to others still reaches the others');
    }
    const own = a.heard.map(textOf).find((text) => text.startsWith('a to'));
    check(own === undefined, `a node must not receive its own frames: a received ${JSON.stringify(own)}, which it sent`);
  });

  transportCases.rule('carries frames of one byte up to its limit, whole and unchanged', { nodes }, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    const most = a.transport.capabilities.maxFrameBytes;
    const sizes = [1, 2, 64, 127, 128, 129, 255, 256, 257, 4_096, 65_535, 65_536, 65_537, 1_000_000, most].filter((size) => size <= most);
    await carry(
      trial,
      a,
      b,
      sizes.map((size) => pseudoRandomBytes(size, size)),
      'a frame arrives whole and unchanged',
    );
  });

  transportCases.rule('carries any bytes, and of a larger buffer no more than the frame', { nodes }, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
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
    await carry(trial, a, b, frames, 'a frame arrives whatever its bytes are');
    const whole = pseudoRandomBytes(5_000, 5);
    for (const part of [whole.subarray(7, 19), whole.subarray(1_000, 4_000)])
      await trial.waiting.until(
        `of a larger buffer only the frame is sent: ${formatBytes(part)} arrive`,
        () => b.heard.some((one) => same(one, part)),
        // The transport takes ownership of the whole buffer, so each attempt needs a new one.
        () => a.transport.send('b', whole.slice().subarray(part.byteOffset, part.byteOffset + part.length)),
      );
  });

  transportCases.rule('drops a frame over its limit at once, tells so, and carries the next', { nodes }, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    await trial.meet(a, b, 'frames arrive');
    const most = a.transport.capabilities.maxFrameBytes;
    check(!a.transport.send('b', new Uint8Array(most + 1)), `send of ${most + 1} bytes, one over the limit, returned true`);
    await trial.waiting.until('a frame over the limit is reported as dropped on status$', () => a.hasDropped('b'));
    await trial.meet(a, b, 'after a frame over the limit others arrive');
    const over = b.heard.find(({ length }) => length > most);
    check(over === undefined, `a frame over the limit of ${most} bytes arrived`);
  });

  transportCases.rule('never changes or reuses a frame that it handed over', { nodes }, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    const kept: { frame: Uint8Array; copy: Uint8Array }[] = [];
    b.transport.inbound$.subscribe((frame) => kept.push({ frame, copy: Uint8Array.from(frame) }));
    const sizes = [10, 100, 1_000, 10_000];
    for (let i = 0; i < 200; i++) {
      a.transport.send('b', pseudoRandomBytes(sizes[i % sizes.length] as number, i));
      if (i % 20 === 0) await trial.reach(a, b, 'frames arrive');
    }
    await trial.reach(a, b, 'frames arrive');
    const changed = kept.findIndex(({ frame, copy }) => !same(frame, copy));
    check(
      changed < 0,
      `a frame from inbound$ is the subscriber's own: frame ${changed} of ${kept.length} changed after it was handed over`,
    );
  });

  transportCases.rule('goes on when a subscriber of inbound$ throws', { nodes }, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    const listen = unhandledErrorsIgnored();
    const broken = b.transport.inbound$.subscribe(() => {
      throw new Error('a bug of the subscriber');
    });
    try {
      for (let i = 0; i < 5; i++) await trial.meet(a, b, 'frames arrive, whatever a subscriber does');
    } finally {
      broken.unsubscribe();
      await yieldToEventLoop();
      listen();
    }
  });

  transportCases.rule('takes a frame for a name that nobody has, and troubles nobody with it', { nodes }, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    for (const name of ['nobody', 'a-b_C9', 'x'.repeat(64), '__proto__', 'constructor']) {
      try {
        a.transport.send(name, bytesOf('lost'));
      } catch (error) {
        throw new Error(`send never throws, also for the unknown node ${JSON.stringify(name)}`, { cause: error });
      }
    }
    await trial.meet(a, b, 'after frames for an unknown node, others arrive');
    check(![a, b].some((probe) => probe.hasHeard('lost')), 'a frame for another name arrived');
  });

  transportCases.rule('joins many nodes, each with each', { nodes: [...'abcdefg'] }, async (trial) => {
    const probes = await trial.ups(...'abcdefg');
    await Promise.all(
      probes.flatMap((from) => probes.filter((to) => to !== from).map((to) => trial.reach(from, to, 'of seven nodes each reaches each'))),
    );
    for (const { node, heard } of probes)
      for (const text of heard.map(textOf))
        check(text.includes(` to ${node},`), `${node} received ${JSON.stringify(text)}, which is for another node`);
  });
};
