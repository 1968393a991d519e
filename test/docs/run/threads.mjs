import { runNode } from '@synod/run';
import { threads } from '@synod/threads';
import { orders } from './orders.ts';

const node = await runNode([orders, threads(4, new URL('./orders.ts', import.meta.url))]);

console.log('items:', await node.of(orders).submit('ada', { customer: 'ada', add: 2 }, { deadline: 60_000 }));
