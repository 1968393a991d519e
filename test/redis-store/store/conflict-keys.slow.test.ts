import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { keysTouched } from '../../../packages/redis-store/src/store/conflict-keys.js';
import { WATCH_TTL_MS } from '../../../packages/redis-store/src/store/limits.js';
import type { Call, Requests } from '../../../packages/redis-store/src/store/request-types.js';
import { TimestampedMachine } from '../../../packages/redis-store/src/store/timestamped-machine.js';
import { CHECK_KEYS, WATCH_KEYS } from '../../../packages/redis-store/src/store/watch-commands.js';
import { byTier, FIRST_SEED } from '../../support/tier.js';
import { call, plain } from '../support/store.js';

/** One log entry: several requests, with the time of one node's clock. */
interface Instance {
  readonly index: number;
  readonly time: number;
  readonly payloads: readonly Requests[];
}

/** The keys that a client watches, with the versions that WATCH returned. */
type Watched = readonly string[];

/** Generates requests; some depend on an earlier WATCH. */
type Step = (watched: readonly Watched[]) => Requests;

const key = fc.constantFrom('a', 'b', 'c', 'd', 'e');
const ms = fc.integer({ min: 1, max: 200 });
const small = fc.integer({ min: 0, max: 9 });

/** Commands on one or two keys, in any database. */
const keyed: fc.Arbitrary<Call> = fc
  .oneof(
    fc.tuple(key, small).map(([k, v]) => call('SET', k, v)),
    fc.tuple(key, small, ms).map(([k, v, px]) => call('SET', k, v, 'PX', px)),
    fc.tuple(key, ms).map(([k, px]) => call('PEXPIRE', k, px, 'GT')),
    fc
      .tuple(fc.constantFrom('GET', 'INCR', 'PTTL', 'PERSIST', 'GETDEL', 'TYPE', 'EXISTS', 'HGETALL', 'HRANDFIELD'), key)
      .map(([name, k]) => call(name, k)),
    fc.tuple(key, small).map(([k, f]) => call('HSET', k, `f${f}`, f)),
    fc.tuple(fc.constantFrom('RENAME', 'COPY', 'DEL', 'MGET', 'TOUCH'), key, key).map(([name, k, l]) => call(name, k, l)),
    fc.tuple(key, key, small).map(([k, l, v]) => call('MSET', k, v, l, v)),
    fc.tuple(key, fc.integer({ min: 0, max: 1 })).map(([k, to]) => call('MOVE', k, to)),
  )
  .chain((made) => fc.integer({ min: 0, max: 1 }).map((database) => ({ ...made, database })));

/** Commands on all keys. */
const general: fc.Arbitrary<Call> = fc.oneof(
  fc
    .constantFrom(
      ['KEYS', '*'],
      ['SCAN', 0, 'COUNT', 3],
      ['DBSIZE'],
      ['RANDOMKEY'],
      ['FLUSHDB'],
      ['SWAPDB', 0, 1],
      ['TIME'],
      ['SCRIPT', 'FLUSH'],
      ['EVALSHA', '9c1d6ba2e7cb8cf2e2eb1ee0b8b3ea3a3ac8ec30', 0],
    )
    .map(([name, ...args]) => call(name as string, ...(args as (string | number)[]))),
  key.map((k) => call('EVAL', `return redis.call('APPEND', '${k}', '1')`, 0)),
);

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 12, arbitrary: fc.array(keyed, { minLength: 1, maxLength: 3 }).map((calls) => () => calls) },
  { weight: 2, arbitrary: fc.array(keyed, { minLength: 2, maxLength: 3 }).map((transaction) => () => [{ transaction }]) },
  { weight: 1, arbitrary: general.map((made) => () => [made]) },
  { weight: 2, arbitrary: fc.uniqueArray(key, { minLength: 1, maxLength: 2 }).map((args) => () => [{ command: WATCH_KEYS, args }]) },
  {
    weight: 4,
    arbitrary: fc.tuple(fc.nat(), key).map(
      ([which, k]): Step =>
        (watched) => {
          const args = watched.length === 0 ? [k, '1'] : watched[which % watched.length]!;
          return [{ transaction: [{ command: CHECK_KEYS, args }, call('INCR', `done ${args[0]}`)] }];
        },
    ),
  },
);

const execute = (machine: TimestampedMachine, { index, time, payloads }: Instance): unknown =>
  payloads.map((requests) => machine.apply(requests, { index, time }).map(plain));

const interfere = (one: Instance, other: Instance): boolean => {
  const [keys, others] = [one, other].map(({ payloads }) => keysTouched(payloads.flat()));
  return keys === undefined || others === undefined || keys.some((each) => others.includes(each));
};

/** Clock skews in ms: longer than most keys live, and sometimes as long as a watch lasts. */
const skew = fc.oneof(
  { weight: 9, arbitrary: fc.integer({ min: -300, max: 300 }) },
  { weight: 1, arbitrary: fc.integer({ min: WATCH_TTL_MS - 300, max: WATCH_TTL_MS }) },
);

/** Executes the steps in their original order, and returns the replies. */
const first = (steps: readonly { readonly payloads: readonly Step[]; readonly skew: number }[]) => {
  const machine = new TimestampedMachine();
  const watched: Watched[] = [];
  const done = steps.map(({ payloads, skew }, i) => {
    const instance: Instance = { index: i, time: 1_000_000 + 20 * i + skew, payloads: payloads.map((make) => make(watched)) };
    const replies = execute(machine, instance);
    instance.payloads.forEach(([request], nth) => {
      if (request === undefined || !('command' in request) || request.command !== WATCH_KEYS) return;
      const versions = (replies as [readonly unknown[]][])[nth]![0] as readonly number[];
      watched.push(request.args.flatMap((name, at) => [name, String(versions[at])]));
    });
    return { instance, replies };
  });
  return { machine, done };
};

const digestOf = (machine: TimestampedMachine): unknown => plain(machine.query([call('DEBUG', 'DIGEST')])[0]!);

const copyOf = (machine: TimestampedMachine): TimestampedMachine => {
  const copy = new TimestampedMachine();
  copy.restore(machine.snapshot());
  return copy;
};

test('commands without a common key commute, for any clock skew and across snapshots', async () => {
  const payloads = fc.array(step, { minLength: 1, maxLength: 2 });
  await fc.assert(
    fc.property(
      fc.array(fc.record({ payloads, skew }), { minLength: 2, maxLength: 40 }),
      fc.array(fc.nat(), { maxLength: 400 }),
      fc.nat(),
      (steps, exchanges, snapshotAt) => {
        const { machine, done } = first(steps);
        const order = [...done];
        for (const exchange of exchanges) {
          const at = exchange % (order.length - 1);
          const [one, other] = [order[at]!, order[at + 1]!];
          if (!interfere(one.instance, other.instance)) order.splice(at, 2, other, one);
        }
        let replica = new TimestampedMachine();
        order.forEach(({ instance, replies }, i) => {
          expect([instance.index, execute(replica, instance)]).toEqual([instance.index, replies]);
          if (i === snapshotAt % order.length) replica = copyOf(replica);
        });
        expect(digestOf(replica)).toBe(digestOf(machine));
      },
    ),
    { seed: FIRST_SEED, numRuns: byTier(300, 10_000) },
  );
});
