// Compiled, not run.
import { type ClientOf, group, isCallError, multiPaxos, type Node, partitioned, replicated } from '@synod/core';
import { runNode } from '@synod/run';
import { EMPTY } from 'rxjs';
import { expectTypeOf } from 'vitest';
import { counter } from '../../support/counters.js';

declare const node: Node;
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
