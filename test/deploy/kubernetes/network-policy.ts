/** Evaluates a NetworkPolicy, which the stand-in does not enforce. */
import { readFileSync } from 'node:fs';
import { type NetworkPolicy, type Pod, portOf } from './objects.js';

const ESTABLISHED = '01';

export interface Endpoint {
  readonly ip: string;
  readonly port: number;
}

/** Throws for anything but `podSelector.matchLabels`, so that an unknown field cannot admit a pod. */
const selects = (peer: NonNullable<NetworkPolicy['spec']['ingress'][number]['from']>[number], { metadata }: Pod): boolean => {
  if (`${Object.keys(peer)} ${Object.keys(peer.podSelector ?? {})}` !== 'podSelector matchLabels')
    throw new Error(`cannot evaluate ${JSON.stringify(peer)}`);
  return Object.entries(peer.podSelector!.matchLabels).every(([key, value]) => metadata.labels?.[key] === value);
};

/** Returns true if the only policy of a namespace lets one of its pods connect to a port of another. */
export const admits = ({ spec: { podSelector, ingress } }: NetworkPolicy, source: Pod, target: Pod, port: number): boolean =>
  !selects({ podSelector }, target) ||
  ingress.some(
    ({ from, ports }) =>
      (from?.some((peer) => selects(peer, source)) ?? true) && (ports?.some((each) => portOf(target, each.port) === port) ?? true),
  );

/** Parses an IPv4 endpoint of /proc/net/tcp on a little-endian machine. */
const endpointOf = (text: string): Endpoint => {
  const [address = '', port = ''] = text.split(':');
  return { ip: Buffer.from(address, 'hex').reverse().join('.'), port: Number.parseInt(port, 16) };
};

/** Returns the remote ends of a pod's open TCP connections. */
export const remoteEndpointsOf = ({ status }: Pod): readonly Endpoint[] =>
  readFileSync('/proc/net/tcp', 'utf8')
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .flatMap(([, local = '', remote = '', state]) =>
      state === ESTABLISHED && endpointOf(local).ip === status.podIP ? [endpointOf(remote)] : [],
    );
