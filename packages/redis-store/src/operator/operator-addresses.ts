import { operatorAddressesOf } from '@synod/run/internal/settings';
import type { KvConfig, NodeConfig } from '../config.js';
import { ENVIRONMENT } from '../environment-config.js';

/** Returns each node's admin HTTP address, as far as this node's configuration has it. */
export const operatorAddresses = (
  { nodes, file }: Pick<KvConfig, 'nodes' | 'file'>,
  { operator }: NodeConfig,
): Readonly<Record<string, string>> => operatorAddressesOf(nodes, file === ENVIRONMENT ? operator : undefined);
