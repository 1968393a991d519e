import { silentLogger } from '@synod/core';
import { admitted, type Effect, Effects, type Message, type TraceEvent } from '@synod/core/consensus';
import { Acceptor } from '../../packages/speculative-paxos/src/acceptor/acceptor.js';
import { EMPTY_LOG_HASH, hashesFrom } from '../../packages/speculative-paxos/src/acceptor/hash-chained-log.js';
import { SpeculativeLog } from '../../packages/speculative-paxos/src/acceptor/speculative-log.js';
import type { Command } from '../../packages/speculative-paxos/src/command.js';
import type { AcceptorMessage } from '../../packages/speculative-paxos/src/messages.js';
import { type SpeculativePaxosSettings, withDefaults } from '../../packages/speculative-paxos/src/options.js';
import { placementOf } from '../../packages/speculative-paxos/src/view-quorums.js';
import { ScriptedRoles, utf8 } from '../core/consensus/synod/scripted-roles.js';

const codec = { encode: (value: unknown) => utf8.encode(String(value)), decode: utf8.decode };
export const codecs = { command: codec, result: codec, query: codec, answer: codec };
export const machine = { apply: () => 0, query: () => 0, restore: () => {}, snapshot: () => [] };

/** Each letter is a command. */
export const commandsOf = (names: string): readonly Command[] =>
  [...names].map((name) => ({
    type: 'command',
    incarnation: name.charCodeAt(0),
    number: 1,
    floor: 1,
    since: 0,
    origin: 'A',
    time: 0,
    payloads: [utf8.encode(name)],
  }));

export const hashOf = (log: string): number => hashesFrom(EMPTY_LOG_HASH, commandsOf(log)).at(-1) as number;

/** Returns the log of an acceptor that has executed these commands. */
export const logOf = (
  names: string,
  settings: SpeculativePaxosSettings = {},
  perform: (effect: Effect) => void = () => {},
): SpeculativeLog => {
  const log = new SpeculativeLog(
    { recovered: { records: [] }, tracing: false, gauges: {}, logger: silentLogger },
    new Effects(perform),
    withDefaults(settings),
    machine,
    codecs,
    true,
  );
  for (const command of commandsOf(names)) log.append(command);
  return log;
};

/** Returns the snapshot of an acceptor that knows all these commands to be chosen. */
export const stateAfter = (names: string): readonly Uint8Array[] => {
  const log = logOf(names);
  log.markChosen(names.length);
  return [...log.freeze().pieces];
};

/** Acceptors under a script; the first leads the first view. */
export class Acceptors extends ScriptedRoles {
  constructor(names: string, events: TraceEvent['event'][] = [], settings: SpeculativePaxosSettings = {}) {
    const placement = placementOf({ playing: () => [...names] });
    super({
      roles: Object.fromEntries([...names].map((node) => [node, ['acceptor']])),
      make: (_role, context, effects) =>
        admitted<AcceptorMessage>(new Acceptor(context, effects, placement, withDefaults(settings), machine, codecs)),
      traced: (_node, { event }) => void events.push(event),
    });
  }

  /** The network delivers these commands to the node. */
  execute(node: string, names: string): this {
    for (const command of commandsOf(names)) this.sendFromClient(node, 'acceptor', { kind: 'deliver', command });
    return this;
  }

  /** Sends the node a snapshot taken after these commands. It becomes durable only with `deliverAll`. */
  installSnapshot(node: string, log: string): this {
    const pieces = [...stateAfter(log), new Uint8Array(0)];
    for (const [part, bytes] of pieces.entries())
      this.sendBetween('A', node, 'acceptor', {
        kind: 'part',
        snapshot: 1,
        part,
        bytes,
        ends: part === pieces.length - 1 ? 'snapshot' : 'piece',
      });
    return this;
  }

  /** Sends a message to an acceptor, and returns the messages that it sends to other nodes. */
  answers<Sent extends Message>(from: string, node: string, message: Sent): readonly Message[] {
    this.lose().sendBetween(from, node, 'acceptor', message);
    return this.take(({ from, to }) => from.node === node && to.node !== node).map((envelope) => envelope.message);
  }

  /** Notifies the node, as the leader of `view`, that this whole log is chosen. */
  receiveChosen(node: string, log: string, view: number): this {
    return this.sendFromClient(node, 'acceptor', { kind: 'sync', view, length: log.length, chosen: log.length, hash: hashOf(log) });
  }

  /** Sends the node the initial log of a view, which may be outdated. */
  receiveViewStart(node: string, log: string, view: number): this {
    const commands = commandsOf(log);
    return this.sendFromClient(node, 'acceptor', {
      kind: 'enter',
      view,
      order: 'leader',
      began: 1,
      first: 0,
      before: EMPTY_LOG_HASH,
      commands,
    });
  }
}
