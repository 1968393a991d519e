import { colocated, group, multiPaxos, type Part } from '@synod/core';
import { ByteReader, ByteWriter, fields, MalformedError, type Message, type MessageCodec } from '@synod/core/consensus';
import { plugin, type RoleContext } from '@synod/core/multi-paxos';
import { expect, test } from 'vitest';
import { fastPaxos } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../../../../support/counters.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';
import { FakeWorker } from '../../../threads/fake-worker.js';

interface Report {
  readonly kind: 'report';
  readonly x: unknown;
}

const codecOf = (field: fields.Field<unknown>) => fields.message<Report>('report', { x: field });

/** A plug-in whose acceptor on node a sends `values` to the leader role of `to`, which adds them to `received`. */
const reporting = (codec: MessageCodec<Report>, values: readonly unknown[], to: string, received: unknown[] = []) =>
  plugin({
    name: 'reports/1',
    messages: { leader: { report: codec } },
    roles: {
      acceptor: {
        start: ({ context, effects }: RoleContext) => context.self.node === 'a' && effects.startTimer('due', 1000, { kind: 'due' }),
        due(_: Message, __: unknown, { context, effects }: RoleContext): void {
          for (const x of values) effects.send<Report>(context.address('leader', to), { kind: 'report', x });
        },
      },
      leader: { report: ({ x }: Report) => void received.push(x) },
    },
  });

const run = (nodes: string[], ...parts: Part[]): VirtualCluster =>
  new VirtualCluster({ topology: colocated(nodes), parts: [group('counters', multiPaxos(), counter, ...parts)], mayFail: true }).startAll();

const { ascii, blob, f64, flag, index, list, oneOf, orNone, structure, text, trailing, u32 } = fields;

test.each<[string, fields.Field<unknown>, unknown[], unknown[]]>([
  ['x is 4294967296, but must be an integer from 0 to 2^32 - 1', u32, [0, 2 ** 32 - 1], [2 ** 32, -1, 0.5, undefined, 1n]],
  ['x is 0.5, but must be an integer from 0 to 2^53 - 1', index, [0, 2 ** 53 - 1], [0.5, -1, 2 ** 53]],
  ['x is NaN, but must be a finite number', f64, [-0.5, Number.MAX_VALUE], [Number.NaN, 1 / 0, '1']],
  ['x is undefined, but must be a boolean', flag, [false], [undefined]],
  ['x is a string of length 256, but must be up to 255 ASCII', ascii, ['é'.repeat(255)], ['x'.repeat(256), '€', undefined]],
  ['x is null, but must be a well-formed string', text, ['€😀'], [null, '\ud83d']],
  ['x is of type object, but must be a Uint8Array', blob, [Buffer.of(1)], [[1], new Uint16Array(1), undefined]],
  ['x is a string of length 1, but must be one of a, b', oneOf('a', 'b'), ['b'], ['c']],
  ['x is null, but must be an integer', orNone(u32), [undefined, 3], [null]],
  ['x is -1, but must be an integer', trailing(u32), [undefined, 3], [-1]],
  ['x is undefined, but must be an array', list(u32, 4), [[], Uint32Array.of(3)], [undefined]],
  ['x is null, but must be an object', structure<{ y: number }>({ y: u32 }), [{ y: 3 }], [null]],
  ['x[].y is -1, but must be an integer', list(structure<{ y: number }>({ y: u32 }), 4), [[{ y: 3 }]], [[{ y: 3 }, { y: -1 }, { y: -2 }]]],
])('within a node, the message is delivered with one warning: %s', (problem, field, valid, invalid) => {
  expect(run(['a'], reporting(codecOf(field), valid, 'a')).log).toEqual([]);
  for (const [i, value] of invalid.entries()) {
    const received: unknown[] = [];
    const { log, failures } = run(['a'], reporting(codecOf(field), [value, value], 'a', received));
    expect(log).toEqual([expect.stringContaining(`plug-in reports/1 sent a message report whose field ${i === 0 ? problem : 'x'}`)]);
    expect([received, failures]).toEqual([[value, value], []]);
  }
});

test('another node receives what 0.10 delivered, and any finite number in f64', () => {
  const received: unknown[] = [];
  const { log, failures } = run(['a', 'b'], reporting(codecOf(u32), [2 ** 32 + 7], 'b', received));
  expect([log, failures]).toEqual([[expect.stringContaining('whose field x is 4294967303')], []]);
  expect(run(['a', 'b'], reporting(codecOf(f64), [-1.5, Number.NaN, 1.8e12], 'b', received)).failures).toEqual([]);
  expect(received).toEqual([7, -1.5, 1.8e12]);
});

test('f64 refuses to decode a number that is not finite', () => {
  const writer = new ByteWriter(8);
  f64.write(Number.NEGATIVE_INFINITY, writer);
  expect(() => f64.read(new ByteReader(writer.bytes))).toThrow(MalformedError);
});

test('the optional trailing fields are checked too', () => {
  const codec = fields.withLater<{ kind: 'report' }, { x: number }>(fields.message('report', {}), { x: u32 });
  expect(run(['a'], reporting(codec as never, [undefined, -1], 'a')).log).toEqual([expect.stringContaining('whose field x is -1')]);
});

const throwing: fields.Field<unknown> = { size: () => 1, read: () => expect.unreachable(), write: () => JSON.parse('{') };

test.each([
  ['whose field x is undefined, but must be up to 255 ASCII characters', ascii, multiPaxos, false],
  ['whose field x is undefined, but must be a Uint8Array', blob, fastPaxos, true],
  ['for which its codec throws', throwing, multiPaxos, false],
])('a value that cannot be encoded stops the sender: %s', async (problem, field, protocol, isInWorker) => {
  const counters = group('counters', protocol(), counter, plugin({ name: 'other/1' }), reporting(codecOf(field), [undefined], 'b'));
  const cluster = new VirtualCluster({
    parts: () => [counters, ...(isInWorker ? [new FakeWorker({ counters }).part] : [])],
    mayFail: true,
  });
  await cluster.settle(Promise.all(['a', 'b', 'c'].map((id) => cluster.startAsync(id))));
  expect(cluster.run(3000).running).toEqual(['b', 'c']);
  const message = expect.stringContaining(`plug-in reports/1 sent a message report ${problem}`);
  expect(cluster.failures).toMatchObject([{ code: 'BAD_PART', message }]);
});
