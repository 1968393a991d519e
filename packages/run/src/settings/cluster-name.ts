import { type Environment, nonEmpty } from './variables.js';

/** Returns a node's option `name`. It is absent without SYNOD_CLUSTER, because a transport with a shared broker refuses the default. */
export const clusterNameOption = (env: Environment): { readonly name?: string } => {
  const name = nonEmpty(env.SYNOD_CLUSTER);
  return name === undefined ? {} : { name };
};
