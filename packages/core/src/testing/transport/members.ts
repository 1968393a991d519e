import { ByteWriter } from '../../encoding/bytes.js';
import { hash32 } from '../../encoding/hash32.js';
import { SynodError } from '../../errors.js';
import { headerSize, writeHeader } from '../../transport/frame.js';
import type { Transport } from '../../transport/transport.js';
import { bytesOf, same } from '../bytes.js';
import { check } from '../check.js';
import type { Probe } from './probe.js';
import type { TransportCases, TransportFixture } from './transport-fixture.js';

const CLUSTER = 'conformance';

/** Builds a frame with a real header, which identifies the sender. */
const frameOf = (from: Probe, to: Probe, text: string): Uint8Array => {
  const said = bytesOf(text);
  const writer = new ByteWriter(headerSize(from.node, to.node) + said.length, true);
  writeHeader(writer, hash32(CLUSTER), from.node, to.node);
  for (const byte of said) writer.u8(byte);
  return writer.bytes;
};

const mustHave = <Name extends 'reachedAt' | 'reach' | 'forget' | 'whoIs'>(
  { transport, node }: Probe,
  name: Name,
): NonNullable<Transport[Name]> => {
  const found = transport[name];
  if (found === undefined) throw new Error(`the subject declares \`reaches\`, but ${name} of the started node ${node} is undefined`);
  return (typeof found === 'function' ? found.bind(transport) : found) as NonNullable<Transport[Name]>;
};

const at = (probe: Probe): string => mustHave(probe, 'reachedAt');

/** Gives `probe` the addresses of `others`. */
const tell = (probe: Probe, ...others: readonly Probe[]): void => {
  for (const other of others) mustHave(probe, 'reach')(other.node, at(other));
};

const introduce = (...probes: readonly Probe[]): void => {
  for (const probe of probes) tell(probe, ...probes.filter((other) => other !== probe));
};

/** Checks that `node` can reply to `stranger` without having been given its address. */
const ask = async (trial: TransportFixture, stranger: Probe, node: Probe, rule: string): Promise<void> => {
  const question = frameOf(stranger, node, trial.text(stranger, node.node));
  const answer = frameOf(node, stranger, trial.text(node, stranger.node));
  const heard = (probe: Probe, frame: Uint8Array) => probe.heard.some((one) => same(one, frame));
  const asking = () => void stranger.transport.send(node.node, question.slice());
  await trial.waiting.until(`${rule}: ${node.node} receives a frame from ${stranger.node}`, () => heard(node, question), asking);
  await trial.waiting.until(
    `${rule}: ${stranger.node} receives the answer of ${node.node}`,
    () => heard(stranger, answer),
    () => {
      asking();
      node.transport.send(stranger.node, answer.slice());
    },
  );
};

const mustBe = (code: string, error: unknown, what: string): void =>
  check(error instanceof SynodError && error.code === code, () => `${what} fails with SynodError ${code}: it was ${error}`);

