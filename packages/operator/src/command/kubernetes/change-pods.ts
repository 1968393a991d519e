import { formatList } from '../../text/format.js';
import { changeMembers, type RequestedChange } from '../change-members.js';
import type { Invocation } from '../command-interface.js';
import type { Pod } from './pods.js';

/** Changes the members through the given pods. It asks for no confirmation, and never overrides the cluster's own refusals. */
export const changePods = async (
  invocation: Invocation,
  pods: readonly Pod[],
  requested: RequestedChange,
  signal?: AbortSignal,
): Promise<void> => {
  invocation.print(`${requested.change === 'add' ? 'adding' : 'removing'} ${formatList(requested.nodes)}`);
  await changeMembers({ ...invocation, places: pods.map(({ place }) => place), values: { yes: true } }, requested, signal);
};
