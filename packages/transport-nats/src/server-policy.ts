import { ConfigurationError, type NodeIdentity } from '@synod/core';
import { checkEntrance, isLoopback, type PortAccess, portAccessOf } from '@synod/core/internal/text';
import type { Environment } from '@synod/core/text';
import { admitsAnyone, admitsAnyWebSocket } from './anonymous-probe.js';
import { isEncrypted, type NatsConnection, webSocketUrlOf } from './nats-client-api.js';
import type { CheckedOptions } from './options.js';
import { hostAndPort } from './server-addresses.js';

/** Max time in ms for each attempt to use the server of a supplied connection without a login. */
const PROBE_TIMEOUT_MS = 1_000;
const REMEDY =
  'NATS does not use SYNOD_SECRET. Require a login on that server, and pass user and pass, token, nkey, creds or a client certificate';

const isRemote = (server: string): boolean => !isLoopback(hostAndPort(server).host);

/** What a node requires of its NATS servers. Beyond loopback, other environments and untrusted clients may use them too. */
export class ServerPolicy {
  readonly #access: PortAccess;
  readonly #allowsPlaintext: boolean;
  /** The first configured server that is beyond loopback. */
  readonly #remote: string | undefined;

  constructor(
    private readonly identity: NodeIdentity,
    private readonly options: CheckedOptions,
    env: Environment = process.env,
  ) {
    this.#access = portAccessOf('peer', {}, env);
    this.#allowsPlaintext = this.#access.isInsecure || env.SYNOD_NATS_PLAINTEXT?.trim() === 'true';
    this.#remote = (options.access?.servers ?? [options.connection!.getServer()]).find(isRemote);
  }

  /** True if the node has a secret, and has opted to use a remote server without a login. */
  get isOpen(): boolean {
    return this.#remote !== undefined && this.#access.secret !== undefined && this.#access.isInsecure && !this.#hasLogin;
  }

  /** Throws `ConfigurationError` (`NO_CLUSTER_NAME`, `NO_CREDENTIALS`, `BAD_TLS`) if the options alone rule out the servers. */
  checkOptions(): void {
    const [remote, { access }] = [this.#remote, this.options];
    if (remote === undefined) return;
    if (this.identity.hasDefaultName)
      throw new ConfigurationError(
        'NO_CLUSTER_NAME',
        `natsTransport: the cluster has no name, and only the name separates it from others on the server ${remote}. Set SYNOD_CLUSTER, or the option "name" of startNode, to a name for this environment alone. An existing cluster must keep its name: SYNOD_CLUSTER=${this.identity.cluster}`,
      );
    if (access === undefined) return;
    this.#checkEntrance(remote);
    if (access.tls === null) this.refusePlaintext(remote);
  }

  /**
   * True if `server` must refuse anonymous clients. On loopback it must if the node has a login, which an open server would silently
   * ignore, or if it forwards to a remote one.
   */
  requiresLogin(server: string): boolean {
    const { access } = this.options;
    if (access?.requireLogin === true) return true;
    if (this.#access.isInsecure) return false;
    return isRemote(server) || this.#remote !== undefined || (access?.requireLogin ?? access?.hasLogin ?? false);
  }

  requiresTls(server: string): boolean {
    return isRemote(server) && !this.#allowsPlaintext;
  }

  /** Throws `ConfigurationError` (`NO_CREDENTIALS`) for a server that `requiresLogin`, and has admitted an anonymous client. */
  refuseOpenServer(server: string): void {
    const remedy = 'It admits clients without a login. Configure its authorization, with a user that is not in the account $SYS';
    checkEntrance({ port: 'peer', address: `the NATS server ${server}`, isLocal: false, isAuthenticated: false, remedy }, {});
  }

  /** Throws `ConfigurationError` (`BAD_TLS`) if `server` must not be used without TLS. */
  refusePlaintext(server: string): void {
    if (this.requiresTls(server))
      throw new ConfigurationError(
        'BAD_TLS',
        `natsTransport: the login and all data would travel unencrypted to the server ${server}. Connect with TLS, or set SYNOD_NATS_PLAINTEXT=true`,
      );
  }

  /** Checks the current server of a supplied connection. Rejects with `ConfigurationError` (`NO_CREDENTIALS`, `BAD_TLS`). */
  async checkConnection(connection: NatsConnection, signal: AbortSignal): Promise<void> {
    const [server, url] = [connection.getServer(), webSocketUrlOf(connection)];
    if (connection.info === undefined || !this.requiresLogin(server)) return;
    this.#checkEntrance(server);
    if (!isEncrypted(connection)) this.refusePlaintext(server);
    const probeWith = (handshakeFirst: boolean) => admitsAnyone(server, { handshakeFirst }, PROBE_TIMEOUT_MS, signal);
    const probing = url === undefined ? probeWith(false).catch(() => probeWith(true)) : admitsAnyWebSocket(url, PROBE_TIMEOUT_MS, signal);
    // The connection is in use already, so a probe that has no answer must not end the node.
    if (await probing.catch(() => false)) this.refuseOpenServer(server);
  }

  /** A supplied connection hides its credentials, but its server reports whether it asks for any. */
  get #hasLogin(): boolean {
    const { access, connection } = this.options;
    return access?.hasLogin ?? (connection?.info?.auth_required === true || connection?.info?.tls_verify === true);
  }

  #checkEntrance(server: string): void {
    const address = `the NATS server ${server}`;
    checkEntrance({ port: 'peer', address, isLocal: !isRemote(server), isAuthenticated: this.#hasLogin, remedy: REMEDY }, this.#access);
  }
}
