import { type ActorContext, admitted, type CallOutcome, type Effects, type Role } from '@synod/core/consensus';
import { epaxosInvariants } from '@synod/epaxos/simulation';
import { Acceptor } from '../../packages/epaxos/src/acceptor/acceptor.js';
import { classesOf, type TouchedKeys } from '../../packages/epaxos/src/conflict-keys.js';
import type { EPaxosEvent } from '../../packages/epaxos/src/events.js';
import { MAX_LINGER_MS } from '../../packages/epaxos/src/leader/batch-linger.js';
import { Leader } from '../../packages/epaxos/src/leader/leader.js';
import { Learner } from '../../packages/epaxos/src/learner/learner.js';
import type { AcceptorMessage } from '../../packages/epaxos/src/messages.js';
import { type EPaxosOptions, type EPaxosSettings, withDefaults } from '../../packages/epaxos/src/options.js';
import { type Placement, placementOf } from '../../packages/epaxos/src/placement.js';
import { ScriptedRoles, utf8 } from '../core/synod/scripted-roles.js';
import { watched } from '../core/synod/watched.js';

type Event<Name extends EPaxosEvent['event']> = Extract<EPaxosEvent, { readonly event: Name }>;

const codec = { encode: (value: unknown) => utf8.encode(String(value)), decode: utf8.decode };
const codecs = { command: codec, result: codec, query: codec, answer: codec };

/** The roles of Egalitarian Paxos under a script; the invariants watch all of it. */
export class Schedule extends ScriptedRoles {
  /** By node, the commands that it has executed, in order. */
  readonly executed: ReadonlyMap<string, readonly string[]>;
  /** What was found out by those who saw to an instance of another. */
  readonly picks: readonly Event<'pick'>[];
  /** The largest number of commands that depended on each other. */
  readonly #circles: readonly number[];

  constructor(nodes: string, settings: EPaxosSettings = {}) {
    const members = nodes.split(',');
    const placement = placementOf({ playing: () => members });
    const executed = new Map(members.map((node): [string, string[]] => [node, []]));
    const picks: Event<'pick'>[] = [];
    const circles: number[] = [];
    // An acceptor that begins again tells its learner at once what is decided: so that must have begun.
    const watch = watched(epaxosInvariants, 'learner');
    const options = withDefaults(settings);
    super({
      ...watch,
      roles: Object.fromEntries(members.map((node) => [node, ['learner', 'leader', 'acceptor']])),
      make: (role, context, effects) => make(role, { placement, options }, context, effects, executed),
      traced: (node, event) => {
        const known = event as unknown as EPaxosEvent;
        if (known.event === 'pick') picks.push(known);
        if (known.event === 'execute') circles.push(known.circle);
        watch.traced(node, event);
      },
    });
    this.executed = executed;
    this.picks = picks;
    this.#circles = circles;
  }

  get largestCircle(): number {
    return Math.max(...this.#circles);
  }

  /**
   * The client of this node wants this executed, and its leader has an instance for it: others are asked what it interferes with. `told` hears
   * what came of it. `key`: commands with the same one interfere.
   */
  submit(node: string, command: string, told: (outcome: string) => void = () => {}, key = ''): this {
    return this.#call(node, 'command', command, ({ outcome }) => told(outcome), key);
  }

  /** The client of this node asks how many commands were executed, and `told` hears that. */
  read(node: string, told: (count: number) => void, keys: TouchedKeys = ''): this {
    const settle = ({ outcome, value }: CallOutcome): void => {
      if (outcome === 'done') told(Number(utf8.decode(value)));
    };
    return this.#call(node, 'query', '', settle, keys);
  }

  #call(node: string, type: 'command' | 'query', text: string, settle: (answer: CallOutcome) => void, key: TouchedKeys = ''): this {
    // So it need not wait for the one before.
    this.now += MAX_LINGER_MS;
    const [payload, deadline] = [utf8.encode(text), this.now + 1e9];
    this.say(node, 'leader', { kind: 'submit', call: { type, details: classesOf(key), payload, deadline, settle, stopped: () => {} } });
    this.deliver('flush', node, node);
    return this;
  }

  /** This node has waited for long enough, so many ms, and sees to what is not decided. */
  see(node: string, wait = 1e6): this {
    // The first time it only begins to wait.
    this.fire(node, 'watch', 'acceptor');
    this.now += wait;
    return this.fire(node, 'watch', 'acceptor');
  }

  /** Asks these, who answer. */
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
  // A life begins with nothing.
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
