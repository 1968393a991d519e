import { isLoopback } from '../text/port-access.js';
import type { DnsResolver } from './dns-resolver.js';

/**
 * Warns if a host name has bound a loopback address although a peer is elsewhere. Debian and Ubuntu resolve a machine's own name to
 * 127.0.1.1.
 */
export class LoopbackCheck {
  /** The host names that have bound a loopback address and have not been reported yet, by option. */
  readonly #unreported = new Map<string, { readonly host: string; readonly address: string }>();

  constructor(
    private readonly resolver: Pick<DnsResolver, 'addresses'>,
    private readonly warn: (message: string) => void,
  ) {}

  /** Records the IP address that the configured `host` has bound. `option` names the setting for the user. */
  onBound(option: string, host: string, address: string): void {
    if (!isLoopback(host) && isLoopback(address)) this.#unreported.set(option, { host, address });
  }

  /** Checks the host of another node. A name that does not resolve counts as elsewhere. Never rejects. */
  async checkPeer(peerHost: string): Promise<void> {
    if (this.#unreported.size === 0 || isLoopback(peerHost)) return;
    const peerAddresses = await this.resolver.addresses(peerHost).catch((): readonly string[] => []);
    for (const [option, { host, address }] of this.#unreported) {
      if (peerAddresses.includes(address)) continue;
      this.#unreported.delete(option);
      this.warn(
        `cannot accept connections from other machines, because ${host} resolves to the loopback address ${address} here. Unless ${peerHost} is this machine too, use this node's network address or 0.0.0.0 in ${option}, or correct /etc/hosts`,
      );
    }
  }
}
