import { mergeMap, type Observable } from 'rxjs';
import { AddressBook } from '../../actor/address.js';
import type { ClusterIdHandshake } from '../../transport/cluster-handshake-interface.js';
import { FrameCodec } from '../../transport/frame-codec.js';
import type { Transport } from '../../transport/transport.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import { DIRECTORY, type DirectoryMessage, NODES, NODES_WIRE, type TopologyRequest, type TopologyResponse } from '../messages/directory.js';

interface Received {
  readonly from: string;
  readonly message: DirectoryMessage;
}

/** Exchanges the directory's messages directly over the transport, for a node that has no actors yet. */
export class StartupChannel {
  readonly #addresses = new AddressBook();
  readonly #codec: FrameCodec;
  readonly received$: Observable<Received>;

  constructor(
    private readonly identity: Pick<NodeIdentity, 'self' | 'cluster'>,
    private readonly transport: Transport,
    handshake?: ClusterIdHandshake,
  ) {
    this.#codec = new FrameCodec(identity.self, identity.cluster, this.#addresses, [NODES_WIRE], handshake);
    this.received$ = transport.inbound$.pipe(mergeMap((frame) => this.#decode(frame)));
  }

  send(node: string, message: TopologyRequest | TopologyResponse): void {
    const { identity, transport } = this;
    const [from, to] = [this.#addresses.of(identity.self, NODES, DIRECTORY), this.#addresses.of(node, NODES, DIRECTORY)];
    this.#codec.encode(
      node,
      [{ from, to, message }],
      transport.capabilities.maxFrameBytes,
      (frame) => transport.send(node, frame),
      () => {},
    );
  }

  #decode(frame: Uint8Array): readonly Received[] {
    const received: Received[] = [];
    this.#codec.decode(
      frame,
      ({ from, message }) => received.push({ from: from.node, message: message as DirectoryMessage }),
      // The messages of the program's groups are unknown to this codec.
      () => {},
    );
    return received;
  }
}
