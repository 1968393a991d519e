import type { MeasureData } from '../../wiring/measure-data.js';
import { type AdminContext, matchingRoles } from './admin-context.js';

const MESSAGE: MeasureData = { kind: 'synod:measureData' };

/** Asks the node's replicas, in all threads, to measure their data. */
export const measureData = (node: AdminContext): void => {
  for (const role of node.groups.flatMap((group) => matchingRoles(node, group, ({ repairs }) => repairs)))
    if (node.system.has(role)) node.system.deliver({ from: role, to: role, message: MESSAGE });
};
