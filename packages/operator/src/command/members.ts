import type { MemberChange } from '../member-messages.js';
import { changeMembers } from './change-members.js';
import { EXIT, type Exit, usageError } from './cli-error.js';
import { fetchStatuses } from './cluster/fetch-statuses.js';
import type { Command, Invocation } from './command.js';
import { formatList, table } from './format.js';
import { membershipViews } from './known-members.js';

const CHANGES = ['add', 'remove', 'replace', 'change'] as const satisfies readonly MemberChange[];
type Change = (typeof CHANGES)[number];

/** The `synod members` command, which lists the members or reconfigures the cluster. */
export const members: Command = {
  usage: 'members [add|remove|replace|change NODE…]',
  summary: 'who the members are; takes nodes in, lets them go, or gives them new data, while all serve',
  help: `It says what a change waits for, and ends when it is done: from then on nobody needs what was removed or replaced. It may be ended before that, and
called again: the change goes on.

  synod members
  synod members add d e          nodes that are running, with empty data
  synod members remove c         members that are to go; they may be down
  synod members replace b        members that lost their data, and run again with empty data
  synod members add e --roles learner,proposer       a node that keeps a copy, and never votes
  synod members change a --roles acceptor,learner    a member that no longer leads`,
  options: ['at', 'token', 'roles', 'force', 'yes', 'json', 'help'],
  words: Number.POSITIVE_INFINITY,
  run: async (call) => {
    const [change, ...nodes] = call.words;
    if (change === undefined) return list(call);
    if (!isChange(change))
      throw usageError(`members: there is no ${JSON.stringify(change)}; there are ${CHANGES.join(', ')}, or nothing to see them`);
    if (nodes.length === 0) throw usageError(`members ${change}: name a node behind it, such as "synod members ${change} b"`);
    const { roles } = call.values;
    if (change === 'change' ? roles === undefined : roles !== undefined && change !== 'add')
      throw usageError(`members ${change}: ${roles === undefined ? 'say what they are to play by' : 'there is no'} --roles`);
    return changeMembers(call, { change, nodes });
  },
};

const isChange = (word: string): word is Change => (CHANGES as readonly string[]).includes(word);

const list = async ({ places, values, say }: Invocation): Promise<Exit> => {
  const [{ list, leaving }] = membershipViews(await fetchStatuses(places));
  if (values.json) say(JSON.stringify({ members: list, leaving }, undefined, 2));
  else {
    const rows = list.map(({ node, roles, at = '-', answers }) => [node, answers ? 'yes' : 'no', at, roles.join(', ')]);
    for (const line of table([['NODE', 'ANSWERS', 'AT', 'ROLES'], ...rows])) say(line);
    if (leaving.length > 0) say(`\n${formatList(leaving)} must stay on until the change is done that leaves them out`);
  }
  return EXIT.well;
};
