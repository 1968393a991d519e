import { usageError } from '../../view/cli-error.js';
import type { Command } from '../command-interface.js';
import { initPods } from './init-pods.js';
import { prepare, refuseRestoreInPlace } from './prepare.js';
import { reconcile } from './reconcile.js';

const ACTIONS = new Map([
  ['init', initPods],
  ['prepare', prepare],
  ['reconcile', reconcile],
]);

/** The `synod kubernetes` command, which the jobs of the Helm chart run. */
export const kubernetes: Command = {
  usage: 'kubernetes init|prepare|reconcile NAME REPLICAS',
  summary: 'keeps the members in step with the pods of a StatefulSet',
  help: `The Helm chart runs these commands. NAME is the StatefulSet, REPLICAS its new size, and --at its headless service. Members that are not
named NAME-0, NAME-1 and so on are never changed. If SYNOD_CLUSTER is set, the pods must run that cluster; before a restore, with size 0
and SYNOD_RESTORE, they must not.

  synod kubernetes init shop 3 --at shop:7300         on installation: waits for all pods, founds the cluster unless one has data, and
                                                      then acts as reconcile
  synod kubernetes prepare shop 3 --at shop:7300      before an update: fails unless the cluster can spare a voter, and removes the
                                                      members from shop-3 on. --force skips the check, and adds removed pods that stay
  synod kubernetes reconcile shop 5 --at shop:7300    during an update: waits for the pods, and adds those that are not members`,
  options: ['at', 'token', 'force', 'existing', 'help'],
  words: 3,
  run: async (invocation) => {
    const [word = '', name = '', replicas = ''] = invocation.words;
    const action = ACTIONS.get(word);
    if (action === undefined || name === '' || !/^\d{1,3}$/.test(replicas))
      throw usageError('kubernetes: specify an action, a StatefulSet and its size, such as "synod kubernetes prepare shop 3"');
    const set = { name, replicas: Number(replicas), cluster: invocation.env.SYNOD_CLUSTER || undefined };
    if (set.replicas > 0) await action(invocation, set);
    else if (invocation.env.SYNOD_RESTORE) await refuseRestoreInPlace(invocation, set);
    else invocation.print('all pods stop, and remain members');
  },
};
