import { createNode, decorate, group, memoryStorage, memoryTransport, multiPaxos, type Node, RefusedError, state } from '@synod/core';
import type { ActorDecorator, Envelope } from '@synod/core/consensus';
import { filter, ignoreElements, map, mergeWith, tap } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { Cluster, colocatedOne, counters, follow, type Part } from '../cluster.js';

describe('a decorator', () => {
  const one = (...parts: Part[]): { cluster: Cluster; node: Node } => {
    const cluster = new Cluster(colocatedOne);
    const node = cluster.add('a', ...parts);
    return { cluster, node };
  };

  test('sees what its role is told, and what it does', () => {
    const told: string[] = [];
    const done: string[] = [];
    const watch: ActorDecorator = (actor) => (mailbox$, context) =>
      actor(mailbox$.pipe(tap(({ message }) => told.push(message.kind))), context).pipe(tap(({ effect }) => done.push(effect)));
    const { cluster } = one(decorate('acceptor', watch));
    cluster.run(1000);
    follow(cluster.client('a').submit$({ add: 1 }));
    cluster.run(100);
    for (const kind of ['enrol', 'probe', 'prepare', 'accept', 'heartbeat']) expect(told).toContain(kind);
    for (const effect of ['persist', 'send', 'startTimer', 'trace']) expect(done).toContain(effect);
    expect(told).not.toContain('submit');
  });

  test('can filter: an acceptor that never hears an Accept chooses nothing', () => {
    const deaf: ActorDecorator = (actor) => (mailbox$, context) =>
      actor(mailbox$.pipe(filter(({ message }) => message.kind !== 'accept')), context);
    const { cluster } = one(decorate('acceptor', deaf));
    cluster.run(1000);
    const submitted = follow(cluster.client('a').submit$({ add: 1 }, { deadline: 500 }));
    cluster.run(1000);
    expect(submitted.error).toBeInstanceOf(RefusedError);
  });

  test('of a node holds for every group, one of a group for that group alone; the first is innermost', () => {
    const order: string[] = [];
    const named =
      (name: string): ActorDecorator =>
      (actor) =>
      (mailbox$, context) =>
        actor(
          mailbox$.pipe(
            map((envelope: Envelope) => {
              if (envelope.message.kind === 'submit') order.push(`${name} ${context.self.group}`);
              return envelope;
            }),
          ),
          context,
        );
    const own = group(
      'own',
      multiPaxos(),
      state<number, number, number, number, number>({ initial: 0, apply: () => 0, query: () => 0 }),
      decorate('proposer', named('group')) as never,
    );
    const { cluster, node } = one(own, decorate('proposer', named('node 1')), decorate('proposer', named('node 2')));
    follow(cluster.client('a').submit$({ add: 1 }));
    follow(node.of(own).submit$(1));
    cluster.run(10);
    expect(order.filter((line) => line.endsWith('counters'))).toEqual(['node 2 counters', 'node 1 counters']);
    expect([...order.filter((line) => line.endsWith('own'))].sort()).toEqual(['group own', 'node 1 own', 'node 2 own']);
  });

  test('that throws stops the node', () => {
    const broken: ActorDecorator = (actor) => (mailbox$, context) =>
      actor(mailbox$, context).pipe(
        tap(({ effect }) => {
          if (effect === 'persist') throw new Error('decorator');
        }),
      );
    const { cluster, node } = one(decorate('leader', broken));
    cluster.run(1000);
    expect(follow(node.failure$).value).toMatchObject({ code: 'ACTOR_FAILED', role: 'leader', cause: { message: 'decorator' } });
  });

  test('may add effects of its own, and take all away', () => {
    const silent: ActorDecorator = (actor) => (mailbox$, context) =>
      actor(mailbox$, context).pipe(ignoreElements(), mergeWith([{ effect: 'notify' as const, notice: { event: 'I am the learner' } }]));
    const events: string[] = [];
    const cluster = new Cluster(colocatedOne);
    const handle = counters('a');
    const node = createNode(
      { self: 'a', cluster: colocatedOne },
      cluster.time(),
      memoryTransport(cluster.network),
      memoryStorage(),
      handle,
      decorate('learner', silent),
    );
    node.events$.subscribe(({ event }) => events.push(event));
    follow(node.start$());
    const submitted = follow(node.of(handle).submit$({ add: 1 }, { deadline: 300 }));
    cluster.run(1000);
    expect(events).toContain('I am the learner');
    expect(submitted.error).toBeInstanceOf(RefusedError);
  });
});
