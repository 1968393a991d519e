import { Socket } from 'node:net';
import pg from 'pg';
import type { StorageHost } from 'synod/core/storage';

const POOLER_HEARTBEAT_MS = 1_000;
const CLOSE_TIMEOUT_MS = 2_000;
/** An idle node sends nothing, and must keep its lock. Older servers lack some of these settings. */
const DISABLE_TIMEOUTS = `
  SELECT set_config(name, '0', false) FROM pg_settings
  WHERE name IN ('idle_session_timeout', 'idle_in_transaction_session_timeout', 'transaction_timeout')`;

/**
 * Runs statements in turn, all in one server session, so that its locks and settings apply to each. Fails `host` if the session ends.
 *
 * A pooler in transaction mode passes a session to other clients between transactions. So behind a pooler, the request that commits a
 * statement also begins the next transaction. That transaction has no snapshot while it is idle, and does not delay `VACUUM`.
 */
export const postgresSession = (url: string, host: StorageHost) => {
  const socket = new Socket().setKeepAlive(true, 1_000);
  const client = new pg.Client({ connectionString: url, stream: () => socket }).on('error', host.fail);
  // An unresponsive server must not block a stop.
  host.signal.onabort = () => setTimeout(() => socket.destroy(), CLOSE_TIMEOUT_MS).unref();
  let last = Promise.resolve<pg.QueryResult['rows']>([]);
  let isPooled = false;
  let heartbeat: NodeJS.Timeout | undefined;

  /** Resolves to the rows once the statement is committed. After an error, every later statement fails too. */
  const query = (text: string, ...values: unknown[]) =>
    (last = last.then(async () => {
      const { rows } = await client.query(text, values);
      if (isPooled) await client.query('COMMIT; BEGIN');
      return rows;
    }));

  return {
    query,
    async open() {
      await client.connect();
      // A pooler announces a process ID of its own.
      const [{ pid }] = await query('SELECT pg_backend_pid() AS pid');
      if (pid !== (client as { processID?: number }).processID) {
        await client.query('BEGIN').catch((cause) => {
          throw new Error(`the pooler refuses transactions (${cause.message}). Use its session or transaction mode`, { cause });
        });
        isPooled = true;
        // A session cannot disable the idle timeouts of its pooler.
        heartbeat = setInterval(() => query('SELECT 1').catch(host.fail), POOLER_HEARTBEAT_MS);
      }
      await query(DISABLE_TIMEOUTS);
    },
    async close() {
      clearInterval(heartbeat);
      // A pooler ends the session only after the connection has closed, or keeps it for another client.
      if (isPooled) await last.finally(() => client.query('ROLLBACK; RESET ALL; SELECT pg_advisory_unlock_all()')).catch(() => {});
      await client.end();
    },
  };
};
