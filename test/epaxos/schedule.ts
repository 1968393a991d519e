import { type ActorContext, admitted, type CallOutcome, type Effects, type Role } from '@synod/core/consensus';
import { Acceptor } from '../../packages/epaxos/src/acceptor/acceptor.js';
import { classesOf, type TouchedKeys } from '../../packages/epaxos/src/conflict-keys.js';
import type { EPaxosEvent } from '../../packages/epaxos/src/events.js';
import { epaxosInvariants } from '../../packages/epaxos/src/invariants/index.js';
import { MAX_LINGER_MS } from '../../packages/epaxos/src/leader/batch-linger.js';
import { Leader } from '../../packages/epaxos/src/leader/leader.js';
import { Learner } from '../../packages/epaxos/src/learner/learner.js';
import type { AcceptorMessage } from '../../packages/epaxos/src/messages.js';
import { type EPaxosOptions, type EPaxosSettings, withDefaults } from '../../packages/epaxos/src/options.js';
import { type Placement, placementOf } from '../../packages/epaxos/src/placement.js';
import { invariantHooks } from '../core/consensus/synod/invariant-hooks.js';
import { ScriptedRoles, utf8 } from '../core/consensus/synod/scripted-roles.js';

type Event<Name extends EPaxosEvent['event']> = Extract<EPaxosEvent, { readonly event: Name }>;

const codec = { encode: (value: unknown) => utf8.encode(String(value)), decode: utf8.decode };
const codecs = { command: codec, result: codec, query: codec, answer: codec };

/** The roles of Egalitarian Paxos under a script, with invariants. */
export class Schedule extends ScriptedRoles {
  /** By node, the commands that it has executed, in order. */
  readonly executed: ReadonlyMap<string, readonly string[]>;
  /** The values that recoveries have picked. */
  readonly picks: readonly Event<'pick'>[];
  /** The size of the dependency cycle of each executed command. */
  readonly #cycles: readonly number[];

  constructor(nodes: string, settings: EPaxosSettings = {}) {
    const members = nodes.split(',');
    const placement = placementOf({ playing: () => members });
    const executed = new Map(members.map((node): [string, string[]] => [node, []]));
    const picks: Event<'pick'>[] = [];
    const cycles: number[] = [];
    // A restarted acceptor sends its decisions to its learner immediately, so the learner must start first.
    const watch = invariantHooks(epaxosInvariants, 'learner');
    const options = withDefaults(settings);
    super({
      ...watch,
      roles: Object.fromEntries(members.map((node) => [node, ['learner', 'leader', 'acceptor']])),
      make: (role, context, effects) => make(role, { placement, options }, context, effects, executed),
      traced: (node, event) => {
        const known = event as unknown as EPaxosEvent;
        if (known.event === 'pick') picks.push(known);
        if (known.event === 'execute') cycles.push(known.circle);
        watch.traced(node, event);
      },
    });
    this.executed = executed;
    this.picks = picks;
    this.#cycles = cycles;
  }

  get largestCycle(): number {
    return Math.max(...this.#cycles);
  }

  /** Submits a command at a node, which sends its PreAccept messages. Commands with the same `key` interfere. */
  submit(node: string, command: string, onResult: (outcome: string) => void = () => {}, key = ''): this {
    return this.#call(node, 'command', command, ({ outcome }) => onResult(outcome), key);
  }

  /** Reads the number of executed commands at a node. */
  read(node: string, onResult: (count: number) => void, keys: TouchedKeys = ''): this {
    const settle = ({ outcome, value }: CallOutcome): void => {
      if (outcome === 'done') onResult(Number(utf8.decode(value)));
    };
    return this.#call(node, 'query', '', settle, keys);
  }

  #call(node: string, type: 'command' | 'query', text: string, settle: (answer: CallOutcome) => void, key: TouchedKeys = ''): this {
    // Skip the linger time of the previous batch.
    this.now += MAX_LINGER_MS;
    const [payload, deadline] = [utf8.encode(text), this.now + 1e9];
    this.sendFromClient(node, 'leader', {
      kind: 'submit',
      call: { type, details: classesOf(key), payload, deadline, settle, stopped: () => {} },
    });
    this.deliver('flush', node, node);
    return this;
  }

  /** Lets `wait` ms pass at a node, so that it recovers the undecided instances. */
  expireRecoveryTimer(node: string, wait = 1e6): this {
    // The first check only starts the timeouts.
    this.fire(node, 'watch', 'acceptor');
    this.now += wait;
    return this.fire(node, 'watch', 'acceptor');
  }

  /** Delivers a request to these acceptors, and their replies to the leader. */
  ask(kind: 'preAccept' | 'prepare' | 'accept', from: string, to: string): this {
    this.deliver(kind, from, to, 'acceptor');
    this.deliver({ preAccept: 'preAccepted', prepare: 'promised', accept: 'accepted' }[kind], to, from, 'leader');
    return this;
  }
}

const make = (
  role: string,
  { placement, options }: { readonly placement: Placement; readonly options: EPaxosOptions },
  context: ActorContext,
  effects: Effects,
  executed: ReadonlyMap<string, string[]>,
): Role<never> => {
  if (role === 'acceptor') return admitted<AcceptorMessage>(new Acceptor(context, effects, placement, options));
  if (role === 'leader') return new Leader(context, effects, placement, options);
  const done = executed.get(context.self.node) as string[];
  // The state machine is empty after a restart.
  done.length = 0;
  const machine = {
    apply: (command: unknown) => done.push(String(command)),
    query: () => done.length,
    snapshot: () => [utf8.encode(JSON.stringify(done))],
    restore: ([piece]: Iterable<Uint8Array>) => {
      done.splice(0, done.length, ...(JSON.parse(utf8.decode(piece as Uint8Array)) as string[]));
    },
  };
  return new Learner(context, effects, placement, options, machine, codecs);
};
