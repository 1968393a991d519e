import { colocated } from '@synod/core';
import { type Address, type Effect, Effects } from '@synod/core/consensus';
import type { Phase2Context } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/phase-2-context.js';
import type { MultiPaxosMessage, Request } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS, type MultiPaxosOptions } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { type Placement, placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import type { Entry } from '../../../../../packages/core/src/replication/log/entry.js';
import { addressOf, ballotOf, entryOf } from '../../fixtures.js';

export const ABC_PLACEMENT = placementOf(colocated(['a', 'b', 'c']));

export const entryOfBytes = (bytes: number): Entry => ({ ...entryOf('x'), payload: new Uint8Array(bytes) });
export const batchRequest = (seq: number, entry: Entry = entryOf('x')): Request => ({
  ...entry,
  kind: 'request',
  hops: 0,
  session: 1,
  seq,
});

/** A stand-in for the active leader, which provides the context of its components and records their effects. */
export class Phase2Bench {
  now = 0;
  chosen = 0;
  readonly timers: number[] = [];
  #sent: { readonly to: Address; readonly message: MultiPaxosMessage }[] = [];
  readonly effects = new Effects<MultiPaxosMessage>((effect) => this.#perform(effect));
  readonly context: Phase2Context;

  constructor(node: string, placement: Placement = ABC_PLACEMENT, options: Partial<MultiPaxosOptions> = {}) {
    this.context = {
      context: {
        self: addressOf(node, 'leader'),
        now: () => this.now,
        random: { uint32: () => 7 },
        logger: { info: () => {}, warn: () => {} },
        address: (role: string, other = node) => addressOf(other, role),
      },
      effects: this.effects,
      placement,
      options: { ...DEFAULTS, ...options },
      truncation: { below: 10, proposed: () => {}, truncateTail: () => {} },
      ballot: ballotOf('5.a'),
      first: 5,
      chosen: () => void this.chosen++,
      stamp: () => 0,
    } as unknown as Phase2Context;
  }

  /** Returns and clears the sent messages, as `accept → a`. */
  get sent(): readonly string[] {
    return this.messages.map(({ to, message }) => `${message.kind} → ${to.node}`);
  }

  get messages(): readonly { readonly to: Address; readonly message: MultiPaxosMessage }[] {
    return this.#sent.splice(0);
  }

  #perform(effect: Effect): void {
    if (effect.effect === 'send') this.#sent.push({ to: effect.to, message: effect.message as MultiPaxosMessage });
    if (effect.effect === 'startTimer') this.timers.push(effect.delay);
  }
}
