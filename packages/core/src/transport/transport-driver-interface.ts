import type { DropReason } from './drop-reasons.js';
import type { TransportStatus } from './transport.js';

/**
 * The node, as a `TransportDriver` sees it. The functions may be called at any time, never throw, and do nothing once the node stops.
 * `defineTransport` sets every member; only a test double may omit the optional ones.
 */
export interface TransportHost {
  /** The name of the cluster. */
  readonly cluster: string;
  /** This node's name on the network. A client's name has a random suffix. */
  readonly self: string;
  /**
   * True on a client. Any member may reply to it, so a driver without a broker must connect to every member before it has anything to
   * send, and reconnect without waiting for a `send`.
   */
  readonly isClient?: boolean;
  /** The initial members. Empty on a node that starts with `join`. `addressing.set` supplies the others. */
  readonly nodes?: readonly string[];
  /** Delivers a frame to the node. It is copied, so the driver may reuse its memory. Ignored until `open` has resolved. */
  receive(frame: Uint8Array): void;
  /** Reports the state of a connection. `unreachable` is reported once for each reason, until the next `listening`. */
  report(status: TransportStatus): void;
  /** Counts a frame that was lost after `send` had accepted it. */
  dropped(node: string, reason: DropReason): void;
  /** Fails the node, because the driver can never receive again. A lost connection is no such failure: reconnect instead. */
  fail(cause: unknown): void;
}

/**
 * Moves frames over one network protocol or broker. Frames may be lost, duplicated, delayed and reordered, but never changed.
 *
 * `open` and `close` never overlap. `send` and `broadcast.send` are called only between them.
 */
export interface TransportDriver {
  /** The name of the protocol, such as `MQTT`. It must be the same on all nodes. */
  readonly kind: string;
  /** True if no peer or broker is beyond loopback, so that the nodes found a cluster by themselves. See `Transport.isLocal`. */
  readonly isLocal?: boolean;
  /** Max size of a frame in bytes. Default: 2 MiB + 320 KiB, the smallest at which groups keep their default limits. */
  readonly maxFrameBytes?: number;
  /**
   * True if the driver or its broker admits only peers with credentials. Synod does not apply `SYNOD_SECRET` to a driver, so a node needs
   * this, or `SYNOD_INSECURE`, if it has a secret or if the driver reports an address beyond loopback.
   */
  readonly isAuthenticated?: boolean;
  /**
   * Called at most once. Resolves once frames can be received, without waiting for peers. Rejects if a node of the same name is running.
   * `signal` aborts when the node stops. A pending call must then settle, because the stop waits for it.
   */
  open(signal: AbortSignal): void | Promise<void>;
  /**
   * Sends a frame to another node without waiting, or returns the reason for dropping it. The frame belongs to the driver, and may be a view
   * of a larger buffer. An exception or a rejection counts as a drop. A promise's value is ignored, and the next call does not wait for
   * it, so bound the queue.
   */
  send(node: string, frame: Uint8Array): SendResult;
  /** Releases all sockets and timers without waiting for a peer or broker. Called once, even if `open` has failed or was never called. */
  close(): unknown;
  /** Lets nodes join, leave and move while the cluster runs. Without it, the driver's options must list every member. */
  readonly addressing?: {
    /** The address at which other nodes reach this one: `host.self` on a broker. Undefined if it is not known yet, or on a client without a port. */
    readonly own: string | undefined;
    /** Describes a valid address in error messages, such as `ws://HOST:PORT`. */
    readonly format: string;
    isValid(address: string): boolean;
    /**
     * Resolves to the name of the node at a valid address, or to undefined if none responds. Called only between `open` and `close`.
     * Calls may overlap each other, `send` and `close`. The node waits for at most 5 seconds.
     */
    identify(address: string): Promise<string | undefined>;
    /** Stores the address of a node, at any time before `close`. Not needed if addresses are names. */
    set?(node: string, address: string): void;
    /** Discards the address, queue and connections of a node, at any time before `close`. Not needed if addresses are names. */
    delete?(node: string): void;
  };
  /** For a broker that delivers the messages of all senders to all subscribers in one order. */
  readonly broadcast?: {
    /** Sends a frame to every subscribed node, including this one. Otherwise like `send`. */
    send(frame: Uint8Array): SendResult;
    /** Passes broadcasts to `host.receive` from now on, also after reconnecting. Called at most once, after `open`. May overlap `close`. */
    subscribe(): unknown;
  };
}

// biome-ignore lint/suspicious/noConfusingVoidType: a function without a return statement must be assignable.
export type SendResult = DropReason | PromiseLike<unknown> | undefined | void;
