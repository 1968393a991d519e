import { exitWithError, ignoreOutputErrors, positionalsLast, readOptions, runProgram, UsageError } from './cli-helpers.js';
import { ACCESS_HELP, ACCESS_OPTIONS, accessFrom, addressFrom, connectToStore } from './cluster/connect.js';
import { CHANGES, changeMembers, doneText, faultToleranceWarning, isChange, nonMembersMessage } from './operator/change-members.js';

const HELP = `Shows and changes the members of a running cluster.

  redis-store members [OPTIONS]                 lists the members
  redis-store members [OPTIONS] add NODE…       adds nodes that are running with empty data
  redis-store members [OPTIONS] replace NODE…   readmits members that lost their data, or moved to another machine without it
  redis-store members [OPTIONS] remove NODE…    removes members; they may be down
  redis-store members [OPTIONS] change NODE… --roles ROLES  changes the roles of members

  --roles ROLES        any combination of proposer, leader, acceptor and learner, such as learner,proposer for nodes that never vote; or *,
                       the default for add

${ACCESS_HELP}
  --help               this text

The command reports what a change is waiting for, and exits when it is complete: the cluster then no longer needs the removed or replaced
nodes. You can interrupt the command and run it again: the change continues.
`;

const INTERRUPTED =
  'interrupted: a change that has started continues without this command, and one that was still waiting to start is abandoned. Run the same command again to see its state and wait for it to complete';

const OPTIONS = { ...ACCESS_OPTIONS, roles: { type: 'string' }, help: { type: 'boolean', default: false } } as const;

await runProgram(async () => {
  const { values, words } = readOptions(OPTIONS, positionalsLast(OPTIONS));
  const [change, ...nodes] = words;
  const { roles } = values;
  if (values.help) return console.log(HELP);
  if (change !== undefined && !isChange(change))
    throw new UsageError(`unknown action ${JSON.stringify(change)}. Use ${CHANGES.join(', ')}, or no action to list the members`);
  if (change !== undefined && nodes.length === 0) throw new UsageError(`${change} needs at least one node name, such as ${change} b`);
  if (change !== undefined && (change === 'change' ? roles === undefined : roles !== undefined && change !== 'add'))
    throw new UsageError(
      `${change} ${roles === undefined ? 'needs' : 'does not take'} --roles: it is optional for add and required for change`,
    );
  const redis = await connectToStore(addressFrom(values), await accessFrom(values));
  const callSynod = (...args: readonly string[]): Promise<unknown> => redis.call('SYNOD', ...args);
  if (change === undefined) for (const node of (await callSynod('MEMBERS')) as readonly string[]) console.log(node);
  else {
    // The store also replies "done" if there was nothing to do, which could hide a wrong name, so check the names first.
    const members = (await callSynod('MEMBERS')) as readonly string[];
    const nonMembers = change === 'add' ? undefined : nonMembersMessage(nodes, members);
    // Warn about named nodes that are not members. For `remove`, warn only after the change, because the store refuses unknown names with
    // the same message, which would then appear twice.
    if (nonMembers !== undefined && change !== 'remove') console.log(nonMembers);
    ignoreOutputErrors();
    process.once('SIGINT', () => exitWithError(new Error(INTERRUPTED)));
    await changeMembers(redis, change, nodes, console.log, roles);
    if (nonMembers !== undefined && change === 'remove') console.log(nonMembers);
    const warning = faultToleranceWarning(change, nodes, roles, members);
    if (warning !== undefined) console.log(warning);
    console.log(doneText(change, nodes));
  }
  redis.disconnect();
});
