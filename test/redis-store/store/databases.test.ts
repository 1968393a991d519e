import { expect, test } from 'vitest';
import type { Databases } from '../../../packages/redis-store/src/store/databases.js';
import type { Call } from '../../../packages/redis-store/src/store/request-types.js';
import { call, plain, Replica } from '../support/store.js';

const on = (database: number, name: string, ...args: readonly (string | number)[]): Call => ({ ...call(name, ...args), database });
const run = (replica: Replica, ...calls: readonly Call[]): unknown[] => replica.runAll(...calls).map(plain);
const copyOf = (replica: Replica): Replica => {
  const copy = new Replica();
  copy.machine.restore(replica.machine.snapshot());
  return copy;
};

test('each database has its own keys, and DBSIZE, KEYSPACE, SCAN and FLUSHDB apply to the selected one', () => {
  const replica = new Replica();
  run(replica, on(0, 'SET', 'k', 'zero'), on(1, 'SET', 'k', 'one', 'PX', 50), on(15, 'SET', 'l', 'last'));
  expect(run(replica, on(0, 'GET', 'k'), on(1, 'GET', 'k'), on(2, 'GET', 'k'), on(15, 'SCAN', 0))).toEqual([
    'zero',
    'one',
    null,
    ['0', ['l']],
  ]);
  expect(replica.machine.deadline()).toBe(replica.time + 50);
  replica.tick(replica.time + 50);
  expect(run(replica, on(1, 'DBSIZE'), on(0, 'FLUSHDB'), on(0, 'DBSIZE'), on(15, 'DBSIZE'))).toEqual([0, 'OK', 0, 1]);
  expect(run(replica, on(3, 'FLUSHALL'), on(15, 'DBSIZE'))).toEqual(['OK', 0]);
});

test('SWAPDB swaps two databases, and MOVE moves a key with its expiry time unless the target has that key', () => {
  const replica = new Replica();
  run(replica, on(0, 'SET', 'a', '0', 'PX', 70), on(1, 'SET', 'b', '1'), on(1, 'SET', 'c', '1'), on(0, 'SET', 'c', '0'));
  expect(run(replica, on(0, 'MOVE', 'a', 1), on(0, 'MOVE', 'c', 1), on(0, 'MOVE', 'none', 1), on(1, 'PTTL', 'a'))).toEqual([1, 0, 0, 70]);
  expect(run(replica, on(9, 'SWAPDB', 0, 1), on(0, 'GET', 'b'), on(1, 'GET', 'c'), on(0, 'PTTL', 'a'))).toEqual(['OK', '1', '0', 70]);
  expect(run(replica, on(0, 'MOVE', 'a', 0), on(0, 'MOVE', 'a', 16), on(0, 'SWAPDB', 'x', 1))).toEqual([
    '(error) ERR source and destination objects are the same',
    '(error) ERR DB index is out of range',
    '(error) ERR invalid first DB index',
  ]);
});

test('a snapshot contains all databases, and the digest depends on the database of a key', () => {
  const replica = new Replica();
  run(replica, on(0, 'SET', 'k', 'v'), on(7, 'SET', 'k', 'v', 'PX', 9));
  const copy = copyOf(replica);
  expect(copy.digest).toBe(replica.digest);
  expect(run(copy, on(7, 'PTTL', 'k'), on(0, 'SWAPDB', 7, 8))).toEqual([9, 'OK']);
  expect(copy.digest).not.toBe(replica.digest);
});

/** The first format, which has only database 0 and the first 23 commands. */
const OLD = {
  /** SET k v; MULTI; INCR n; GET k; EXEC; SET e x PX 5000 */
  command: '01030202016b017600020801016e0101016b0204016501780250580435303030',
  snapshot:
    '534b56310000000000408f4000000000000008400100000001000000000000000000f0bf6b760100000001000000000000000000f0bf6e310100000001000000000000000070b7406578',
  digest: 'd2d65e7dbaf10fca',
};

test('requests in the first format replay with the same snapshot', () => {
  const { machine } = new Replica();
  const { command } = machine.codecs;
  machine.apply(command.decode(Buffer.from(OLD.command, 'hex')), { index: 0, time: 1000 });
  expect(Buffer.concat([...machine.snapshot()]).toString('hex')).toBe(OLD.snapshot);
  const copy = new Replica();
  copy.machine.restore([Buffer.from(OLD.snapshot, 'hex')]);
  expect(copy.digest).toBe(OLD.digest);
});

test('`runWithUndo` rolls back writes', () => {
  const replica = new Replica();
  // A subclass of the machine can use this protected field.
  const databases: Databases = Reflect.get(replica.machine, 'databases');
  databases.runWithUndo((undo) => {
    run(replica, on(0, 'SET', 'k', 'v'));
    undo();
  });
  expect(run(replica, on(0, 'DBSIZE'))).toEqual([0]);
});
