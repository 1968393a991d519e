import { type ActorContext, admitted, type CallOutcome, type Effects, type Role } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { Acceptor } from '../../packages/speculative-paxos/src/acceptor/acceptor.js';
import { speculativePaxosInvariants } from '../../packages/speculative-paxos/src/invariants/index.js';
import type { AcceptorMessage } from '../../packages/speculative-paxos/src/messages.js';
import { withDefaults } from '../../packages/speculative-paxos/src/options.js';
import { Proposer } from '../../packages/speculative-paxos/src/proposer/proposer.js';
import { placementOf } from '../../packages/speculative-paxos/src/view-quorums.js';
import { invariantHooks } from '../core/consensus/synod/invariant-hooks.js';
import { ScriptedRoles, utf8 } from '../core/consensus/synod/scripted-roles.js';
import { codecs } from './acceptors.js';

/** The parameters of a random walk. */
export interface Walk {
  readonly nodes: string;
  readonly commands: number;
  /** The number of random events. */
  readonly steps: number;
  /** Chosen commands that acceptors keep for others. */
  readonly tail: number;
}

/** A list whose commands return their index. */
class List {
  #all: string[] = [];
  apply(command: unknown): number {
    return this.#all.push(String(command)) - 1;
  }
  query(): number {
    return this.#all.length;
  }
  snapshot(): readonly Uint8Array[] {
    return [utf8.encode(this.#all.join())];
  }
  restore([piece]: Iterable<Uint8Array>): void {
    const text = utf8.decode(piece as Uint8Array);
    this.#all = text === '' ? [] : text.split(',');
  }
  get text(): string {
    return this.#all.join();
  }
}

/**
 * Runs a random schedule of Speculative Paxos. Messages are reordered, duplicated and lost, timers fire early, and nodes restart. Then the
 * faults stop. Throws if an invariant is violated, the lists diverge, or a command is not at the index that its caller received.
 */
export const runRandomWalk = (seed: number, { nodes, commands, steps, tail }: Walk): void => {
  const random = new SeededRandom(seed);
  const members = [...nodes];
  const placement = placementOf({ playing: () => members });
  const options = withDefaults({ tail, logBytes: 100 * tail, window: 6 });
  const lists = new Map<string, List>();
  const make = (role: string, context: ActorContext, effects: Effects): Role<never> => {
    if (role === 'proposer') return new Proposer(context, effects, placement, options);
    const list = new List();
    lists.set(context.self.node, list);
    return admitted<AcceptorMessage>(new Acceptor(context, effects, placement, options, list, codecs));
  };
  const s = new ScriptedRoles({
    ...invariantHooks(speculativePaxosInvariants, 'acceptor'),
    roles: Object.fromEntries(members.map((node) => [node, ['acceptor', 'proposer']])),
    make,
  });
  const indexes = new Map<string, number>();
  let submitted = 0;
  const submit = (node: string): void => {
    const command = `c${submitted++}`;
    const settle = ({ outcome, value }: CallOutcome) => outcome === 'done' && indexes.set(command, Number(utf8.decode(value)));
    const call = { type: 'command', details: undefined, payload: utf8.encode(command), deadline: 1e9, settle, stopped: () => {} };
    s.sendFromClient(node, 'proposer', { kind: 'submit', call });
  };
  const submitSome = (): void => {
    if (submitted < commands) submit(random.pick(members));
  };
  /** The node that is currently cut off. */
  let isolated: string | undefined;
  const deliver = (): void => {
    const arriving = s.wire.filter(({ from, to }) => from.node === to.node || (from.node !== isolated && to.node !== isolated));
    const envelope = arriving[random.below(Math.min(arriving.length, 12))];
    if (envelope === undefined) return submitSome();
    if (!random.chance(100)) s.take((one) => one === envelope);
    if (envelope.from.node === envelope.to.node || !random.chance(100)) s.deliverEnvelope(envelope);
  };
  for (let step = 0; step < steps; step++) {
    const roll = random.below(100);
    if (roll < 75) deliver();
    else if (roll < 82) submitSome();
    else if (roll < 86) isolated = random.chance(300) ? undefined : random.pick(members);
    else if (roll < 98) {
      s.now += random.below(120);
      s.fire(random.pick(members), random.chance(800) ? 'tell' : 'watch', 'acceptor');
    } else {
      const node = random.pick(members);
      s.take(({ from, to }) => from.node === node && to.node === node);
      s.restart(node);
    }
  }
  const last = members.map((_, i) => `c${submitted + i}`);
  for (const node of members) submit(node);
  const end = s.now + 60_000;
  const texts = (): Set<string> => new Set([...lists.values()].map(({ text }) => text));
  do s.runFor(500);
  while ((texts().size > 1 || !last.every((command) => indexes.has(command))) && s.now < end);
  const [text = '', other] = texts();
  if (other !== undefined) throw new Error(`EventualProgress: one has ${text}, another ${other}`);
  const list = text.split(',');
  if (new Set(list).size < list.length) throw new Error(`ExactlyOnce: ${text}`);
  for (const [command, index] of indexes) if (list[index] !== command) throw new Error(`${command} returned index ${index}: ${text}`);
  for (const command of last) if (!indexes.has(command)) throw new Error(`EventualProgress: no reply to ${command}`);
};
