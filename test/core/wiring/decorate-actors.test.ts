import { colocated, decorate, group, multiPaxos, type Node, type Part, RefusedError, state, tracing } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import type { ActorDecorator } from '@synod/core/internal';
import { filter, ignoreElements, map, mergeWith, tap } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { counters } from '../../support/counters.js';
import { follow } from '../../support/follow.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

describe('a decorator', () => {
  const one = (...parts: Part[]): { cluster: VirtualCluster; node: Node } => {
    const cluster = new VirtualCluster({ topology: colocated(['a']), mayFail: true });
    const node = cluster.start('a', { parts: [counters, tracing('rules'), ...parts] });
    return { cluster, node };
  };

  test('sees the messages and the effects of its role', () => {
    const received: string[] = [];
    const done: string[] = [];
    const watch: ActorDecorator = (actor) => (mailbox$, context) =>
      actor(mailbox$.pipe(tap(({ message }) => received.push(message.kind))), context).pipe(tap(({ effect }) => done.push(effect)));
    const { cluster } = one(decorate('acceptor', watch));
    cluster.run(1000);
    follow(cluster.node('a').of(counters).submit$({ add: 1 }));
    cluster.run(100);
    for (const kind of ['enrol', 'probe', 'prepare', 'accept', 'heartbeat']) expect(received).toContain(kind);
    for (const effect of ['persist', 'send', 'startTimer', 'trace']) expect(done).toContain(effect);
    expect(received).not.toContain('submit');
  });

  test('can filter messages: nothing is chosen if the acceptor receives no accept message', () => {
    const deaf: ActorDecorator = (actor) => (mailbox$, context) =>
      actor(mailbox$.pipe(filter(({ message }) => message.kind !== 'accept')), context);
    const { cluster } = one(decorate('acceptor', deaf));
    cluster.run(1000);
    const submitted = follow(cluster.node('a').of(counters).submit$({ add: 1 }, { deadline: 500 }));
    cluster.run(1000);
    expect(submitted.error).toBeInstanceOf(RefusedError);
  });

  test('of a node applies to every group, and one of a group only to that group; the first is innermost', () => {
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
      state<number, number, number, number, number>({ initial: 0, apply: () => 0, read: () => 0 }),
      decorate('proposer', named('group')) as never,
    );
    const { cluster, node } = one(own, decorate('proposer', named('node 1')), decorate('proposer', named('node 2')));
    follow(cluster.node('a').of(counters).submit$({ add: 1 }));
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

  test('may add effects, and suppress those of the actor', () => {
    const silent: ActorDecorator = (actor) => (mailbox$, context) =>
      actor(mailbox$, context).pipe(ignoreElements(), mergeWith([{ effect: 'notify' as const, notice: { event: 'I am the learner' } }]));
    const events: string[] = [];
    const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters] });
    const node = cluster.create('a', { parts: [counters, decorate('learner', silent)] });
    node.events$.subscribe(({ event }) => events.push(event));
    follow(node.start$());
    const submitted = follow(node.of(counters).submit$({ add: 1 }, { deadline: 300 }));
    cluster.run(1000);
    expect(events).toContain('I am the learner');
    expect(submitted.error).toBeInstanceOf(RefusedError);
  });
});
