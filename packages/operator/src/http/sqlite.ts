import type { IncomingMessage } from 'node:http';
import type { Node } from '@synod/core';
import type { DatabaseAdmin } from '@synod/sqlite/internal';
import type { ServiceIdentifier } from 'inversify';
import { BadRequest, fieldsOf, stringArrayField } from './http-helpers.js';
import { dataRoute, type Routes } from './route.js';

export type DatabaseAdminFactory = (node: Node) => DatabaseAdmin;

/**
 * The dependency-injection token under which each `sqliteDatabase()` registers its admin interface. It is redeclared here instead of
 * imported, so that a node without a database never loads SQLite.
 */
export const DATABASE_ADMIN = Symbol.for('@synod/sqlite/database-admin') as ServiceIdentifier<DatabaseAdminFactory>;

/**
 * Max size of an HTTP request, as a multiple of the max size of a transaction in the log. A request can be larger because it repeats SQL
 * text that the log stores only once.
 */
const MAX_REQUEST_FACTOR = 4;

/** A database in the response to `GET /sqlite`. */
export type DatabaseInfo = Pick<DatabaseAdmin, 'name' | 'maxBytes'>;

/** The routes that `synod sqlite` uses to run SQL on the node's databases. */
export const sqliteRoutes = (node: Node, factories: readonly DatabaseAdminFactory[]): Routes => {
  const databases = (): readonly DatabaseAdmin[] => factories.map((create) => create(node));
  const databaseOf = (request: IncomingMessage): DatabaseAdmin => {
    const wanted = new URL(request.url ?? '/', 'http://node').searchParams.get('database');
    const found = databases().find(({ name }) => name === wanted);
    if (found === undefined) throw new BadRequest(404, `there is no database ${JSON.stringify(wanted)}; GET /sqlite lists the databases`);
    return found;
  };
  return {
    '/sqlite': dataRoute('GET', () => ({ databases: databases().map(({ name, maxBytes }): DatabaseInfo => ({ name, maxBytes })) })),
    // Takes `database=NAME`, and runs the statements as one transaction.
    '/sqlite/execute': dataRoute('POST', async (request) => {
      const database = databaseOf(request);
      const fields = await fieldsOf(request, ['statements', 'foreignKeys'], MAX_REQUEST_FACTOR * database.maxBytes);
      const statements = stringArrayField(fields, 'statements');
      const { foreignKeys = true } = fields;
      if (statements === undefined) throw new BadRequest(400, 'statements is missing; pass a list of SQL statements');
      if (typeof foreignKeys !== 'boolean') throw new BadRequest(400, 'foreignKeys must be true or false');
      return { results: await database.execute(statements, foreignKeys) };
    }),
    // Takes `database=NAME`, and runs one transaction of `synod sqlite import`.
    '/sqlite/import': dataRoute('POST', async (request) => {
      const database = databaseOf(request);
      const maxBytes = MAX_REQUEST_FACTOR * database.maxBytes;
      const chunks: Buffer[] = [];
      let bytes = 0;
      for await (const chunk of request as AsyncIterable<Buffer>) {
        bytes += chunk.length;
        if (bytes > maxBytes) throw new BadRequest(413, `the body is larger than ${maxBytes} bytes`);
        chunks.push(chunk);
      }
      await database.import(Buffer.concat(chunks));
      return {};
    }),
  };
};
