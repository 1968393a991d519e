import { lookup as lookUp } from 'node:dns/promises';
import { connect, isIP, type LookupFunction, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { DnsResolver } from '@synod/core/transport';
import { CertificateReloader } from './certificate-reloader.js';
import type { Endpoint } from './endpoint.js';
import type { PreSharedKey } from './pre-shared-keys.js';

/** The credentials of an outbound connection. */
export type Credential = CertificateReloader | PreSharedKey | 'plaintext';

export const hostNames = new DnsResolver(async (host) => (await lookUp(host, { all: true })).map(({ address }) => address));

/**
 * Connect timeout in ms for each of a host's addresses except the last. It allows for a distant host, and for retransmitting a lost first
 * packet.
 */
const ADDRESS_CONNECT_TIMEOUT_MS = 1_500;

/**
 * Consecutive failed connection attempts per host. The count rotates the address list, so that each address gets a turn at being tried
 * first.
 */
const failedAttempts = new Map<string, number>();

/** A DNS lookup function for sockets, in which one host name that gets no response does not delay the lookups of others. */
const lookup: LookupFunction = (host, { all }, done) => {
  hostNames.addresses(host).then(
    (found) => {
      const first = (failedAttempts.get(host) ?? 0) % found.length;
      const addresses = [...found.slice(first), ...found.slice(0, first)].map((address) => ({ address, family: isIP(address) }));
      if (all) done(null, addresses);
      else done(null, addresses[0]!.address, addresses[0]!.family);
    },
    (error: NodeJS.ErrnoException) => done(error, ''),
  );
};

/**
 * Starts connecting to an endpoint. A host name is resolved again for every connection, and all its addresses are tried, because the node
 * may have moved. TLS host name verification is off, because the remote certificate must name the node id instead.
 */
export const dial = (endpoint: Endpoint, credential: Credential): Socket => {
  const { host } = endpoint;
  const socket = openSocket(endpoint, credential).setNoDelay();
  const countFailure = (): void => void failedAttempts.set(host, (failedAttempts.get(host) ?? 0) + 1);
  socket.once('close', countFailure).once('connect', () => {
    socket.off('close', countFailure);
    failedAttempts.delete(host);
  });
  return socket;
};

const openSocket = ({ host, port }: Endpoint, credential: Credential): Socket => {
  const options = { host, port, lookup, autoSelectFamily: true, autoSelectFamilyAttemptTimeout: ADDRESS_CONNECT_TIMEOUT_MS };
  if (credential === 'plaintext') return connect(options);
  if (!(credential instanceof CertificateReloader)) return connectSecurely({ ...options, ...credential });
  return connectSecurely({
    ...options,
    ...credential.current(),
    minVersion: 'TLSv1.3',
    rejectUnauthorized: true,
    checkServerIdentity: () => undefined,
  });
};
