import { ByteWriter } from '../../encoding/byte-reader-writer.js';
import { hash32 } from '../../encoding/hash32.js';
import { SynodError } from '../../errors.js';
import { headerSize, writeHeader } from '../../transport/frame-codec.js';
import type { Transport } from '../../transport/transport.js';
import { check } from '../assertions.js';
import { bytesOf } from '../test-bytes.js';
import type { TransportEventRecorder } from './transport-event-recorder.js';
import type { TransportCases, TransportFixture } from './transport-fixture.js';

const CLUSTER = 'conformance';

/** Builds a frame with a real header, which identifies the sender. */
const frameOf = (from: TransportEventRecorder, to: TransportEventRecorder, text: string): Uint8Array => {
  const payload = bytesOf(text);
  const writer = new ByteWriter(headerSize(from.node, to.node) + payload.length, true);
  writeHeader(writer, hash32(CLUSTER), from.node, to.node);
  for (const byte of payload) writer.u8(byte);
  return writer.bytes;
};

const requiredMember = <Name extends 'reachedAt' | 'reach' | 'forget' | 'identify'>(
  { transport, node }: TransportEventRecorder,
  name: Name,
): NonNullable<Transport[Name]> => {
  const found = transport[name];
  if (found === undefined) throw new Error(`the subject declares \`reaches\`, but ${name} of the started node ${node} is undefined`);
  return (typeof found === 'function' ? found.bind(transport) : found) as NonNullable<Transport[Name]>;
};

const addressOf = (probe: TransportEventRecorder): string => requiredMember(probe, 'reachedAt');

/** Registers the addresses of `others` with the transport of `probe`, so that it can send to them. */
const giveAddresses = (probe: TransportEventRecorder, ...others: readonly TransportEventRecorder[]): void => {
  for (const other of others) requiredMember(probe, 'reach')(other.node, addressOf(other));
};

const introduce = (...probes: readonly TransportEventRecorder[]): void => {
  for (const probe of probes) giveAddresses(probe, ...probes.filter((other) => other !== probe));
};

/** Checks that `node` can reply to `newcomer` without having been given its address. */
const checkRequestReply = async (
  fixture: TransportFixture,
  newcomer: TransportEventRecorder,
  node: TransportEventRecorder,
  rule: string,
): Promise<void> => {
  const question = frameOf(newcomer, node, fixture.uniqueText(newcomer, node.node));
  const answer = frameOf(node, newcomer, fixture.uniqueText(node, newcomer.node));

  const sendRequest = () => void newcomer.transport.send(node.node, question.slice());
  await fixture.waiter.until(`${rule}: ${node.node} receives a frame from ${newcomer.node}`, () => node.hasReceived(question), sendRequest);
  await fixture.waiter.until(
    `${rule}: ${newcomer.node} receives the answer of ${node.node}`,
    () => newcomer.hasReceived(answer),
    () => {
      sendRequest();
      node.transport.send(newcomer.node, answer.slice());
    },
  );
};

const checkErrorCode = (code: string, error: unknown, what: string): void =>
  check(error instanceof SynodError && error.code === code, () => `${what} fails with SynodError ${code}: it was ${error}`);

