import { setTimeout as sleep } from 'node:timers/promises';
import { coordination } from '@synod/coordination';
import { print, printOutcome, startThreeNodes, stopAll } from './support/index.mjs';

const jobs = coordination();
const nodes = await startThreeNodes([jobs]);
const [events, tokens] = [[], []];
const work = async ({ token }) => {
  events.push('enter');
  tokens.push(token);
  await sleep(5);
  events.push('leave');
  return typeof token;
};
print('results', await Promise.all(nodes.map((node) => node.of(jobs).lock('invoices', work))));
print('order', events);
print('tokens increase', tokens[0] < tokens[1] && tokens[1] < tokens[2]);
const [a, b] = nodes.map((node) => node.of(jobs));
await printOutcome('work that throws', () => a.lock('invoices', () => Promise.reject(new RangeError('refused'))));
print('two locks after that failure', await b.lock('invoices', () => b.lock('mail', async ({ signal }) => signal.aborted)));
await printOutcome('invalid schedule', () => a.every('61 * * * *', 'cleanup', async () => {}));
await stopAll(nodes);
