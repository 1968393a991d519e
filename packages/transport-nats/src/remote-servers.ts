import { ConfigurationError, type NodeIdentity } from '@synod/core';
import { isLoopback, type PortAccess } from '@synod/core/internal/text';
import type { NatsConnection } from './nats-client-api.js';
import type { CheckedOptions, ServerAccess } from './options.js';
import { hostAndPort } from './server-addresses.js';

const hasLogin = ({ user, token, authenticator, tls }: ServerAccess): boolean =>
  (user ?? token ?? authenticator ?? tls?.cert ?? tls?.certFile) !== undefined;

/** The caller's connection hides its credentials, but its server reports whether it demands any. */
const demandsLogin = ({ info }: NatsConnection): boolean => info?.auth_required === true || info?.tls_verify === true;

/** The rules for NATS servers beyond loopback, which other environments and strangers may use too. */
export class RemoteServers {
  /** True if the node has a secret, and has opted to use a remote server without a login. */
  readonly admitsAnyone: boolean;
  /** The default of the option `requireLogin`. */
  readonly requireLogin: boolean;
  readonly #refusal: ConfigurationError | undefined;

  constructor({ cluster, hasDefaultName }: NodeIdentity, { access, connection }: CheckedOptions, { secret, isInsecure }: PortAccess) {
    const remote = (access?.servers ?? [connection!.getServer()]).find((server) => !isLoopback(hostAndPort(server).host));
    const lacksLogin = remote !== undefined && secret !== undefined && !(access ? hasLogin(access) : demandsLogin(connection!));
    this.requireLogin = remote !== undefined && secret !== undefined && !isInsecure;
    this.admitsAnyone = lacksLogin && isInsecure;
    if (remote !== undefined && hasDefaultName)
      this.#refusal = new ConfigurationError(
        'NO_CLUSTER_NAME',
        `natsTransport: the cluster has no name, and only the name separates it from others on the server ${remote}. Set SYNOD_CLUSTER, or the option "name" of startNode, to a name for this environment alone. An existing cluster must keep its name: SYNOD_CLUSTER=${cluster}`,
      );
    else if (lacksLogin && !isInsecure)
      this.#refusal = new ConfigurationError(
        'NO_CREDENTIALS',
        `natsTransport: NATS does not use SYNOD_SECRET, so the cluster would admit anyone who can reach the server ${remote}. Require a login on that server, and pass user and pass, token, nkey, creds or a client certificate. To leave it open, set SYNOD_INSECURE=peer`,
      );
  }

  /** Throws `ConfigurationError` (`NO_CLUSTER_NAME`, `NO_CREDENTIALS`) if the node must not use the servers. */
  check(): void {
    if (this.#refusal !== undefined) throw this.#refusal;
  }
}