/** Registers the transport conformance tests for dynamic membership: `reachedAt`, `reach`, `forget` and `identify`. */
export const memberCases = (transportCases: TransportCases): void => {
  if (!transportCases.subject.reaches) return;
  const nodes = ['a', 'b'];
  const setting = { cluster: CLUSTER, nodes };

  transportCases.addTest('reports its address, and refuses invalid addresses', setting, async (fixture) => {
    const [a, b] = await fixture.startNodes('a', 'b');
    const { length } = bytesOf(addressOf(a));
    check(length > 0 && length <= 1_024, `reachedAt has 1 to 1,024 bytes: it has ${length}`);
    for (const wrong of ['', 'no address', `${addressOf(b)}\n`, 'x'.repeat(2_000)]) {
      const what = `an address ${JSON.stringify(wrong.slice(0, 20))}`;
      let refused: unknown;
      try {
        requiredMember(a, 'reach')('b', wrong);
      } catch (error) {
        refused = error;
      }
      checkErrorCode('BAD_ADDRESS', refused, `reach of ${what}`);
      check(
        String(refused).includes(JSON.stringify(wrong).slice(1, 10)),
        `the error of reach quotes the invalid address: it was ${refused}`,
      );
      checkErrorCode(
        'BAD_ADDRESS',
        await fixture.waiter.failure(`identify of ${what}`, () => requiredMember(a, 'identify')(wrong)),
        `identify of ${what}`,
      );
    }
    await fixture.checkBothWays(a, b, 'after an address was refused, frames still use the previous one');
  });

  transportCases.addTest('answers an unknown node', setting, async (fixture) => {
    const [a, b] = await fixture.startNodes('a', 'b');
    const d = await fixture.startUnconfiguredNode('d');
    giveAddresses(d, a, b);
    for (const node of [a, b]) await checkRequestReply(fixture, d, node, 'a newcomer is answered');
    introduce(a, b, d);
    for (const node of [a, b]) await fixture.checkBothWays(node, d, 'a newcomer that was made known is reached');
    await fixture.checkBothWays(a, b, 'with a newcomer present, nodes reach each other');
  });

  transportCases.addTest('accepts addresses before it starts', setting, async (fixture) => {
    const a = await fixture.startNode('a');
    const d = fixture.createUnconfiguredNode('d');
    giveAddresses(d, a);
    await fixture.start(d);
    await checkRequestReply(fixture, d, a, 'addresses set before the start remain valid after it');
  });

  transportCases.addTest('identifies the node at an address, or reports why there is no response', setting, async (fixture) => {
    const [a, b] = await fixture.startNodes('a', 'b');
    const d = fixture.createUnconfiguredNode('d');
    const identify = (probe: TransportEventRecorder, address: string) => () => requiredMember(probe, 'identify')(address);
    check(
      (await fixture.waiter.failure('identify before start fails', identify(d, addressOf(a)))) instanceof SynodError,
      'identify before start: a SynodError',
    );
    await fixture.start(d);
    const found = await Promise.all([a, b, a].map((node) => fixture.waiter.result('identify emits a name', identify(d, addressOf(node)))));
    check(found.join() === 'a,b,a', `identify emits the name of the node at the address: for a, b and a it emitted ${found.join()}`);
    const gone = await fixture.startUnconfiguredNode('e');
    const address = addressOf(gone);
    await fixture.stop(gone);
    const what = 'identify of an address whose node has stopped';
    checkErrorCode('NOBODY_ANSWERS', await fixture.waiter.failure(what, identify(d, address)), what);
    giveAddresses(d, a);
    await checkRequestReply(fixture, d, a, 'after calling identify, a newcomer is answered');
  });

  transportCases.addTest('reaches nodes that have moved, several at once, with frames in flight', setting, async (fixture) => {
    const a = await fixture.startNode('a');
    for (let incarnation = 1; incarnation <= 3; incarnation++) {
      const moved = ['b', 'c'].map((node) => fixture.createUnconfiguredNode(node));
      for (const probe of moved) await fixture.start(probe);
      for (const { node } of moved) for (let i = 0; i < 200; i++) a.transport.send(node, new Uint8Array(1_000));
      introduce(a, ...moved);
      const [b, c] = moved as [TransportEventRecorder, TransportEventRecorder];
      await fixture.checkBothWays(a, b, `address ${incarnation} of a node is used`);
      await fixture.checkBothWays(a, c, `address ${incarnation} of a node is used`);
      await fixture.checkBothWays(b, c, 'nodes that moved reach each other');
      for (const probe of moved) await fixture.stop(probe);
    }
  });

  transportCases.addTest('changes nothing when it is given the same address again', setting, async (fixture) => {
    const a = await fixture.startNode('a');
    const b = await fixture.startUnconfiguredNode('b');
    introduce(a, b);
    await fixture.checkBothWays(a, b, 'frames arrive');
    for (let i = 0; i < 20; i++) {
      introduce(a, b);
      await fixture.checkBothWays(a, b, 'after the same address is set again, frames arrive');
    }
    check(
      a.count('disconnected', 'b') === 0,
      'a node that is given the same address again must stay connected: it was reported as disconnected',
    );
  });

  transportCases.addTest(
    'sends nothing to a node that it forgot, and reports no status for it',
    { ...setting, nodes: ['a', 'c'] },
    async (fixture) => {
      const [a, c] = await fixture.startNodes('a', 'c');
      // Start b without the address of any other node, so that it sends no frames from which a could learn its address again.
      const b = await fixture.startUnconfiguredNode('b');
      giveAddresses(a, b);
      await fixture.checkReaches(a, b, 'frames arrive');
      for (let round = 0; round < 3; round++) {
        const statusCount = a.count('connected', 'b') + a.count('disconnected', 'b');
        requiredMember(a, 'forget')('b');
        for (let i = 0; i < 20; i++) a.transport.send('b', bytesOf('for nobody'));
        await fixture.checkBothWays(a, c, 'after a node was forgotten, others are reached');
        check(
          a.count('connected', 'b') + a.count('disconnected', 'b') === statusCount,
          'no status may be reported for a node that was forgotten',
        );
        giveAddresses(a, b);
        await fixture.checkReaches(a, b, 'a node that was forgotten is reached once its address is set again');
        check(!b.hasReceived('for nobody'), 'a node that was forgotten received a frame that was sent to it meanwhile');
      }
    },
  );

  transportCases.addTest('keeps nothing for a node that it forgot, and answers it when it reconnects', setting, async (fixture) => {
    const a = await fixture.startNode('a');
    for (let i = 0; i < 20; i++) a.transport.send('b', bytesOf('stale'));
    requiredMember(a, 'forget')('b');
    const b = await fixture.startNode('b');
    await checkRequestReply(fixture, b, a, 'a node that was forgotten is answered like any unknown node');
    check(!b.hasReceived('stale'), 'a node that was forgotten received frames that had been queued for it');
  });
};
