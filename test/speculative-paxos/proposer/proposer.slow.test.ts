import { type ActorContext, admitted, type CallAnswer, type Effects, type Role } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { Acceptor } from '../../../packages/speculative-paxos/src/acceptor/acceptor.js';
import type { Command } from '../../../packages/speculative-paxos/src/command.js';
import type { AcceptorMessage } from '../../../packages/speculative-paxos/src/messages.js';
import { withDefaults } from '../../../packages/speculative-paxos/src/options.js';
import { Proposer } from '../../../packages/speculative-paxos/src/proposer/proposer.js';
import { placementOf } from '../../../packages/speculative-paxos/src/view-quorums.js';
import { ScriptedRoles, utf8 } from '../../core/consensus/synod/scripted-roles.js';

const codec = { encode: (value: unknown) => utf8.encode(String(value)), decode: utf8.decode };
const codecs = { command: codec, result: codec, query: codec, answer: codec };

/** Creates a single node that appends its commands to `executed`. */
const alone = (executed: unknown[]): ScriptedRoles => {
  const placement = placementOf({ playing: () => ['A'] });
  const options = withDefaults({});
  const machine = { apply: (command: unknown) => executed.push(command), query: () => 0, restore: () => {}, snapshot: () => [] };
  const make = (role: string, context: ActorContext, effects: Effects): Role<never> =>
    role === 'proposer'
      ? new Proposer(context, effects, placement, options)
      : admitted<AcceptorMessage>(new Acceptor(context, effects, placement, options, machine, codecs));
  return new ScriptedRoles({ roles: { A: ['acceptor', 'proposer'] }, make, traced: () => {} });
};

test('a proposer whose session was evicted reports unknown outcomes once, and then continues', () => {
  const executed: unknown[] = [];
  const node = alone(executed);
  const answers: CallAnswer['outcome'][] = [];
  const submit = (...commands: readonly string[]) => {
    for (const command of commands) {
      const settle = ({ outcome }: CallAnswer) => answers.push(outcome);
      const call = { type: 'command', details: undefined, payload: utf8.encode(command), deadline: 1e9, settle, stopped: () => {} };
      node.sendFromClient('A', 'proposer', { kind: 'submit', call });
    }
    node.runFor(100);
  };
  submit('first');
  const other: Omit<Command, 'incarnation'> = {
    type: 'command',
    number: 1,
    floor: 1,
    since: 0,
    origin: 'A',
    time: 0,
    payloads: [utf8.encode('other')],
  };
  for (let incarnation = 1; incarnation <= 10_000; incarnation++) {
    node.sendFromClient('A', 'acceptor', { kind: 'request', command: { ...other, incarnation } });
    if (incarnation % 1000 === 0) node.runFor(100);
  }
  submit('second', 'third');
  submit('fourth');
  expect(answers).toEqual(['done', 'unknown', 'unknown', 'done']);
  expect(executed.filter((command) => command !== 'other')).toEqual(['first', 'fourth']);
});
