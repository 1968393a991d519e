// A program with every kind of state. JOBS_ON stands for a later release, which adds a group on those nodes.
import { createServer } from 'node:http';
import { coordination } from '@synod/coordination';
import { initialMembers, replicated } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { runNode } from '@synod/run';
import { sqliteDatabase } from '@synod/sqlite';

class Counter extends DurableActor {
  state = { count: 0 };

  add() {
    return ++this.state.count;
  }
}
const inMemory = durableActors({ actors: { Counter } });
const onDisk = durableActors({ name: 'on-disk', actors: { Counter }, onDisk: true });
const [locks, database] = [coordination(), sqliteDatabase()];
const { JOBS_ON, PORT } = process.env;
const jobs =
  JOBS_ON &&
  replicated({ name: 'jobs', initial: { done: 0 }, commands: { finish: (value) => ++value.done } }, initialMembers(JOBS_ON.split(',')));

await runNode([inMemory, onDisk, locks, database, ...(jobs ? [jobs] : [])], (node) => {
  const execute = (sql) => node.of(database).execute(sql, [], { timeout: 30_000 });
  const count = (actors) => node.of(actors).Counter('visits', { deadline: 30_000 }).add();
  const visit = async () => {
    await execute('CREATE TABLE IF NOT EXISTS visits (n)');
    await execute('INSERT INTO visits VALUES (7)');
    return {
      actor: await count(inMemory),
      actorOnDisk: await count(onDisk),
      rows: (await execute('SELECT * FROM visits')).values.length,
      jobs: jobs && (await node.of(jobs).finish()),
    };
  };
  return createServer(async (_, response) => response.end(JSON.stringify(await node.of(locks).lock('visit', visit)))).listen(
    Number(PORT),
    '127.0.0.1',
  );
});
