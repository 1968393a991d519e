// Compiled, not run.
import { type ClientOf, group, isCallError, multiPaxos, type Node, partitioned, type RunningNode, replicated } from '@synod/core';
import { runNode, type Served } from '@synod/run';
import { EMPTY } from 'rxjs';
import { expectTypeOf } from 'vitest';
import { counter } from '../../support/counters.js';

declare const node: Node;
declare const running: RunningNode;
declare const error: unknown;

const shop = replicated({ initial: { sold: 0 }, commands: { sell: (value, count: number) => (value.sold += count) } });
const log = group('log', multiPaxos(), counter);
const shards = partitioned('shards', { partitions: 2 }, multiPaxos(), counter);

expectTypeOf(node.of(shop)).toEqualTypeOf<ClientOf<typeof shop>>();
expectTypeOf(node.of(log)).toEqualTypeOf<ClientOf<typeof log>>();
expectTypeOf(node.of(shards)).toEqualTypeOf<ClientOf<typeof shards>>();
if (isCallError(error) && error.code === 'COMMAND_THREW') expectTypeOf(error.cause?.code).toBeAny();
void runNode([], () => EMPTY.subscribe());
void runNode([], async () => [EMPTY.subscribe(), () => {}]);

/** A test double of 0.12 that handles each case of `Served`. */
export const close = (served: Served): unknown =>
  typeof served === 'function' ? served() : 'close' in served ? served.close() : served.map(close);

/** The remedy in the notes for an upgrade from 0.12. */
export const fakeRunNode: typeof runNode = async (_, serve) => {
  const served = (await serve?.(running, AbortSignal.abort())) as Served | undefined;
  if (served !== undefined) close(served);
  return running;
};
