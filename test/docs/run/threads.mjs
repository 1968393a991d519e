import { runNode } from '@synod/run';
import { threads } from '@synod/threads';
import { orders } from './orders.js';

const node = await runNode([orders, threads(4, new URL('./orders.js', import.meta.url))]);

console.log('items:', await node.of(orders).submit('ada', { customer: 'ada', add: 2 }, { deadline: 60_000 }));
