import { ignoreElements, merge, type Observable, tap } from 'rxjs';
import { portAccessOf } from '../../text/port-access.js';
import type { Environment } from '../../text/secret-variable.js';
import { checkTransportEntrance } from '../../transport/check-transport-entrance.js';
import { OPEN_ACCESS } from '../../transport/open-access.js';
import type { Transport } from '../../transport/transport.js';
import { SWAP } from '../../transport/transport-swap-interface.js';

/** Applies the rule for credentials to a hand-written `Transport`. The built-in ones and those of `defineTransport` apply it themselves. */
export class CustomTransportGuard {
  readonly #transports: readonly Transport[];

  constructor(
    transport: Transport,
    private readonly env: Environment | undefined,
  ) {
    this.#transports = (transport[SWAP]?.transports ?? [transport]).filter((each) => each[OPEN_ACCESS] === undefined);
  }

  /** Checks the addresses that are known so far. Throws `ConfigurationError` (`NO_CREDENTIALS`). */
  check(): void {
    for (const each of this.#transports) this.#check(each, each.reachedAt);
  }

  /** Fails as `check` does, once a transport reports that it listens at an open address. */
  get refusal$(): Observable<never> {
    return merge(
      ...this.#transports.map((each) => each.status$.pipe(tap((status) => status.status === 'listening' && this.#check(each, status.at)))),
    ).pipe(ignoreElements());
  }

  #check(transport: Transport, at: string | undefined): void {
    checkTransportEntrance(transport, portAccessOf('peer', {}, this.env), at);
  }
}
