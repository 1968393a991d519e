/** A server, or a client that performs the step in its first argument and prints the result as JSON. */
import { setTimeout as sleep } from 'node:timers/promises';
import { MemoryFullError, UnknownOutcomeError } from '@synod/core';
import { connect, runNode } from '@synod/run';
import { documents } from './full-memory-value.mjs';

const CALLERS = 100;
const TEXT = 'x'.repeat(250_000);
/** Far more than fits, so that a client which is never refused still ends. */
const MAX_WRITES = 1000;
const PATIENT = { deadline: 120_000 };
const { TRANSPORT, NATS_URL, CLIENT_PORT, THREADS } = process.env;
const [step, name] = process.argv.slice(2);

const parts = async ({ listen, peers }) => {
  const all = [documents];
  if (TRANSPORT === 'zmq')
    all.push(
      (await import('@synod/transport-zmq')).zmqTransport(listen && { listen, peers, clientBind: `tcp://127.0.0.1:${CLIENT_PORT}` }),
    );
  if (TRANSPORT === 'nats') all.push((await import('@synod/transport-nats')).natsTransport({ servers: NATS_URL }));
  if (THREADS && step === 'serve') all.push((await import('@synod/threads')).threads(1, new URL('full-memory-value.mjs', import.meta.url)));
  return all;
};

/** The garbage collections of full servers can cause elections on a busy machine, which leave outcomes unknown for a while. */
const known = (call) => call.catch((error) => (error instanceof UnknownOutcomeError ? known(error.retry(PATIENT)) : Promise.reject(error)));

/** Resolves with false if the write is refused because memory is full. */
const put = (client, key, text) =>
  known(client.put({ key, text }, PATIENT)).then(
    () => true,
    (error) => (error instanceof MemoryFullError ? false : Promise.reject(error)),
  );

const steps = {
  async fill(client) {
    const acknowledged = [];
    let writes = 0;
    const caller = async () => {
      while (writes < MAX_WRITES) {
        const key = `${name} ${writes++}`;
        if (!(await put(client, key, TEXT))) return;
        acknowledged.push(key);
      }
    };
    await Promise.all(Array.from({ length: CALLERS }, caller));
    return acknowledged;
  },
  keys: (client) => client.keys(undefined, PATIENT),
  async clear(client) {
    await known(client.clear(undefined, PATIENT));
    const end = Date.now() + PATIENT.deadline;
    while (!(await put(client, 'resumed', TEXT)) && Date.now() < end) await sleep(50);
    return client.keys(undefined, PATIENT);
  },
};

if (step === 'serve') await runNode(parts);
else {
  const node = await connect(parts);
  console.log(`result ${JSON.stringify(await steps[step](node.of(documents)))}`);
  await node.stop();
}
