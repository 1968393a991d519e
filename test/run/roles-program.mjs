// A program whose requests use an actor, a lock and a database.
import { createServer } from 'node:http';
import { coordination } from '@synod/coordination';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { runNode } from '@synod/run';
import { sqliteDatabase } from '@synod/sqlite';

class Counter extends DurableActor {
  state = { count: 0 };

  add() {
    return ++this.state.count;
  }
}
const counters = durableActors({ actors: { Counter }, runsActors: process.env.SYNOD_NODE !== 'r' });
const [locks, database] = [coordination(), sqliteDatabase()];

await runNode([counters, locks, database], (node) => {
  console.log('serve was called');
  const execute = (sql, ...values) => node.of(database).execute(sql, values, { timeout: 30_000 });
  return createServer(async (_, response) => {
    const count = await node.of(locks).lock('visit', () => node.of(counters).Counter('visits').add());
    await execute('CREATE TABLE IF NOT EXISTS visits (count)');
    await execute('INSERT INTO visits VALUES (?)', count);
    response.end((await execute('SELECT * FROM visits')).values.join());
  }).listen(Number(process.env.PORT), '127.0.0.1');
});
