import { expect, test } from 'vitest';
import { Replica } from '../../support/store.js';
import { transcript } from '../../support/transcript.js';

const run = (replica: Replica, line: string): unknown => replica.run(...(line.split(' ') as [string, ...string[]]));

test('the id of an entry is the log time, and is greater than all earlier ids', () => {
  const replica = new Replica();
  expect(run(replica, 'XADD x * a 1')).toBe('1000000-0');
  expect(run(replica, 'XADD x * a 2')).toBe('1000000-1');
  replica.time = 2_000_000;
  expect(['XADD x * a 3', 'XADD x 2000000-* a 4', 'XADD x 5 a 5', 'XADD x 0-0 a 6'].map((line) => run(replica, line))).toEqual([
    ...['2000000-0', '2000000-1'],
    '(error) ERR The ID specified in XADD is equal or smaller than the target stream top item',
    '(error) ERR The ID specified in XADD must be greater than 0-0',
  ]);
  expect(run(replica, 'XRANGE x (1000000-0 2000000-0')).toEqual([
    ['1000000-1', ['a', '2']],
    ['2000000-0', ['a', '3']],
  ]);
});

test('a stream is trimmed to the requested length, and still exists when it is empty', () => {
  const replica = new Replica();
  for (let i = 1; i <= 250; i++) replica.run('XADD', 'x', 'MAXLEN', '~', 100, `${i}-0`, 'a', i);
  expect([run(replica, 'XLEN x'), run(replica, 'XTRIM x MINID 200'), run(replica, 'XLEN x')]).toEqual([100, 49, 51]);
  expect([run(replica, 'XTRIM x MAXLEN 0'), run(replica, 'EXISTS x'), run(replica, 'XREAD STREAMS x 0')]).toEqual([51, 1, null]);
});

test('an explicit time whose sequence numbers are exhausted is refused, and an automatic id uses the next millisecond', () => {
  transcript(`
    XADD x 1-18446744073709551615 a 1 -> 1-18446744073709551615
    XADD x 1-* a 2 -> (error) ERR The ID specified in XADD is equal or smaller than the target stream top item
    XADD x 2-* a 2 -> 2-0
  `);
});

test.each([
  ['a reader', ['XREAD']],
  ['a consumer of new entries', ['XREADGROUP', 'GROUP', 'g', 'ann']],
  ['a consumer of its pending entries', ['XREADGROUP', 'GROUP', 'g', 'ann']],
])('%s that lags by more than one reply receives all entries, in several replies', (who, [command, ...words]) => {
  const replica = new Replica();
  for (const key of ['x', 'y']) for (let id = 1; id <= 5; id++) replica.run('XADD', key, `${id}-0`, 'result', 'r'.repeat(1 << 20));
  for (const key of ['x', 'y']) replica.run('XGROUP', 'CREATE', key, 'g', 0);
  if (who.includes('pending')) while (replica.run(command!, ...words, 'STREAMS', 'x', 'y', '>', '>') !== null);
  const last: Record<string, string> = { x: '0', y: '0' };
  const parts: string[] = [];
  const next = () => {
    const ids = who.includes('new') ? ['>', '>'] : Object.values(last);
    const reply = replica.run(command!, ...words, 'STREAMS', 'x', 'y', ...ids) as [key: string, entries: [id: string][]][] | null;
    return reply?.filter(([, entries]) => entries.length > 0) ?? [];
  };
  for (let found = next(); found.length > 0; found = next()) {
    for (const [key, entries] of found) last[key] = entries.at(-1)![0];
    parts.push(found.map(([key, entries]) => key.repeat(entries.length)).join(''));
  }
  expect(parts).toEqual(['xxx', 'xxy', 'yyy', 'y']);
});
