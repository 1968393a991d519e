import { type ActorContext, admitted, type ChooseEvent, type Effects, type Role } from '@synod/core/consensus';
import { owningBallots } from '@synod/core/internal';
import { Call } from '@synod/core/synod';
import { Acceptor } from '../../../packages/fast-paxos/src/synod/acceptor.js';
import { Coordinator } from '../../../packages/fast-paxos/src/synod/coordinator.js';
import { fastSynodInvariants } from '../../../packages/fast-paxos/src/synod/invariants/index.js';
import { Learner } from '../../../packages/fast-paxos/src/synod/learner.js';
import type { AcceptorMessage, CoordinatorMessage } from '../../../packages/fast-paxos/src/synod/messages.js';
import { type Recovery, withDefaults } from '../../../packages/fast-paxos/src/synod/options.js';
import { type Placement, placementOf } from '../../../packages/fast-paxos/src/synod/placement.js';
import { Proposer } from '../../../packages/fast-paxos/src/synod/proposer.js';
import { observersOf } from '../../core/consensus/observers-of.js';
import { ScriptedRoles, utf8 } from '../../core/consensus/synod/scripted-roles.js';

const ACCEPTORS = ['a1', 'a2', 'a3', 'a4', 'a5'];
const COORDINATORS = ['A', 'B'];
/** Each proposer has a learner, which receives the acceptors' votes. */
const PROPOSERS = ['P', 'Q', 'R'];

/** The roles of single-decree Fast Paxos under a script, with five acceptors and invariants. Initially, A has opened ballot 1.A. */
export class Schedule extends ScriptedRoles {
  /** For each node, the ballot at which it saw a value chosen. */
  readonly chosenAt = new Map<string, ChooseEvent['ballot']>();

  constructor({ recovery = 'coordinated' }: { readonly recovery?: Recovery } = {}) {
    const playing = (role: string): readonly string[] =>
      role === 'acceptor' ? ACCEPTORS : role === 'coordinator' ? COORDINATORS : PROPOSERS;
    const placement = placementOf({ playing });
    const options = withDefaults({ recovery });
    const observers = observersOf(fastSynodInvariants({ topology: { playing }, uncoordinated: options.uncoordinated }));
    const chosenAt = new Map<string, ChooseEvent['ballot']>();
    super({
      roles: {
        ...Object.fromEntries(ACCEPTORS.map((node) => [node, ['acceptor']])),
        ...Object.fromEntries(PROPOSERS.map((node) => [node, ['learner', 'proposer']])),
        ...Object.fromEntries(COORDINATORS.map((node) => [node, ['coordinator']])),
      },
      make: (role, context, effects) => make(role, placement, options, context, effects),
      traced: (node, event) => {
        if (event.event === 'choose') chosenAt.set(node, (event as ChooseEvent).ballot);
        observers.traced(node, event);
      },
      received: (envelope) => observers.received(envelope),
      recovered: (address, found) => observers.recovered(address, found),
    });
    this.chosenAt = chosenAt;
  }

  /** Submits a value at a node, whose proposer sends it to the acceptors. */
  propose(node: string, value: string): this {
    const call = new Call(utf8.encode(value), this.now, this.now + 60_000, { resolve: () => {}, reject: () => {} });
    return this.sendFromClient(node, 'proposer', { kind: 'propose', call });
  }

  /** Delivers a proposer's proposal to these acceptors, and loses it for the others. */
  votes(proposer: string, acceptors: string): this {
    this.deliver('proposal', proposer, acceptors);
    this.take(({ from, message }) => message.kind === 'proposal' && from.node === proposer);
    return this;
  }

  /** Delivers the votes of these acceptors to a coordinator. */
  deliverVotes(coordinator: string, acceptors: string): this {
    this.deliver('accepted', acceptors, coordinator, 'coordinator');
    return this;
  }
}

const make = (
  role: string,
  placement: Placement,
  options: ReturnType<typeof withDefaults>,
  context: ActorContext,
  effects: Effects,
): Role<never> => {
  if (role === 'acceptor') return admitted<AcceptorMessage>(new Acceptor(context, effects, placement, options));
  if (role === 'coordinator') return owningBallots<CoordinatorMessage>(new Coordinator(context, effects, placement, options));
  if (role === 'learner') return new Learner(context, effects, placement, options);
  return new Proposer(context, effects, placement, options);
};
