import { topology } from '@synod/core';
import type { ActorContext, Effects, Role } from '@synod/core/consensus';
import { admitted } from '../../../../packages/core/src/consensus/enrolment/voter-admission.js';
import type { Quorums } from '../../../../packages/core/src/consensus/quorum.js';
import { Acceptor } from '../../../../packages/core/src/consensus/synod/acceptor/acceptor.js';
import { Call } from '../../../../packages/core/src/consensus/synod/client/call.js';
import { Learner } from '../../../../packages/core/src/consensus/synod/learner/learner.js';
import type { AcceptorMessage, Propose } from '../../../../packages/core/src/consensus/synod/messages.js';
import { DEFAULTS, type LearnerMode } from '../../../../packages/core/src/consensus/synod/options.js';
import { type Placement, placementOf } from '../../../../packages/core/src/consensus/synod/placement.js';
import { enrolledProposer } from '../../../../packages/core/src/consensus/synod/proposer/durable-proposer.js';
import { asSpecified } from '../../../../packages/core/src/simulation/invariants/synod/as-specified.js';
import { Checker } from '../checker.js';
import { observersOf } from '../observers-of.js';
import { ScriptedRoles, utf8 } from './scripted-roles.js';

export interface Setting {
  readonly acceptors?: readonly string[];
  /** Each proposer is on its own node, with a learner. */
  readonly proposers?: readonly string[];
  readonly learning?: LearnerMode;
  readonly quorums?: Quorums;
}

/**
 * The roles of the Synod under a script, with invariants. Every proposer's first ballot has round 1, so the ballots of A, B, C and D are
 * ordered like 1, 2, 3 and 4 in the schedules of `consensus/RULES.md`.
 */
export class Schedule extends ScriptedRoles {
  readonly #checker: Checker;

  constructor({ acceptors = ['a1', 'a2', 'a3'], proposers = ['A', 'B', 'C', 'D'], learning = 'all', quorums }: Setting = {}) {
    const roles = Object.fromEntries([
      ...acceptors.map((node) => [node, ['acceptor']]),
      ...proposers.map((node) => [node, ['proposer', 'learner']]),
    ]);
    const placement = placementOf(topology(roles), learning, quorums);
    const checker = new Checker(Math.floor(acceptors.length / 2) + 1);
    const observers = observersOf([asSpecified(placement.quorum)]);
    super({
      roles,
      make: (role, context, effects) => make(role, placement, context, effects),
      traced: (node, event) => {
        checker.watch(node, event);
        observers.traced(node, event);
      },
      received: (envelope) => observers.received(envelope),
      recovered: (address, found) => observers.recovered(address, found),
    });
    this.#checker = checker;
  }

  /** Submits a value at a node. */
  propose(node: string, value: string): this {
    const call = new Call(utf8.encode(value), this.now, this.now + 60_000, { resolve: () => {}, reject: () => {} });
    return this.sendFromClient(node, 'learner', { kind: 'propose', call } satisfies Propose);
  }

  /** Delivers the acceptors' replies to a proposer, and returns their kinds. */
  answers(proposer: string): readonly string[] {
    return this.answersTo(proposer, 'proposer');
  }

  /** The chosen value, even if no node has learned it. */
  get chosen(): string | undefined {
    const entry = this.#checker.chosen(0);
    return entry && utf8.decode(entry.payload);
  }
}

const make = (role: string, placement: Placement, context: ActorContext, effects: Effects): Role<never> => {
  if (role === 'acceptor') return admitted<AcceptorMessage>(new Acceptor(context, effects, placement, DEFAULTS));
  if (role === 'proposer') return enrolledProposer(context, effects, placement, DEFAULTS);
  return new Learner(context, effects, placement, DEFAULTS);
};
