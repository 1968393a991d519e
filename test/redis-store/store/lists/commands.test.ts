import { expect, test } from 'vitest';
import { Replica } from '../../support/store.js';
import { transcript } from '../../support/transcript.js';

const runner =
  (replica: Replica) =>
  (line: string): unknown =>
    replica.run(...(line.split(' ') as [string, ...string[]]));

test('a list grows and shrinks at both ends, and is deleted with its last item', () => {
  const run = runner(new Replica());
  expect(['RPUSH l b c', 'LPUSH l a', 'LRANGE l 0 -1', 'LPOP l', 'RPOP l 5', 'LPOP l', 'EXISTS l'].map(run)).toEqual([
    ...[2, 3, ['a', 'b', 'c'], 'a', ['c', 'b'], null, 0],
  ]);
  expect(['LPUSHX l a', 'SET s 1', 'LPUSH s a', 'RPUSH l a', 'GET l'].map(run)).toEqual([
    ...[0, 'OK', '(error) WRONGTYPE Operation against a key holding the wrong kind of value', 1],
    '(error) WRONGTYPE Operation against a key holding the wrong kind of value',
  ]);
});

test('a long list keeps its order, wherever it is changed', () => {
  const replica = new Replica();
  const model: string[] = [];
  for (let i = 0; i < 3_000; i++) {
    const place = (i * 7919) % (model.length + 1);
    if (i % 3 === 0 || place === model.length) {
      replica.run('RPUSH', 'l', i);
      model.push(`${i}`);
    } else {
      replica.run('LINSERT', 'l', 'BEFORE', model[place]!, i);
      model.splice(place, 0, `${i}`);
    }
  }
  expect(replica.run('LRANGE', 'l', 0, -1)).toEqual(model);
  for (let i = 0; i < 2_000; i++) {
    const [gone] = model.splice((i * 7919) % model.length, 1);
    expect(replica.run('LREM', 'l', 0, gone!)).toBe(1);
  }
  expect(replica.run('LRANGE', 'l', 0, -1)).toEqual(model);
  expect(replica.run('LINDEX', 'l', 500)).toBe(model[500]);
  replica.run('LTRIM', 'l', 100, -101);
  expect(replica.run('LRANGE', 'l', 0, -1)).toEqual(model.slice(100, -100));
});

test('an item moves between lists, and rotating a one-item list keeps its expiry time', () => {
  const run = runner(new Replica());
  expect(['RPUSH l a b', 'RPOPLPUSH l m', 'LMOVE l m LEFT RIGHT', 'EXISTS l', 'LRANGE m 0 -1'].map(run)).toEqual([
    2,
    'b',
    'a',
    0,
    ['b', 'a'],
  ]);
  expect(['RPUSH l a', 'EXPIRE l 100', 'RPOPLPUSH l l', 'TTL l'].map(run)).toEqual([1, 1, 'a', 100]);
});

test('the digest depends on the order of a list, but not on its history', () => {
  const [one, other, third] = [new Replica(), new Replica(), new Replica()];
  runner(one)('RPUSH l a b c d');
  for (const line of ['RPUSH l b x d', 'LPUSH l a', 'LSET l 2 c']) runner(other)(line);
  runner(third)('RPUSH l a c b d');
  expect(one.digest).toBe(other.digest);
  expect(one.digest).not.toBe(third.digest);
});

test('list commands return the errors of Redis for invalid arguments', () => {
  transcript(`
    RPUSH l a b -> 2
    LPOP l 1 1 -> (error) ERR wrong number of arguments for 'lpop' command
    RPOP l 1 1 -> (error) ERR wrong number of arguments for 'rpop' command
    LPOS l a RANK -9223372036854775808 -> (error) ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807
    LPOS l a RANK -9223372036854775807 -> nil
    LPOS l a RANK 0 -> (error) ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list
  `);
});
