import type { MemberChange } from '../membership-change-text.js';
import { parseQuorumRule, QUORUM_RULE_SYNTAX } from '../parse-quorum-rule.js';
import { formatList, table } from '../text/format.js';
import { CliError, usageError } from '../view/cli-error.js';
import { fetchStatuses } from '../view/fetch-statuses.js';
import { changeMembers } from './change-members.js';
import type { Command, Invocation } from './command-interface.js';
import { membershipViews } from './membership-views.js';

const CHANGES = ['add', 'remove', 'replace', 'change'] as const satisfies readonly MemberChange[];

const ROLES = ['proposer', 'leader', 'acceptor', 'learner', '*'];

export const members: Command = {
  usage: 'members [add|remove|replace|change NODE…]',
  summary: 'lists the members; adds, removes or replaces nodes while the cluster keeps serving',
  help: `A change shows what it is waiting for, and exits when it completes: from then on, removed nodes and replaced data are no longer needed. The
command can be interrupted and run again: the change continues.

  synod members
  synod members add d e          nodes that are running, with empty data
  synod members remove c         members to remove; they may be down
  synod members replace b        members that lost their data, and run again with empty data
  synod members add e --roles learner,proposer       a node that keeps a copy, and never votes
  synod members change a --roles acceptor,learner,proposer    a member that no longer leads
  synod members change --quorums twoThirds           other quorums; add, remove and replace also take this option`,
  options: ['at', 'token', 'roles', 'quorums', 'force', 'yes', 'json', 'help'],
  words: Number.POSITIVE_INFINITY,
  run: async (call) => {
    const [change, ...nodes] = call.words;
    const { roles, quorums } = call.values;
    if (change === undefined && (roles ?? quorums) !== undefined)
      throw usageError(`members: --roles and --quorums need an action, such as "synod members change"`);
    if (change === undefined) return list(call);
    if (!isChange(change))
      throw usageError(`members: unknown action ${JSON.stringify(change)}; use ${CHANGES.join(', ')}, or no action to list the members`);
    if (quorums !== undefined && parseQuorumRule(quorums) === undefined)
      throw usageError(`members: --quorums must be ${QUORUM_RULE_SYNTAX}`);
    const unknownRole = roles?.split(',').find((role) => !ROLES.includes(role.trim()));
    if (unknownRole !== undefined) throw usageError(`members: there is no role ${JSON.stringify(unknownRole)}; use ${ROLES.join(', ')}`);
    const changesOnlyQuorums = change === 'change' && nodes.length === 0 && roles === undefined && quorums !== undefined;
    if (changesOnlyQuorums) return changeMembers(call, { change, nodes }).catch(rethrowUnknownRule);
    if (nodes.length === 0) throw usageError(`members ${change}: specify a node, such as "synod members ${change} b"`);
    if (change === 'change' ? roles === undefined : roles !== undefined && change !== 'add')
      throw usageError(`members ${change}: --roles is ${roles === undefined ? 'required' : 'not allowed'}`);
    return changeMembers(call, { change, nodes }).catch(rethrowUnknownRule);
  },
};

/** Only a group's leader knows the rules of its protocol, and its refusals differ only in their text. */
const rethrowUnknownRule = (error: unknown): never => {
  throw error instanceof CliError && error.message.includes('does not know the quorums') ? usageError(error.message, error.code) : error;
};

const isChange = (word: string): word is MemberChange => (CHANGES as readonly string[]).includes(word);

const list = async ({ places: addresses, values, print }: Invocation): Promise<void> => {
  const [{ list, leaving }] = membershipViews(await fetchStatuses(addresses));
  if (values.json) print(JSON.stringify({ members: list, leaving }, undefined, 2));
  else {
    const rows = list.map(({ node, roles, at = '-', answers }) => [node, answers ? 'yes' : 'no', at, roles.join(', ')]);
    for (const line of table([['NODE', 'ANSWERS', 'AT', 'ROLES'], ...rows])) print(line);
    if (leaving.length > 0) print(`\n${formatList(leaving)} must keep running until the removal completes`);
  }
};
