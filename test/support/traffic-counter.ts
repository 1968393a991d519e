import type { MemoryNetwork } from '@synod/core';

export interface Traffic {
  frames: number;
  bytes: number;
}

/** Counts the frames and bytes on a memory network. It must be created before the nodes start. */
export class TrafficCounter {
  readonly #received = new Map<string, Traffic>();

  constructor(network: MemoryNetwork) {
    const join = network.join.bind(network);
    network.join = (address, transport) => {
      const receive = transport.receive.bind(transport);
      transport.receive = (frame, sender) => {
        const { frames, bytes } = this.#received.get(address) ?? { frames: 0, bytes: 0 };
        this.#received.set(address, { frames: frames + 1, bytes: bytes + frame.length });
        return receive(frame, sender);
      };
      join(address, transport);
    };
  }

  reset(): void {
    this.#received.clear();
  }

  /** Returns what the nodes whose names start with `prefix` have received since the last reset. */
  receivedBy(prefix = ''): Traffic {
    const total = { frames: 0, bytes: 0 };
    for (const [address, { frames, bytes }] of this.#received) {
      if (!address.startsWith(prefix)) continue;
      total.frames += frames;
      total.bytes += bytes;
    }
    return total;
  }
}
