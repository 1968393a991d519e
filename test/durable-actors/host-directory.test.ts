import { SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import type { Environment } from '../../packages/durable-actors/src/context/environment.js';
import { HostDirectory } from '../../packages/durable-actors/src/context/host-directory.js';
import type { PacketHeader, PacketItem } from '../../packages/durable-actors/src/wire/packets.js';

const PING: PacketItem = { kind: 'ping' };
const ANSWER: PacketItem = { kind: 'pong', isAnswer: true };

/** The directory of a client whose only host is a. */
const start = () => {
  const environment = { self: 'web', random: new SeededRandom(7), scheduler: { now: () => 0 }, options: { code: 'code' } };
  const pingedAt: number[] = [];
  let tick = 0;
  const directory = new HostDirectory(
    environment as unknown as Environment,
    () => pingedAt.push(tick),
    () => {},
  );
  directory.setMembers(['a']);
  const receive = (items: PacketItem[], header?: Partial<PacketHeader>): void =>
    directory.onPacket('a', { header: { incarnation: 'first', isServing: true, time: 5, hosts: ['a'], code: 'code', ...header }, items });
  /** Runs 20 ticks, each after the packet that `itemsAt` returns. Returns whether the host was up after each. */
  const run = (itemsAt: (tick: number) => PacketItem[], header?: Partial<PacketHeader>): boolean[] =>
    Array.from({ length: 20 }, () => {
      const items = itemsAt(++tick);
      if (items.length > 0) receive(items, header);
      directory.tick();
      return !directory.isDown('a');
    });
  const acknowledgement = (attempt: number, caller = directory.processId): PacketItem => ({
    kind: 'acknowledgement',
    caller,
    attempts: [attempt],
  });
  receive([ANSWER]);
  return { directory, pingedAt, receive, run, acknowledgement };
};

test('a host is down although it keeps sending packets that answer nothing', () => {
  const { run, acknowledgement } = start();
  const isUp = run((tick) => [PING, { kind: 'pong', isAnswer: false }, acknowledgement(3), acknowledgement(tick + 3, 'earlier process')]);
  expect([isUp.indexOf(false), isUp.lastIndexOf(true)]).toEqual([5, 4]);
});

test('a busy host is up without pongs, while it replies or acknowledges further calls', () => {
  const { run, acknowledgement } = start();
  expect(run((tick) => [acknowledgement(tick)])).not.toContain(false);
  expect(run((tick) => [{ kind: 'reply', id: `call ${tick}`, attempt: tick - 20, status: 'logged', outcome: '' }])).not.toContain(false);
});

test('a host that drains is up while any of its packets arrive', () => {
  const { run, acknowledgement } = start();
  expect(run(() => [acknowledgement(3)], { isServing: false })).not.toContain(false);
});

test('a host stays up on a round trip that exceeds the timeout', () => {
  const { pingedAt, run } = start();
  const answerAfter = (tick: number): PacketItem[] => (pingedAt.includes(tick - 9) ? [ANSWER] : []);
  run(answerAfter);
  expect([...run(answerAfter), ...run(answerAfter)]).not.toContain(false);
});

test('a node without ticks pings a host that is down when a packet of that host arrives', () => {
  const { directory, pingedAt, receive, run } = start();
  run(() => []);
  pingedAt.length = 0;
  receive([PING], { incarnation: 'second' });
  expect([pingedAt.length, directory.hosts]).toEqual([1, []]);
  receive([ANSWER], { incarnation: 'second' });
  expect([pingedAt.length, directory.hosts]).toEqual([1, ['a']]);
});

test('a host that resumes serving gets the whole timeout for its first answer', () => {
  const { directory, receive } = start();
  receive([ANSWER], { isServing: false });
  for (let tick = 0; tick < 5; tick++) directory.tick();
  receive([{ kind: 'pong', isAnswer: false }]);
  directory.tick();
  expect(directory.hosts).toEqual(['a']);
});

test('a node directs calls away from itself only while another host is up', () => {
  const { directory, receive } = start();
  directory.setServing(true);
  directory.avoidSelf(true);
  expect([directory.hosts, directory.invitesCalls]).toEqual([['a'], false]);
  receive([ANSWER], { isServing: false });
  directory.avoidSelf(true);
  expect([directory.hosts, directory.invitesCalls]).toEqual([['web'], true]);
});
