import type { Redis } from 'ioredis';
import { expect, test } from 'vitest';
import {
  changeMembers,
  doneText,
  faultToleranceWarning,
  nonMembersMessage,
} from '../../../packages/redis-store/src/operator/change-members.js';

test('the completion message of a change fits one node and several', () => {
  expect(doneText('add', ['d', 'e'])).toBe('done: d, e are members');
  expect(doneText('remove', ['c'])).toBe('done: c can be shut down, and its data deleted');
  expect(nonMembersMessage(['a', 'bb'], ['a at tcp://10.0.0.1:7101', 'b'])).toBe('bb is not a member; the members are a, b');
  expect(nonMembersMessage(['a'], ['a'])).toBeUndefined();
});

test('a change that leaves few voters warns about fault tolerance', () => {
  const members = ['a at 10.0.0.1:7101', 'b at 10.0.0.2:7101 (does not answer)', 'c', 'd at 10.0.0.4:7101 as learner, proposer'];
  expect(faultToleranceWarning('remove', ['c'], undefined, members)).toMatch(/^Then a and b vote, and both are needed/);
  expect(faultToleranceWarning('change', ['b', 'c'], 'learner', members)).toMatch(/^Then a is the only voter/);
  expect(faultToleranceWarning('remove', ['d'], undefined, members)).toBeUndefined();
  expect(faultToleranceWarning('replace', ['c'], undefined, members)).toBeUndefined();
});

test('a membership change reports a lost connection with advice, and passes on refusals', async () => {
  const asked = (status: string, message: string) =>
    ({ status, options: { host: '127.0.0.1', port: 7001 }, call: () => Promise.reject(new Error(message)) }) as unknown as Redis;
  const change = (redis: Redis): Promise<void> => changeMembers(redis, 'replace', ['b']);
  await expect(change(asked('end', 'Connection is closed.'))).rejects.toThrow(
    /127.0.0.1:7001 stopped responding\. .* send the same command to another node/,
  );
  await expect(change(asked('ready', 'ERR no remaining node would have the role leader'))).rejects.toThrow(
    'ERR no remaining node would have the role leader',
  );
});
