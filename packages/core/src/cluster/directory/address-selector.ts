import { catchError, defer, EMPTY, type Observable, tap, throwError } from 'rxjs';
import { badAddress } from '../../transport/address-errors.js';
import { addressesFor } from '../../transport/dual-address.js';
import type { Transport } from '../../transport/transport.js';

/**
 * Passes advertised addresses to the transport. Of a peer's two addresses during a swap, it selects the one of the transport's kind. If both
 * have that kind, it keeps the one in use until a probe finds the peer at the other.
 */
export class AddressSelector {
  readonly #inUse = new Map<string, string>();

  constructor(private readonly transport: Transport) {}

  /** Throws `SynodError` `BAD_ADDRESS`. */
  reach(node: string, advertised: string): void {
    const candidates = addressesFor(this.transport, advertised);
    const at = candidates.find((each) => each === this.#inUse.get(node)) ?? candidates.at(-1);
    if (at !== undefined) this.#use(node, at);
  }

  identify$(advertised: string): Observable<string> {
    const [first, second] = addressesFor(this.transport, advertised);
    if (first === undefined) return throwError(() => badAddress(advertised, 'an address of this transport'));
    const probe$ = (at: string) => defer(() => this.transport.identify?.(at) ?? EMPTY);
    if (second === undefined) return probe$(first);
    const select$ = (at: string) => probe$(at).pipe(tap((node) => this.#use(node, at)));
    return select$(second).pipe(catchError(() => select$(first)));
  }

  forget(node: string): void {
    this.#inUse.delete(node);
    this.transport.forget?.(node);
  }

  #use(node: string, at: string): void {
    this.transport.reach?.(node, at);
    this.#inUse.set(node, at);
  }
}
