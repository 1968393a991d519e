import { colocated } from '@synod/core';
import { Effects, EntryType, emptyEntry } from '@synod/core/consensus';
import { type CoordinatorContext, FastPhase2, fastMajority } from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import { DEFAULTS } from '../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { placementOf } from '../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import type { FastPropose } from '../../../packages/fast-paxos/src/log/messages.js';

const NODES = ['a', 'b', 'c', 'd'];
const WINDOW = 4;

test('a coordinator loses none of its own entries if its ballot opens while the window is more than full', () => {
  const book = new AddressBook(NODES);
  const address = (role: string, node = 'a') => book.of(node, 'log', role);
  const proposed = new Set<number>();
  const effects = new Effects((effect) => {
    if (effect.effect === 'send' && effect.message.kind === 'fastPropose')
      for (const { time } of (effect.message as FastPropose).entries) proposed.add(time);
  });
  const phase2 = new FastPhase2({
    ...{ context: { self: address('leader'), address, now: () => 0, gauges: {} }, effects, ballot: { round: 1, node: 'a' } },
    ...{ placement: placementOf(colocated(NODES), fastMajority), options: { ...DEFAULTS, window: { slots: WINDOW, bytes: 1 << 20 } } },
    ...{ truncation: { proposed: () => {}, below: 0, bytes: 0 }, first: 0, chosen: () => {}, request: () => {}, stamp: () => 0 },
    ...{ fast: { timeout: 100 }, fastMode: { reasonToClose: () => undefined, decided: () => {}, closed: () => {} } },
  } as unknown as CoordinatorContext);
  const tick = (time: number) => emptyEntry(EntryType.Tick, time);
  const beat = (): void => phase2.beat(0, new Set(NODES), true);
  phase2.propose(Array.from({ length: WINDOW + 1 }, () => tick(0)));
  beat();
  for (const time of [1, 2, 3]) phase2.propose([tick(time)]);
  beat();
  for (const node of NODES) phase2.accepted(node, 0, WINDOW + 1);
  beat();
  expect([...proposed]).toEqual([1, 2, 3]);
});
