import type { AdminAddress } from '../view/admin-address.js';
import { failure, usageError } from '../view/cli-error.js';
import { viewOf } from '../view/cluster-view.js';
import { fetchStatuses } from '../view/fetch-statuses.js';
import { quarantinesOf } from '../view/quarantines.js';
import type { Command } from './command-interface.js';
import { post } from './requests.js';
import { groupsIn } from './select-groups.js';

/** Request timeout in ms. It exceeds the node's own timeout of 10 s. */
const REQUEST_TIMEOUT_MS = 15_000;

/** `synod skip`: cancels the commands of a quarantined log slot, one that nodes have stopped executing because it crashed or hung them. */
export const skip: Command = {
  usage: 'skip SLOT [--group NAME] [--command N]',
  summary: 'cancels a command that never finishes, once the nodes have quarantined it',
  help: `A node that repeatedly dies or hangs at one slot of the log starts without executing it, and "synod why" names the slot. This records in the log
that the commands of that slot have no effect; their callers get a refusal. It is refused if any node has executed them, or may still do so.
If a node does not answer, it needs --force: any results that this node returned for the slot are then void.
If the command fails only since the program changed, roll the program back instead: the command may have been acknowledged.

With --command, the other commands of the slot take effect. The node first tries them on a copy of the state. If it hangs or dies then, one of
them is at fault: nothing was skipped, so restart it and name that command too.

  synod skip 1207 --group orders --command 2`,
  options: ['at', 'token', 'group', 'command', 'force', 'yes', 'json', 'help'],
  words: 1,
  run: async ({ places: addresses, words: [word = ''], values, token, print, confirm }) => {
    if (!/^\d+$/.test(word)) throw usageError('skip: specify the slot that "synod why" shows, such as "synod skip 1207"');
    const slot = Number(word);
    if (values.command?.some((each) => !/^\d+$/.test(each)))
      throw usageError('skip: --command takes the number that "synod why" shows in front of a command, such as "--command 2"');
    const chosen = values.command?.map(Number);
    const view = viewOf(await fetchStatuses(addresses));
    const [quarantine, another] = quarantinesOf(groupsIn(view, values.group)).filter((each) => each.slot === slot);
    if (quarantine === undefined)
      throw failure(`none of the queried nodes has quarantined slot ${slot}; "synod why" shows what is wrong`, 'NOT_QUARANTINED');
    if (another !== undefined) throw usageError(`slot ${slot} is quarantined in several groups; select one with --group`);
    const { group, commands, batch, threw, nodes } = quarantine;
    const all = threw === undefined || batch === undefined ? commands : `those of ${commands} that throw`;
    const cancelled = chosen?.map((position) => batch?.[position] ?? `number ${position}`).join(', ') ?? all;
    const risk = values.force ? ' With --force: if an unreachable node has executed them, the results that it returned are void.' : '';
    if (!values.yes) await confirm(`These commands in slot ${slot} of group ${group} will have no effect: ${cancelled}.${risk}`);
    // The cast is safe: this node reported the quarantined slot in its status, so its admin address is known.
    const address = view.nodes.find(({ name }) => name === nodes[0])?.place as AdminAddress;
    const body = { group, slot, commands: chosen, force: values.force === true };
    await post(address, '/skip', { body, token, within: REQUEST_TIMEOUT_MS });
    print(values.json ? JSON.stringify({ group, slot }) : `slot ${slot} of group ${group} was skipped`);
  },
};
