import { X509Certificate } from 'node:crypto';
import type { Topology } from '@synod/core';
import { TRANSPORT_VARIABLES } from '@synod/core/internal/text';
import { addressFileOf } from './local-address.js';
import { checkName, deploymentIn, type NodeSettings, productionReasonIn, requireVariables } from './node-settings.js';
import { ConfigError } from './settings/config-error.js';
import { clientContactsIn } from './settings/contacts.js';
import { envMistakes } from './settings/env-mistakes.js';
import { readPem } from './settings/pem-file.js';
import { topologyIn } from './settings/roles.js';
import { type Environment, NODE_VARIABLES, nonEmpty, refuseMisspelledVariables } from './settings/variables.js';

/** A client's settings from the environment, for building a transport. */
export type ClientSettings = Pick<NodeSettings, 'self' | 'cluster' | 'tls'>;

interface ClientDeployment {
  readonly settings: ClientSettings;
  readonly join: readonly string[];
  readonly namesByAddress: ReadonlyMap<string, string>;
  /** The file with the address of a developer's single node. Its path is then the only entry of `join`. */
  readonly addressFile?: string;
}

const DEFAULT_NAME = 'client';

/** Reads the variables of `runNode` that concern a client. Throws `ConfigError`. */
export const clientDeploymentIn = (env: Environment): ClientDeployment => {
  refuseMisspelledVariables(env, NODE_VARIABLES);
  const mistakes = envMistakes(env, ['SYNOD_CLUSTER', 'SYNOD_NODE', 'SYNOD_PEERS', 'SYNOD_SEEDS', ...TRANSPORT_VARIABLES]);
  for (const { message, mayBeIntended } of mistakes) if (!mayBeIntended) throw new ConfigError(message);
  const production = productionReasonIn(env);
  if (production !== undefined) requireVariables(env, ['SYNOD_CLUSTER', 'SYNOD_PEERS'], production);
  const { join, namesByAddress, members } = clientContactsIn(env);
  const settings = { self: nameIn(env, members), cluster: checkName('SYNOD_CLUSTER', nonEmpty(env.SYNOD_CLUSTER) ?? 'synod') };
  if (join.length > 0) return { settings, join, namesByAddress };

  // An empty variable is usually a failed substitution, and the script was meant for another cluster.
  if (env.SYNOD_PEERS !== undefined) requireVariables(env, ['SYNOD_PEERS'], 'because the environment has SYNOD_PEERS');
  const addressFile = addressFileOf(deploymentIn({ SYNOD_DATA: env.SYNOD_DATA }).settings);
  return { settings, join: [addressFile], namesByAddress, addressFile };
};

/** Reads the servers' initial topology, for a transport with fixed peers, over which a client cannot ask for it. Throws `ConfigError`. */
export const fixedTopologyIn = (env: Environment): Topology => {
  const { members, hasUnnamedPeers } = clientContactsIn(env);
  if (members.length === 0 || hasUnnamedPeers)
    throw new ConfigError(
      'SYNOD_PEERS: the transport has a fixed set of peers, so this variable must name every initial node, such as SYNOD_PEERS=a,b,c',
    );
  return topologyIn(env, members);
};

/** A script that runs beside a member inherits that member's SYNOD_NODE, which a client must not use. */
const nameIn = (env: Environment, members: readonly string[]): string => {
  const given = nonEmpty(env.SYNOD_NODE);
  if (given !== undefined && !members.includes(given) && nonEmpty(env.SYNOD_ADDRESS) === undefined) return checkName('SYNOD_NODE', given);
  const certified = certifiedName(nonEmpty(env.SYNOD_TLS_CERT));
  if (certified === undefined) return DEFAULT_NAME;
  if (certified !== given && !members.includes(certified)) return certified;
  throw new ConfigError(`SYNOD_TLS_CERT: found the certificate of member ${certified}; expected one for a client's own name, such as web`);
};

/** Returns the common name of a certificate, or else the first label of a DNS name. The transport reports a file that cannot be read. */
const certifiedName = (path: string | undefined): string | undefined => {
  if (path === undefined) return undefined;
  try {
    const { subject = '', subjectAltName = '' } = new X509Certificate(readPem(path));
    return (/^CN=([\w-]{1,64})$/m.exec(subject) ?? /DNS:([\w-]{1,64})(?:[.,]|$)/.exec(subjectAltName))?.[1];
  } catch {
    return undefined;
  }
};
