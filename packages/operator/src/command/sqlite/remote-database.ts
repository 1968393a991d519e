import type { AdminResult } from '@synod/sqlite/internal';
import type { DatabaseInfo } from '../../http/sqlite.js';
import type { AdminAddress } from '../../view/admin-address.js';
import { type AdminRequestOptions, jsonFrom, sendRequest } from '../../view/admin-http-client.js';
import { CliError, failure, isTransient, usageError } from '../../view/cli-error.js';
import type { Invocation } from '../command-interface.js';
import { fetchRunningNodes } from '../requests.js';

/**
 * Max time in ms to wait for the response to an SQL request. It covers the node's own deadlines for acquiring the write lock, running the
 * transaction and committing it.
 */
const RESPONSE_TIMEOUT_MS = 200_000;

/** A database, and the addresses of the running nodes that have a replica of it. */
export interface Replicas {
  readonly database: string;
  readonly places: readonly [AdminAddress, ...AdminAddress[]];
}

/** Finds the database that `--database` names, or else the only one. Throws `CliError`. */
export const findReplicas = async ({ places: addresses, values }: Invocation): Promise<Replicas> => {
  const running = await fetchRunningNodes(addresses);
  if (running.length === 0) throw failure('no node that answers is running yet; "synod status" shows them', 'NOT_RUNNING');
  const replicas = running.flatMap(({ place, status }) =>
    Object.entries(status.groups).flatMap(([name, { engine }]) => (String(engine).startsWith('SQLite') ? [{ name, place }] : [])),
  );
  const names = [...new Set(replicas.map(({ name }) => name))];
  if (values.database === undefined && names.length > 1) throw usageError(`choose a database with --database: ${names.join(', ')}`);
  const database = values.database ?? names[0];
  const [first, ...others] = replicas.filter(({ name }) => name === database).map(({ place }) => place);
  if (database !== undefined && first !== undefined) return { database, places: [first, ...others] };
  const message =
    names.length === 0
      ? 'no node that answers has an SQLite database; name the port of a node with a replica by --at'
      : `there is no database ${JSON.stringify(database)}; choose one of ${names.join(', ')}`;
  throw failure(message, 'UNKNOWN_DATABASE');
};

/** The SQL routes of one node's operator port. Methods throw `CliError`, with the node's error code. */
export class RemoteDatabase {
  private constructor(
    readonly info: DatabaseInfo,
    private readonly address: AdminAddress,
    private readonly token: string | undefined,
  ) {}

  static async connect(call: Invocation): Promise<RemoteDatabase> {
    const { database, places: addresses } = await findReplicas(call);
    const [address] = addresses;
    const answer = await sendRequest(address, '/sqlite', { token: call.token, within: RESPONSE_TIMEOUT_MS });
    const { databases } = await jsonFrom<{ readonly databases: readonly DatabaseInfo[] }>(address, answer);
    const info = databases.find(({ name }) => name === database);
    if (info !== undefined) return new RemoteDatabase(info, address, call.token);
    throw failure(
      `database ${database} takes only named writes; start the nodes with sqliteDatabase({ from }) to run statements on it`,
      'UNKNOWN_DATABASE',
    );
  }

  /** Runs the statements as one transaction. The results hold untrusted text, which the caller must escape for a terminal. */
  async execute(statements: readonly string[], foreignKeys = true): Promise<readonly AdminResult[]> {
    try {
      return (await this.#post<{ readonly results: readonly AdminResult[] }>('execute', { body: { statements, foreignKeys } })).results;
    } catch (error) {
      if (!(error instanceof CliError) || !isTransient(error)) throw error;
      throw new CliError(error.exit, `${error.message}. A write may have been stored, so check before you repeat it`, error.code);
    }
  }

  async import(request: Uint8Array, signal: AbortSignal): Promise<void> {
    await this.#post('import', { body: request, signal });
  }

  async #post<Answer>(route: string, options: AdminRequestOptions): Promise<Answer> {
    const path = `/sqlite/${route}?${new URLSearchParams({ database: this.info.name })}`;
    const answer = await sendRequest(this.address, path, { method: 'POST', token: this.token, within: RESPONSE_TIMEOUT_MS, ...options });
    return jsonFrom<Answer>({ ...this.address, forPrograms: true }, answer, RESPONSE_TIMEOUT_MS);
  }
}
