import { hash32 } from '../../../encoding/hash32.js';

/**
 * Leader placement: returns the order in which a group's nodes should lead it, in a deployment with many groups. This spreads the leaders
 * evenly over the nodes, and a dead node's groups over the rest. Groups whose names differ only in a trailing number rotate through the
 * nodes; others are placed by hash. Every node computes the same order independently.
 */
export const preferredLeaders = (group: string, leaders: readonly string[]): readonly string[] => {
  const [, name = '', number = '0'] = /^(.*?)(\d*)$/.exec(group) ?? [];
  let rotation = hash32(name) + Number(number || 0);
  const remaining = [...leaders].sort();
  const order: string[] = [];
  while (remaining.length > 0) {
    order.push(...remaining.splice(rotation % remaining.length, 1));
    rotation = Math.floor(rotation / (remaining.length + 1));
  }
  return order;
};
