import { checkEntrance, isLoopback, type PortAccess } from '../text/port-access.js';
import type { Transport } from './transport.js';

/**
 * Applies the rule for credentials to a custom transport or driver, whose address is `at`. A node that has a secret expects other machines,
 * whatever that address is. Throws `ConfigurationError` (`NO_CREDENTIALS`).
 */
export const checkTransportEntrance = (
  { kind = 'custom', isAuthenticated }: Pick<Transport, 'kind' | 'isAuthenticated'>,
  access: PortAccess,
  at: string | undefined,
): void =>
  checkEntrance(
    {
      port: 'peer',
      address: at ?? `the ${kind} transport`,
      isLocal: access.secret === undefined && !isRemote(at),
      isAuthenticated: isAuthenticated === true,
      remedy: `The ${kind} transport does not use SYNOD_SECRET. Require a login in it or its broker, and set isAuthenticated: true in its driver or class`,
    },
    access,
  );

/** True if an address has a host beyond loopback. A custom transport's addresses have any format, so only HOST:PORT and dotted hosts of URLs count. */
const isRemote = (at: unknown): boolean => {
  const [, scheme, host = '', port] = /^([\w+]+:\/\/)?(?:[^/]*@)?(\[[\w:.%]+\]|[\w.*-]+)(:\d+)?(?:[/?]|$)/.exec(String(at)) ?? [];
  return (port !== undefined || (scheme !== undefined && /[.:]/.test(host))) && !isLoopback(host.replace(/^\[|\]$/g, ''));
};
