import { EVERY_NODE, sharedNameOf } from '../actor/address.js';
import { FIXED_HEADER_BYTES, senderOf } from './frame-codec.js';

/** The fields in which a message names the node that awaits its reply. */
const REPLY_FIELDS: readonly string[] = ['origin', 'fromNode'];

/**
 * One of the client processes that share a certificate or login, and therefore a name. The node knows only its own instance name. Where a
 * server or a broker knows only the shared name, this class translates to and from that name, whose frames reach every instance.
 */
export class ClientInstance {
  /** False while a broker denies this process the frames for its own name. */
  canReceive = true;
  readonly #supporting = new Set<string>();
  readonly #unsupporting = new Set<string>();

  private constructor(
    readonly name: string,
    readonly sharedName: string,
  ) {}

  /** Returns undefined unless `name` is an instance name. */
  static of(name: string): ClientInstance | undefined {
    const sharedName = sharedNameOf(name);
    return sharedName === undefined ? undefined : new ClientInstance(name, sharedName);
  }

  /** Records whether the server `node` can reply to an instance name. Until then, frames to it carry the shared name. */
  recordServer(node: string, supportsInstances: boolean): void {
    this.forget(node);
    (supportsInstances ? this.#supporting : this.#unsupporting).add(node);
  }

  /** Discards the record of a server. Call it from `Transport.forget`. */
  forget(node: string): void {
    this.#supporting.delete(node);
    this.#unsupporting.delete(node);
  }

  /** True if frames for `to` carry the instance name. One server without support rules that out, because any server may forward a request to it. */
  usesOwnName(to: string): boolean {
    return this.canReceive && this.#unsupporting.size === 0 && (to === EVERY_NODE ? this.#supporting.size > 0 : this.#supporting.has(to));
  }

  /** Returns the frame, or its first chunk, with a sender that `to` can reply to. */
  outbound(to: string, frame: Uint8Array): Uint8Array {
    return this.usesOwnName(to) || senderOf(frame) !== this.name ? frame : withName(frame, FIXED_HEADER_BYTES, this.sharedName);
  }

  /** Readdresses a frame for the shared name to this instance, which recognizes its own replies by their ids. */
  inbound(frame: Uint8Array): Uint8Array {
    const at = FIXED_HEADER_BYTES + 1 + (frame[FIXED_HEADER_BYTES] ?? 0);
    const { length } = this.sharedName;
    const isShared = frame[at] === length && String.fromCharCode(...frame.subarray(at + 1, at + 1 + length)) === this.sharedName;
    return isShared ? withName(frame, at, this.name) : frame;
  }

  /** @internal Returns a copy of a message that directs its replies to the shared name. */
  withSharedName<T>(value: T): T {
    if (Array.isArray(value)) return value.map((item) => this.withSharedName(item)) as T;
    if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
    const fields = Object.entries(value).map(([key, field]) => [
      key,
      field === this.name && REPLY_FIELDS.includes(key) ? this.sharedName : this.withSharedName(field),
    ]);
    return Object.fromEntries(fields) as T;
  }
}

/** Returns a copy of `frame` in which `name` replaces the length-prefixed name at offset `at`. */
const withName = (frame: Uint8Array, at: number, name: string): Uint8Array => {
  const rest = frame.subarray(at + 1 + (frame[at] ?? 0));
  const copy = new Uint8Array(at + 1 + name.length + rest.length);
  copy.set(frame.subarray(0, at));
  copy.set([name.length, ...Array.from(name, (character) => character.charCodeAt(0))], at);
  copy.set(rest, at + 1 + name.length);
  return copy;
};
