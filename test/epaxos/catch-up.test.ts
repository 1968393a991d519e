import { expect, test } from 'vitest';
import { Schedule } from './schedule.js';

/** How many messages between nodes are delivered, of at most so many. */
const delivered = (s: Schedule, most: number): number => {
  let count = 0;
  for (let said = s.wire.shift(); said !== undefined && count < most; said = s.wire.shift(), count++) s.hand(said);
  return count;
};

test('decisions beyond one that nobody knows are told once, not again and again', () => {
  const s = new Schedule('A,B,C').submit('A', 'x').lose();
  // Larger than an answer.
  s.submit('A', 'y'.repeat(300_000)).ask('preAccept', 'A', 'B').deliverAll();
  s.fire('B', 'tell', 'acceptor');
  expect(delivered(s, 1000)).toBeLessThan(10);
});

/** Delivers everything but what comes from this node, or goes to it. */
const flowWithout = (s: Schedule, node: string): void => {
  for (let said = s.wire.shift(); said !== undefined; said = s.wire.shift())
    if (said.from.node === said.to.node || (said.from.node !== node && said.to.node !== node)) s.hand(said);
};

/** B and C have executed these, and forgotten them; A has not heard of them. */
const withoutA = (commands: readonly string[]): Schedule => {
  const s = new Schedule('A,B,C', { snapshot: 1 });
  for (const command of commands) {
    s.submit('B', command);
    flowWithout(s, 'A');
  }
  for (let i = 0; i < 4; i++)
    for (const node of ['B', 'C']) {
      s.fire(node, 'tell', 'acceptor');
      flowWithout(s, 'A');
    }
  return s;
};

test('a node takes over the state of another though it goes on executing commands that this one has not heard of', () => {
  const s = withoutA(['x', 'y', 'z']);
  for (let i = 0; i < 20 && !s.executed.get('A')?.includes('x'); i++) {
    s.now += 3000;
    s.fire('A', 'tell', 'acceptor');
    for (let said = s.wire.shift(); said !== undefined; said = s.wire.shift()) {
      if (said.message.kind === 'part') s.submit('A', 'own', undefined, 'own').ask('preAccept', 'A', 'B,C');
      s.hand(said);
    }
  }
  expect(s.executed.get('A')).toContain('x');
});

test('two nodes that were each apart from the other catch up without the third', () => {
  const s = new Schedule('A,B,C', { snapshot: 1 });
  /** The others decide and forget what this node is asked for. C sends nobody its state: that takes longer. */
  const decide = (node: string, apart: string): void => {
    const flow = (): void => {
      for (let said = s.wire.shift(); said !== undefined; said = s.wire.shift())
        if (said.from.node !== apart && said.to.node !== apart && said.message.kind !== 'part') s.hand(said);
    };
    for (const i of [1, 2, 3]) {
      s.submit(node, `${node}${i}`, undefined, node);
      flow();
    }
    for (let i = 0; i < 4; i++)
      for (const each of [node, 'C']) {
        s.fire(each, 'tell', 'acceptor');
        flow();
      }
  };
  decide('A', 'B');
  decide('B', 'A');
  for (let i = 0; i < 20; i++) {
    s.now += 3000;
    for (const node of ['A', 'B']) {
      s.fire(node, 'tell', 'acceptor').see(node);
      flowWithout(s, 'C');
    }
  }
  for (const node of ['A', 'B']) expect([...(s.executed.get(node) as string[])].sort()).toEqual(['A1', 'A2', 'A3', 'B1', 'B2', 'B3']);
});

test('a node that has taken over a state still tells the decisions in it that it knows itself', () => {
  const s = new Schedule('A,B,C,D,E', { snapshot: 1 });
  /** Delivers what is said among these; of states only those that C asks B for. */
  const flow = (among: string): void => {
    for (let said = s.wire.shift(); said !== undefined; said = s.wire.shift()) {
      const { from, to, message } = said;
      const isState = message.kind === 'part' || message.kind === 'nextPart';
      if (among.includes(from.node) && among.includes(to.node) && (!isState || !/[ADE]/.test(from.node + to.node))) s.hand(said);
    }
  };
  const tell = (among: string, times: number): void => {
    for (let i = 0; i < times; i++)
      for (const node of among) {
        s.now += 3000;
        s.fire(node, 'tell', 'acceptor');
        flow(among);
      }
  };
  const decide = (node: string, among: string): void => {
    for (const i of [1, 2, 3]) {
      s.submit(node, `${node}${i}`, undefined, node);
      flow(among);
      // Until it asks nobody any more who does not answer.
      for (let again = 0; again < 3; again++) {
        s.now += 3000;
        s.fire(node, 'resend', 'leader');
        flow(among);
      }
    }
  };
  decide('A', 'ABDE');
  tell('ABDE', 8);
  decide('D', 'ADE');
  tell('ADE', 8);
  decide('C', 'ABC');
  tell('BC', 8);
  for (let i = 0; i < 20; i++) {
    s.now += 3000;
    for (const node of 'CDE') {
      s.fire(node, 'tell', 'acceptor').see(node);
      for (let said = s.wire.shift(); said !== undefined; said = s.wire.shift())
        if (!/[AB]/.test(said.from.node + said.to.node)) s.hand(said);
    }
  }
  const all = ['A1', 'A2', 'A3', 'C1', 'C2', 'C3', 'D1', 'D2', 'D3'];
  for (const node of 'CDE') expect([...(s.executed.get(node) as string[])].sort()).toEqual(all);
});
