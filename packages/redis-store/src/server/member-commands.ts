import { type Member, type MemberChanges, type MemberRole, RefusedError } from '@synod/core';
import { lastValueFrom, tap } from 'rxjs';
import { leavingLine, memberLine } from '../operator/members-reply-format.js';
import { Failure, type Reply, Status } from '../store/reply.js';
import { failureOfChange } from './error-replies.js';
import type { Subcommand } from './local-command.js';

/** Max time in ms that a client waits for a membership change. The client can repeat the command to get its progress. */
const CHANGE_WAIT_MS = 1500;

const changeHandler =
  (changes: (nodes: readonly string[], members: readonly Member[]) => MemberChanges): Subcommand['run'] =>
  async (nodes, _session, { backend }): Promise<Reply> => {
    let waitsFor = 'no leader has answered';
    const change$ = backend.members.change$(changes(nodes, backend.members.list()), { deadline: CHANGE_WAIT_MS });
    try {
      await lastValueFrom(change$.pipe(tap((progress) => (waitsFor = progress.waitsFor ?? waitsFor))), { defaultValue: undefined });
      return new Status('done');
    } catch (error) {
      if (!(error instanceof RefusedError)) return failureOfChange(error);
      if (error.code === 'FIXED_MEMBERS')
        return new Failure(`ERR ${error.message}; members can change only in a store with "protocol": "multi-paxos"`);
      // This node is already running another membership change. That request ends at its timeout even if its client has disconnected, so
      // reply `waiting` instead of an error.
      if (error.code === 'BUSY') return new Status('waiting: this node is at another change of members');
      return error.code === 'UNAVAILABLE' ? new Status(`waiting: ${waitsFor}`) : new Failure(`ERR ${error.message}`);
    }
  };

/**
 * Makes `run` return an error if the cluster does not know one of the named nodes. A change with a misspelled name must not be answered
 * with `done`, or the operator would shut down a node that is still a member.
 */
const ifKnown =
  (run: Subcommand['run']): Subcommand['run'] =>
  (nodes, session, serverState) => {
    const { members } = serverState.backend;
    const unknown = nodes.filter((node) => !members.knows(node));
    if (unknown.length === 0) return run(nodes, session, serverState);
    const names = members.list().map(({ node }) => node);
    return new Failure(`ERR no node ${unknown.join(', ')} is known; the members are ${names.join(', ')}`);
  };

/**
 * The SYNOD subcommands that list and change the cluster's members. A change replies `done`, or `waiting` with the reason, in which case
 * the client should repeat the command.
 */
export const MEMBER_COMMANDS: readonly Subcommand[] = [
  {
    name: 'MEMBERS',
    arity: 2,
    run: (_args, _session, { backend: { members } }) => [...members.list().map(memberLine), ...members.leaving().map(leavingLine)],
  },
  // SYNOD ADD adds members; an argument such as `d=learner,proposer` also sets the node's roles. Growing a single-node cluster by one
  // requires `force`, because only in a larger cluster do the existing members remain a majority.
  {
    name: 'ADD',
    arity: -3,
    run: changeHandler((nodes, members) => ({
      add: nodes.map(nameIn),
      force: members.length === 1 && nodes.length === 1,
      roles: rolesIn(nodes),
    })),
  },
  { name: 'REMOVE', arity: -3, run: ifKnown(changeHandler((remove) => ({ remove }))) },
  { name: 'REPLACE', arity: -3, run: ifKnown(changeHandler((replace) => ({ replace }))) },
  { name: 'CHANGE', arity: -3, run: changeHandler((nodes) => ({ roles: rolesIn(nodes) })) },
];

const nameIn = (text: string): string => text.split('=')[0] as string;

/** Parses the roles from `node=role,role` arguments. Invalid roles are refused later, when the change is requested. */
const rolesIn = (nodes: readonly string[]): NonNullable<MemberChanges['roles']> =>
  Object.fromEntries(
    nodes.filter((text) => text.includes('=')).map((text) => [nameIn(text), (text.split('=')[1] as string).split(',') as MemberRole[]]),
  );
