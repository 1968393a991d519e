import { colocated, group, multiPaxos, stateMachine } from '@synod/core';
import type { Effect } from '@synod/core/consensus';
import { isKind, Kind, membersOf, plugin, type RoleActor } from '@synod/core/multi-paxos';
import { allFaults, exactlyOnce, linearizableList, listWorkload, RecordingMachine, rough, simulate } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { delay, filter, mergeMap, of } from 'rxjs';
import { expect, test } from 'vitest';
import { fastPaxos } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import { seeds } from '../../../../support/tier.js';
import { compression } from './compression.js';

test.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
])('%s keeps its invariants under faults, while plug-ins drop, delay and wrap sends to other nodes', (_, protocol) => {
  const changed = { dropped: 0, delayed: 0 };
  /** Withholds two of three accepts from the last acceptor. */
  const thrifty: RoleActor = (mailbox$, context, builtIn) => {
    let accepts = 0;
    const isSpare = (node: string): boolean => node !== context.self.node && node === membersOf(context, 'acceptor').at(-1);
    const isKept = (effect: Effect): boolean => {
      if (effect.effect !== 'send' || !isKind(effect.message, Kind.accept) || !isSpare(effect.to.node) || ++accepts % 3 === 0) return true;
      changed.dropped++;
      return false;
    };
    return builtIn(mailbox$, context).pipe(filter(isKept));
  };
  const delaying: RoleActor = (mailbox$, context, builtIn) =>
    builtIn(mailbox$, context).pipe(
      mergeMap((effect) => {
        if (effect.effect !== 'send' || effect.to.node === context.self.node) return of(effect);
        changed.delayed++;
        return of(effect).pipe(delay(context.random.uint32() % 10, context.scheduler));
      }),
    );
  const sparing = plugin({ name: 'sparing/1', roles: { leader: thrifty, acceptor: delaying } });
  for (const seed of seeds(1, 40)) {
    const { verdict } = simulate({
      ...{ seed, duration: 4000, topology: colocated(['a', 'b', 'c']), faults: allFaults, network: rough },
      group: ({ recorder }) =>
        group(
          'list',
          protocol(),
          stateMachine(() => new RecordingMachine(recorder)),
          sparing,
          compression,
        ),
      storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
      workload: listWorkload(),
      invariants: [exactlyOnce, linearizableList],
    });
    expect(verdict).toEqual({ verdict: 'passed' });
  }
  expect(Math.min(changed.dropped, changed.delayed)).toBeGreaterThan(0);
});
