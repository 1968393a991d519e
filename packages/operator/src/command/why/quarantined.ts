import { quarantinesOf } from '../cluster/quarantines.js';
import { listed } from '../words.js';
import type { Check, Finding } from './finding.js';

const RETRY = 'stop the node in an orderly way (SIGTERM) and start it: it then tries the command again';

/** Nodes that have stopped executing a group's log at a batch that killed or hung them. */
export const quarantined: Check = ({ groups }) =>
  quarantinesOf(groups).map(({ group, slot, commands, nodes, executedBy }): Finding => {
    const isOne = nodes.length === 1;
    const isExecuted = executedBy.length > 0;
    return {
      code: 'COMMAND_QUARANTINED',
      weight: isExecuted ? 'may soon' : 'nothing commits',
      text: `${isOne ? 'Node' : 'Nodes'} ${listed(nodes)} repeatedly died or hung at slot ${slot} of group ${group}, and ${isOne ? 'executes' : 'execute'} nothing from there on. The slot holds ${commands}.`,
      advice: isExecuted
        ? `It was executed by ${listed(executedBy)}, so it cannot be skipped. Find what differs, such as the memory or the program. Then ${RETRY}.`
        : `Kill and restart every other node that hangs, until it has quarantined the slot too. Then "synod skip ${slot} --group ${group}" cancels the commands of that slot. Or repair the program, ${RETRY}.`,
      short: `quarantines slot ${slot}`,
      nodes,
      groups: [group],
    };
  });
