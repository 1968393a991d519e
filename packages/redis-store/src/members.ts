import { CHANGES, changeMembers, doneText, faultToleranceWarning, isChange, nonMembersMessage } from './operator/change-members.js';
import { ACCESS_HELP, ACCESS_OPTIONS, accessFrom, addressFrom, connectToStore } from './operator/connect.js';
import { exitOnBrokenPipe, exitWithError, ignoreOutputErrors, positionalsLast, readOptions, UsageError } from './program.js';

const HELP = `Shows and changes which nodes are the members of the cluster, while it serves.

  redis-store members [OPTIONS]                 the members
  redis-store members [OPTIONS] add NODE…       takes in nodes that are running, with empty data
  redis-store members [OPTIONS] replace NODE…   takes in members that lost their data, or run on other machines without it
  redis-store members [OPTIONS] remove NODE…    lets members go; they may be down
  redis-store members [OPTIONS] change NODE… --roles ROLES  gives members other roles

  --roles ROLES        proposer, leader, acceptor and learner in any combination, such as learner,proposer for nodes that never vote; or *,
                       which is what a node that is added has unless said

${ACCESS_HELP}
  --help               this text

It says what a change waits for, and ends when it is done: from then on nobody needs what was removed or replaced. It may be ended before
that, and called again: the change goes on.
`;

const INTERRUPTED =
  'interrupted: a change that has begun goes on without this command, and one that still waited to begin is given up. Give the same command again to know, and to wait for its end';

const OPTIONS = { ...ACCESS_OPTIONS, roles: { type: 'string' }, help: { type: 'boolean', default: false } } as const;

exitOnBrokenPipe();
try {
  const { values, words } = readOptions(OPTIONS, positionalsLast(OPTIONS));
  const [change, ...nodes] = words;
  const { roles } = values;
  if (values.help) console.log(HELP);
  else {
    if (change !== undefined && !isChange(change))
      throw new UsageError(`found ${JSON.stringify(change)}; allowed are ${CHANGES.join(', ')}, or nothing to see the members`);
    if (change !== undefined && nodes.length === 0)
      throw new UsageError(`${change}: found no node; allowed are names of nodes, such as ${change} b`);
    if (change !== undefined && (change === 'change' ? roles === undefined : roles !== undefined && change !== 'add'))
      throw new UsageError(`${change}: found ${roles === undefined ? 'no' : 'a'} --roles; allowed is it with add, and needed with change`);
    const redis = await connectToStore(addressFrom(values), await accessFrom(values));
    const ask = (...asked: readonly string[]): Promise<unknown> => redis.call('SYNOD', ...asked);
    if (change === undefined) for (const node of (await ask('MEMBERS')) as readonly string[]) console.log(node);
    else {
      // The store also replies "done" if there was nothing to do, which could hide a wrong name, so check the names first.
      const members = (await ask('MEMBERS')) as readonly string[];
      const strangers = change === 'add' ? undefined : nonMembersMessage(nodes, members);
      // For `remove`, print this only afterwards: the store refuses to remove unknown names, with the same message.
      if (strangers !== undefined && change !== 'remove') console.log(strangers);
      ignoreOutputErrors();
      process.once('SIGINT', () => exitWithError(new Error(INTERRUPTED)));
      await changeMembers(redis, change, nodes, console.log, roles);
      if (strangers !== undefined && change === 'remove') console.log(strangers);
      const loss = faultToleranceWarning(change, nodes, roles, members);
      if (loss !== undefined) console.log(loss);
      console.log(doneText(change, nodes));
    }
    redis.disconnect();
  }
} catch (error) {
  exitWithError(error);
}
