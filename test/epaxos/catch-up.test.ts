import { expect, test } from 'vitest';
import { Schedule } from './schedule.js';

/** Delivers messages up to a limit, and returns their number. */
const delivered = (s: Schedule, limit: number): number => {
  let count = 0;
  for (let envelope = s.wire.shift(); envelope !== undefined && count < limit; envelope = s.wire.shift(), count++)
    s.deliverEnvelope(envelope);
  return count;
};

test('decisions after an undecided instance are sent once, not in an endless loop', () => {
  const s = new Schedule('A,B,C').submit('A', 'x').lose();
  // The command exceeds the size limit of a reply.
  s.submit('A', 'y'.repeat(300_000)).ask('preAccept', 'A', 'B').deliverAll();
  s.fire('B', 'tell', 'acceptor');
  expect(delivered(s, 1000)).toBeLessThan(10);
});

/** Delivers all messages, but loses those between this node and the others. */
const deliverAllExcept = (s: Schedule, node: string): void => {
  for (let envelope = s.wire.shift(); envelope !== undefined; envelope = s.wire.shift())
    if (envelope.from.node === envelope.to.node || (envelope.from.node !== node && envelope.to.node !== node)) s.deliverEnvelope(envelope);
};

/** B and C have executed and truncated these commands. A has not received them. */
const withoutA = (commands: readonly string[]): Schedule => {
  const s = new Schedule('A,B,C', { snapshot: 1 });
  for (const command of commands) {
    s.submit('B', command);
    deliverAllExcept(s, 'A');
  }
  for (let i = 0; i < 4; i++)
    for (const node of ['B', 'C']) {
      s.fire(node, 'tell', 'acceptor');
      deliverAllExcept(s, 'A');
    }
  return s;
};

test('a node installs a snapshot although it keeps executing commands that the snapshot lacks', () => {
  const s = withoutA(['x', 'y', 'z']);
  for (let i = 0; i < 20 && !s.executed.get('A')?.includes('x'); i++) {
    s.now += 3000;
    s.fire('A', 'tell', 'acceptor');
    for (let envelope = s.wire.shift(); envelope !== undefined; envelope = s.wire.shift()) {
      if (envelope.message.kind === 'part') s.submit('A', 'own', undefined, 'own').ask('preAccept', 'A', 'B,C');
      s.deliverEnvelope(envelope);
    }
  }
  expect(s.executed.get('A')).toContain('x');
});

test('two nodes that each missed the commands of the other catch up without the third', () => {
  const s = new Schedule('A,B,C', { snapshot: 1 });
  /** Decides and truncates three commands of `node` without the node `apart`. Snapshot transfers are lost. */
  const decide = (node: string, apart: string): void => {
    const deliverSome = (): void => {
      for (let envelope = s.wire.shift(); envelope !== undefined; envelope = s.wire.shift())
        if (envelope.from.node !== apart && envelope.to.node !== apart && envelope.message.kind !== 'part') s.deliverEnvelope(envelope);
    };
    for (const i of [1, 2, 3]) {
      s.submit(node, `${node}${i}`, undefined, node);
      deliverSome();
    }
    for (let i = 0; i < 4; i++)
      for (const each of [node, 'C']) {
        s.fire(each, 'tell', 'acceptor');
        deliverSome();
      }
  };
  decide('A', 'B');
  decide('B', 'A');
  for (let i = 0; i < 20; i++) {
    s.now += 3000;
    for (const node of ['A', 'B']) {
      s.fire(node, 'tell', 'acceptor').expireRecoveryTimer(node);
      deliverAllExcept(s, 'C');
    }
  }
  for (const node of ['A', 'B']) expect([...(s.executed.get(node) as string[])].sort()).toEqual(['A1', 'A2', 'A3', 'B1', 'B2', 'B3']);
});

test('a node that has installed a snapshot still serves the decisions in it that it has in its own log', () => {
  const s = new Schedule('A,B,C,D,E', { snapshot: 1 });
  /** Delivers the messages among these nodes. Snapshots are transferred only between B and C. */
  const deliverSome = (among: string): void => {
    for (let envelope = s.wire.shift(); envelope !== undefined; envelope = s.wire.shift()) {
      const { from, to, message } = envelope;
      const isState = message.kind === 'part' || message.kind === 'nextPart';
      if (among.includes(from.node) && among.includes(to.node) && (!isState || !/[ADE]/.test(from.node + to.node)))
        s.deliverEnvelope(envelope);
    }
  };
  const gossip = (among: string, times: number): void => {
    for (let i = 0; i < times; i++)
      for (const node of among) {
        s.now += 3000;
        s.fire(node, 'tell', 'acceptor');
        deliverSome(among);
      }
  };
  const decide = (node: string, among: string): void => {
    for (const i of [1, 2, 3]) {
      s.submit(node, `${node}${i}`, undefined, node);
      deliverSome(among);
      // Let the leader give up on the nodes that do not reply.
      for (let again = 0; again < 3; again++) {
        s.now += 3000;
        s.fire(node, 'resend', 'leader');
        deliverSome(among);
      }
    }
  };
  decide('A', 'ABDE');
  gossip('ABDE', 8);
  decide('D', 'ADE');
  gossip('ADE', 8);
  decide('C', 'ABC');
  gossip('BC', 8);
  for (let i = 0; i < 20; i++) {
    s.now += 3000;
    for (const node of 'CDE') {
      s.fire(node, 'tell', 'acceptor').expireRecoveryTimer(node);
      for (let envelope = s.wire.shift(); envelope !== undefined; envelope = s.wire.shift())
        if (!/[AB]/.test(envelope.from.node + envelope.to.node)) s.deliverEnvelope(envelope);
    }
  }
  const all = ['A1', 'A2', 'A3', 'C1', 'C2', 'C3', 'D1', 'D2', 'D3'];
  for (const node of 'CDE') expect([...(s.executed.get(node) as string[])].sort()).toEqual(all);
});
