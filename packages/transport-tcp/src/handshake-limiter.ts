import type { Socket } from 'node:net';

/** Identifies a connection. A TLS socket has the same key as the socket that it wraps. */
export const connectionKeyOf = ({ localAddress, remoteAddress, remotePort }: Socket): string =>
  `${localAddress} ${remoteAddress} ${remotePort}`;

/**
 * Bounds the inbound connections that have not been admitted yet. Any of them may be a member's, so a new one is never refused. Instead, the
 * oldest one of the address with the most handshakes is evicted. A member has a single handshake in flight, and so outlasts a storm.
 */
export class HandshakeLimiter {
  /** The connections by key, oldest first. */
  readonly #pending = new Map<string, { readonly socket: Socket; readonly address: string }>();
  readonly #countByAddress = new Map<string, number>();

  /** `onEvict` is called just before the socket is destroyed. */
  constructor(
    private readonly maxHandshakes: number,
    private readonly onEvict: (key: string, address: string) => void,
  ) {}

  add(socket: Socket): void {
    const [key, { remoteAddress: address = 'an unknown address' }] = [connectionKeyOf(socket), socket];
    this.#remove(key);
    if (this.#pending.size >= this.maxHandshakes) this.#evictOne();
    this.#pending.set(key, { socket, address });
    this.#countByAddress.set(address, (this.#countByAddress.get(address) ?? 0) + 1);
    socket.once('close', () => {
      if (this.#pending.get(key)?.socket === socket) this.#remove(key);
    });
  }

  /** Exempts an admitted connection from eviction. */
  release(socket: Socket): void {
    this.#remove(connectionKeyOf(socket));
  }

  #evictOne(): void {
    let max = 0;
    for (const count of this.#countByAddress.values()) max = Math.max(max, count);
    for (const [key, { socket, address }] of this.#pending) {
      if (this.#countByAddress.get(address) !== max) continue;
      this.#remove(key);
      this.onEvict(key, address);
      socket.destroy();
      return;
    }
  }

  #remove(key: string): void {
    const address = this.#pending.get(key)?.address;
    if (address === undefined) return;
    this.#pending.delete(key);
    const count = (this.#countByAddress.get(address) ?? 0) - 1;
    if (count > 0) this.#countByAddress.set(address, count);
    else this.#countByAddress.delete(address);
  }
}
