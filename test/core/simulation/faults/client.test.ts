import { always } from '@synod/core/simulation';
import { timer } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { Clients } from '../../../../packages/core/src/simulation/clients.js';
import { clientRestarts, lulls, retryStorms, shortDeadlines } from '../../../../packages/core/src/simulation/faults/client.js';
import { bareWorld } from './bare-world.js';

/** Creates clients whose nodes reply after 5 ms, and records the deadlines of their requests. */
const setUp = () => {
  const bare = bareWorld({ nodes: ['a', 'b', 'x'], members: ['a', 'b'] });
  const deadlines: number[] = [];
  const clients = new Clients(bare.world, {
    clients: 4,
    nodes: ['a', 'b', 'x'],
    of: ({ id }) => id,
    think: always(50),
    deadline: 2000,
    workload: {
      next: (_random, id) => ({ op: 'greet', arg: id }),
      probe: (id) => ({ op: 'greet', arg: id }),
      ask: (_node: string, _request, deadline) => {
        deadlines.push(deadline);
        return timer(Math.min(5, deadline), bare.world.scheduler);
      },
    },
  });
  const asked = () => {
    deadlines.length = 0;
    bare.world.runFor(1000);
    return deadlines.length;
  };
  return { ...bare, clients, deadlines, asked };
};

describe('clients under timing faults', () => {
  test('time out early while the fault lasts', () => {
    const { begin, asked, deadlines, clients } = setUp();
    const usual = asked();
    const end = begin(shortDeadlines);
    expect(asked()).toBeLessThan(usual * 1.5);
    expect(new Set(deadlines).size).toBe(1);
    expect(deadlines[0]).toBeLessThanOrEqual(200);
    end();
    asked();
    expect(new Set(deadlines)).toEqual(new Set([2000]));
    expect(clients.deadline).toBe(2000);
  });

  test('retry immediately during a retry storm, and not after it', () => {
    const { begin, asked, deadlines } = setUp();
    const usual = asked();
    const end = begin(retryStorms);
    asked();
    expect(asked()).toBeGreaterThan(usual * 4);
    expect(deadlines[0]).toBeLessThanOrEqual(30);
    end();
    asked();
    expect(asked()).toBeLessThan(usual * 1.5);
  });

  test('send almost no requests during a lull', () => {
    const { begin, asked, deadlines } = setUp();
    const usual = asked();
    const end = begin(lulls);
    asked();
    expect(asked()).toBeLessThan(usual / 10);
    expect(new Set(deadlines)).not.toContain(Number.POSITIVE_INFINITY);
    end();
    for (let i = 0; i < 4; i++) asked();
    expect(asked()).toBeGreaterThan(usual / 2);
  });

  test('use the shortest of several deadlines, each of which is lifted separately', () => {
    const { clients } = setUp();
    const [some, little] = [clients.shortenTimeouts(100), clients.shortenTimeouts(10)];
    expect(clients.deadline).toBe(10);
    some();
    expect(clients.deadline).toBe(10);
    little();
    little();
    expect(clients.deadline).toBe(2000);
  });

  test('cannot be injected without clients', () => {
    expect(() => bareWorld().begin(retryStorms)).toThrow('retry storm cannot happen now');
  });
});

describe('a node outside the cluster', () => {
  test('crashes and restarts; without such a node, the fault does not start', () => {
    const { world, begin, incarnation } = setUp();
    const end = begin(clientRestarts);
    expect(world.up).toEqual(['a', 'b']);
    end();
    expect(world.up).toEqual(['a', 'b', 'x']);
    expect(incarnation('x').incarnation).toBe(2);
    expect(() => bareWorld().begin(clientRestarts)).toThrow('client restart cannot happen now');
  });
});
