import { fileURLToPath } from 'node:url';
import { defaultDataParent, type Launch } from '@synod/run/internal/settings';
import { DEFAULT_FIRST_PORT, type PortRange, portsFrom } from './cluster/port-range.js';
import { threeNodes } from './cluster/three-node-config.js';
import { type KvConfig, parseConfig } from './config.js';
import { transportOfData } from './default-transport.js';
import { PROTOCOLS } from './protocol-name.js';

/** The nodes that `npm start` starts. */
export const LOCAL_NODES = ['a', 'b', 'c'] as const;

/** Describes a start of the store's commands in the folder `cwd`. */
export const storeLaunch = (cwd = process.cwd()): Launch => ({ cwd, script: fileURLToPath(import.meta.url), isTool: true });

/** Returns the folder in which `npm start` keeps the data of all protocols and storages. Throws `ConfigError`. */
export const localDataParent = (cwd?: string): string => defaultDataParent([...LOCAL_NODES, ...PROTOCOLS, 'level'], storeLaunch(cwd));

/** Returns the built-in configuration of `npm start`: three nodes on this machine. */
export const defaultConfig = (cwd = process.cwd()): KvConfig => {
  const data = localDataParent(cwd);
  const transport = transportOfData(data, LOCAL_NODES);
  return parseConfig(localDeployment({ protocol: 'multi-paxos', transport, storage: 'file', data }), 'the built-in configuration', cwd);
};

export interface LocalDeploymentOptions extends Pick<KvConfig, 'protocol' | 'transport' | 'storage' | 'servers' | 'data'> {
  readonly ports?: PortRange;
}

export const localDeployment = ({ ports = portsFrom(DEFAULT_FIRST_PORT), ...settings }: LocalDeploymentOptions): object => ({
  cluster: 'demo',
  ...settings,
  nodes: threeNodes(settings.transport, ports),
});