/** Registers the transport conformance tests for dynamic membership: `reachedAt`, `reach`, `forget` and `whoIs`. */
export const memberCases = (transportCases: TransportCases): void => {
  if (!transportCases.subject.reaches) return;
  const nodes = ['a', 'b'];
  const setting = { cluster: CLUSTER, nodes };

  transportCases.rule('tells where it is reached, and refuses what is no address', setting, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    const { length } = bytesOf(at(a));
    check(length > 0 && length <= 1_024, `reachedAt has 1 to 1,024 bytes: it has ${length}`);
    for (const wrong of ['', 'no address', `${at(b)}\n`, 'x'.repeat(2_000)]) {
      const what = `an address ${JSON.stringify(wrong.slice(0, 20))}`;
      let refused: unknown;
      try {
        mustHave(a, 'reach')('b', wrong);
      } catch (error) {
        refused = error;
      }
      mustBe('BAD_ADDRESS', refused, `reach of ${what}`);
      check(String(refused).includes(JSON.stringify(wrong).slice(1, 10)), `the error of reach names what was found: it was ${refused}`);
      mustBe('BAD_ADDRESS', await trial.waiting.failure(`whoIs of ${what}`, () => mustHave(a, 'whoIs')(wrong)), `whoIs of ${what}`);
    }
    await trial.meet(a, b, 'after an address that was refused frames go where they went');
  });

  transportCases.rule('answers a node that nobody has told it of', setting, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    const d = trial.newcomer('d');
    await trial.start(d);
    tell(d, a, b);
    for (const node of [a, b]) await ask(trial, d, node, 'a newcomer is answered');
    introduce(a, b, d);
    for (const node of [a, b]) await trial.meet(node, d, 'a newcomer that was made known is reached');
    await trial.meet(a, b, 'beside a newcomer, nodes reach each other');
  });

  transportCases.rule('takes addresses before it starts', setting, async (trial) => {
    const a = await trial.up('a');
    const d = trial.newcomer('d');
    tell(d, a);
    await trial.start(d);
    await ask(trial, d, a, 'addresses set before the start remain valid after it');
  });

  transportCases.rule('finds out who is at an address, or why nobody answers', setting, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    const d = trial.newcomer('d');
    const whoIs = (probe: Probe, address: string) => () => mustHave(probe, 'whoIs')(address);
    check(
      (await trial.waiting.failure('whoIs before start fails', whoIs(d, at(a)))) instanceof SynodError,
      'whoIs before start: a SynodError',
    );
    await trial.start(d);
    const found = await Promise.all([a, b, a].map((node) => trial.waiting.end('whoIs emits a name', whoIs(d, at(node)))));
    check(found.join() === 'a,b,a', `whoIs emits the name of the node at the address: for a, b and a it emitted ${found.join()}`);
    const gone = trial.newcomer('e');
    await trial.start(gone);
    const address = at(gone);
    await trial.stop(gone);
    const what = 'whoIs of an address whose node has stopped';
    mustBe('NOBODY_ANSWERS', await trial.waiting.failure(what, whoIs(d, address)), what);
    tell(d, a);
    await ask(trial, d, a, 'after calling whoIs, a newcomer is answered');
  });

  transportCases.rule('reaches nodes that have moved, several at once, with frames under way', setting, async (trial) => {
    const a = await trial.up('a');
    for (let life = 1; life <= 3; life++) {
      const moved = ['b', 'c'].map((node) => trial.newcomer(node));
      for (const probe of moved) await trial.start(probe);
      for (const { node } of moved) for (let i = 0; i < 200; i++) a.transport.send(node, new Uint8Array(1_000));
      introduce(a, ...moved);
      const [b, c] = moved as [Probe, Probe];
      await trial.meet(a, b, `address ${life} of a node is used`);
      await trial.meet(a, c, `address ${life} of a node is used`);
      await trial.meet(b, c, 'nodes that moved reach each other');
      for (const probe of moved) await trial.stop(probe);
    }
  });

  transportCases.rule('changes nothing when it is told the same address again', setting, async (trial) => {
    const a = await trial.up('a');
    const b = trial.newcomer('b');
    await trial.start(b);
    introduce(a, b);
    await trial.meet(a, b, 'frames arrive');
    for (let i = 0; i < 20; i++) {
      introduce(a, b);
      await trial.meet(a, b, 'after the same address is set again, frames arrive');
    }
    check(
      a.count('disconnected', 'b') === 0,
      'a node that is given the same address again must stay connected: it was reported as disconnected',
    );
  });

  transportCases.rule(
    'sends nothing to a node that it forgot, and tells nothing of it',
    { ...setting, nodes: ['a', 'c'] },
    async (trial) => {
      const [a, c] = (await trial.ups('a', 'c')) as [Probe, Probe];
      // Node b is given no addresses, so no other node receives anything from it.
      const b = trial.newcomer('b');
      await trial.start(b);
      tell(a, b);
      await trial.reach(a, b, 'frames arrive');
      for (let round = 0; round < 3; round++) {
        const told = a.count('connected', 'b') + a.count('disconnected', 'b');
        mustHave(a, 'forget')('b');
        for (let i = 0; i < 20; i++) a.transport.send('b', bytesOf('for nobody'));
        await trial.meet(a, c, 'beside a node that was forgotten others are reached');
        check(a.count('connected', 'b') + a.count('disconnected', 'b') === told, 'no status may be reported for a node that was forgotten');
        tell(a, b);
        await trial.reach(a, b, 'a node that was forgotten is reached once its address is set again');
        check(!b.hasHeard('for nobody'), 'a node that was forgotten received a frame that was sent to it meanwhile');
      }
    },
  );

  transportCases.rule('keeps nothing for a node that it forgot, and answers it when it comes again', setting, async (trial) => {
    const a = await trial.up('a');
    for (let i = 0; i < 20; i++) a.transport.send('b', bytesOf('stale'));
    mustHave(a, 'forget')('b');
    const b = await trial.up('b');
    await ask(trial, b, a, 'a node that was forgotten is answered like any unknown node');
    check(!b.hasHeard('stale'), 'a node that was forgotten received frames that had been queued for it');
  });
};
