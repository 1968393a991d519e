import { connect } from '@nats-io/transport-node';
import { TRANSPORT, type Transport } from '@synod/core/transport';
import { ContainerModule } from 'inversify';
import { NEVER, Subject } from 'rxjs';
import { Pull, Push } from 'zeromq';

type Send = (node: string, frame: Uint8Array) => void;
type Open = (deliver: (frame: Uint8Array) => void) => Promise<Send>;

/** A transport without limits, monitors or checks. It shows the highest rate that its library allows, and ends with its process. */
const bareTransport = (open: Open): ContainerModule => {
  const inbound$ = new Subject<Uint8Array>();
  let send: Send | undefined;
  const transport: Transport = {
    inbound$,
    status$: NEVER,
    capabilities: { maxFrameBytes: 1024 * 1024 },
    isLocal: true,
    start: async () => {
      send = await open((frame) => inbound$.next(frame));
    },
    send: (node, frame) => {
      send?.(node, frame);
      return send !== undefined;
    },
    stop: async () => {},
    unwrap: () => undefined,
  };
  return new ContainerModule(({ bind }) => void bind(TRANSPORT).toConstantValue(transport));
};

export const bareNats = (self: string, servers: readonly string[]): ContainerModule =>
  bareTransport(async (deliver) => {
    const connection = await connect({ servers: [...servers], noEcho: true });
    connection.subscribe(self, { callback: (_, { data }) => deliver(data) });
    await connection.flush();
    return (node, frame) => connection.publish(node, frame);
  });

/** A socket accepts one `send` at a time, so later frames wait in a queue. */
const pushTo = (endpoint: string): ((frame: Uint8Array) => Promise<void>) => {
  const socket = new Push();
  socket.connect(endpoint);
  const queue: Uint8Array[] = [];
  return async (frame) => {
    if (queue.push(frame) > 1) return;
    for (; queue.length > 0; queue.shift()) await socket.send(queue[0]!);
  };
};

export const bareZmq = (self: string, peers: Readonly<Record<string, string>>): ContainerModule =>
  bareTransport(async (deliver) => {
    const pull = new Pull();
    await pull.bind(peers[self]!);
    void (async () => {
      for (;;) deliver((await pull.receive())[0]!);
    })();
    const senders = new Map(Object.entries(peers).flatMap(([node, endpoint]) => (node === self ? [] : [[node, pushTo(endpoint)]])));
    return (node, frame) => void senders.get(node)?.(frame);
  });
