import { colocated, type Node } from '@synod/core';
import { type Fault, type Invariant, type NodeParts, World } from '@synod/core/simulation';
import { EMPTY, from, NEVER, Subject } from 'rxjs';

export interface BareSetting {
  readonly seed?: number;
  readonly nodes?: readonly string[];
  /** The nodes that are not clients. Default: all. */
  readonly members?: readonly string[];
  /** The node that reports itself as leader. */
  readonly leader?: string;
  readonly invariants?: readonly Invariant[];
}

/** Creates a world of nodes that only receive frames. */
export const bareWorld = ({ seed = 1, nodes = ['a', 'b', 'c', 'd', 'e'], members = nodes, leader, invariants = [] }: BareSetting = {}) => {
  const lives = new Map<string, NodeParts>();
  const failures = new Map<string, Subject<Error>>();
  /** The received frames, as `to incarnation from bytes`. */
  const received: string[] = [];
  const create = (parts: NodeParts): Node => {
    const { id, incarnation, transport } = parts;
    lives.set(id, parts);
    const failure$ = new Subject<Error>();
    failures.set(id, failure$);
    const node: Partial<Node> = {
      id,
      failure$,
      trace$: NEVER,
      start$: () => {
        transport.inbound$.subscribe((frame) => received.push(`${id}${incarnation} ${new TextDecoder().decode(frame)}`));
        from(transport.start()).subscribe();
        return EMPTY;
      },
      status: () => ({
        ...{ node: id, state: 'running', handled: 0, queue: 0, unsynced: 0, peers: {}, lag: 0, counters: {} },
        groups: { g: { roles: ['*'], phase: id === leader ? 'active' : 'passive' } },
      }),
    };
    return node as Node;
  };
  const world = new World({ seed, nodes, create, cluster: colocated(members), invariants });
  world.boot();
  const events: string[] = [];
  world.trace.sink = ({ event, node, to, operation }) => events.push(`${operation ?? event} ${node}${to ?? ''}`);
  const incarnation = (id: string): NodeParts => lives.get(id) as NodeParts;
  return {
    world,
    received,
    events,
    incarnation,
    send: (sender: string, to: string, text: string) => incarnation(sender).transport.send(to, new TextEncoder().encode(text)),
    fail: (id: string, error: Error) => failures.get(id)?.next(error),
    /** Starts a fault, which must be applicable. */
    begin: (fault: Fault, label = 'fault'): (() => void) => {
      const end = fault.begin(world, world.random.split(label));
      if (end === undefined) throw new Error(`${fault.name} cannot happen now`);
      return end;
    },
    /** Returns the pairs of nodes that are connected in both directions. */
    linked: (): string[] =>
      nodes.flatMap((one, i) =>
        nodes
          .slice(i + 1)
          .filter((other) => !world.network.isCut(one, other) && !world.network.isCut(other, one))
          .map((other) => one + other),
      ),
  };
};
