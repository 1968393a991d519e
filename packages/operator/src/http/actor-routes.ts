import type { IncomingMessage } from 'node:http';
import type { ActorAddress, ActorsAdmin } from '@synod/durable-actors/internal';
import type { ServiceIdentifier } from 'inversify';
import { BadRequest, fieldsOf, stringArrayField, stringField } from './http-helpers.js';
import { dataRoute, type Routes } from './route.js';

/** The token under which each `durableActors()` binds its admin interface. It is redeclared, so that other nodes never load that package. */
export const ACTORS_ADMIN = Symbol.for('@synod/durable-actors/admin') as ServiceIdentifier<ActorsAdmin>;

const parametersOf = (request: IncomingMessage): Readonly<Record<string, string>> =>
  Object.fromEntries(new URL(request.url ?? '/', 'http://node').searchParams);

const required = (fields: Readonly<Record<string, unknown>>, name: string): string => {
  const value = stringField(fields, name);
  if (value === undefined) throw new BadRequest(400, `${name} is missing`);
  return value;
};

const countIn = (parameters: Readonly<Record<string, string>>, name: string): number | undefined => {
  const value = parameters[name];
  if (value !== undefined && !/^\d{1,15}$/.test(value)) throw new BadRequest(400, `${name} must be a whole number`);
  return value === undefined ? undefined : Number(value);
};

const addressIn = (fields: Readonly<Record<string, unknown>>): ActorAddress => ({
  class: required(fields, 'class'),
  key: required(fields, 'key'),
});

const actionIn = ({ action }: Readonly<Record<string, unknown>>): 'retry' | 'discard' => {
  if (action === 'retry' || action === 'discard') return action;
  throw new BadRequest(400, 'action must be "retry" or "discard"');
};

/** The routes through which `synod actors` and the live page reach the node's durable actors. Each takes `?group=NAME`. */
export const actorRoutes = (groups: readonly ActorsAdmin[]): Routes => {
  const groupOf = (request: IncomingMessage): ActorsAdmin => {
    const { group = 'actors' } = parametersOf(request);
    const found = groups.find(({ name }) => name === group);
    if (found === undefined) throw new BadRequest(404, `this node has no durable actors named ${JSON.stringify(group)}`);
    return found;
  };
  return {
    '/actors': dataRoute('GET', (request) => groupOf(request).overview()),
    // Takes `[class=CLASS&key=KEY]`. It lists only the turns and tasks that this node is running.
    '/actors/turns': dataRoute('GET', (request) => {
      const parameters = parametersOf(request);
      return { turns: groupOf(request).runningTurns('class' in parameters ? addressIn(parameters) : undefined) };
    }),
    // Takes `class=CLASS&key=KEY`.
    '/actors/show': dataRoute('GET', (request) => groupOf(request).actor(addressIn(parametersOf(request)))),
    // It uses POST, because a URL could not hold every key that a page may end with.
    '/actors/keys': dataRoute('POST', async (request) => {
      const fields = await fieldsOf(request, ['class', 'after']);
      return groupOf(request).keys(required(fields, 'class'), stringField(fields, 'after'));
    }),
    // Takes `class=CLASS&key=KEY&name=NAME[&from=N][&last=N]`.
    '/actors/history': dataRoute('GET', (request) => {
      const parameters = parametersOf(request);
      const [from = 0, last] = [countIn(parameters, 'from'), countIn(parameters, 'last')];
      return groupOf(request).history(addressIn(parameters), required(parameters, 'name'), from, last);
    }),
    '/actors/delete': dataRoute('POST', async (request) => {
      const address = addressIn(await fieldsOf(request, ['class', 'key']));
      await groupOf(request).delete(address);
      return { deleted: address };
    }),
    // Takes `[limit=N][&id=ID]`. The newest letter comes first.
    '/actors/dead-letters': dataRoute('GET', (request) => {
      const parameters = parametersOf(request);
      const limit = countIn(parameters, 'limit') ?? Number.POSITIVE_INFINITY;
      return groupOf(request).deadLetters(limit, parameters.id);
    }),
    // Retries or discards a pending message, timer or task.
    '/actors/amend': dataRoute('POST', async (request) => {
      const fields = await fieldsOf(request, ['action', 'class', 'key', 'id']);
      return groupOf(request).amendMessage(actionIn(fields), addressIn(fields), required(fields, 'id'));
    }),
    '/actors/amend-dead-letters': dataRoute('POST', async (request) => {
      const fields = await fieldsOf(request, ['action', 'ids']);
      const ids = stringArrayField(fields, 'ids');
      if (ids === undefined) throw new BadRequest(400, 'ids is missing; pass a list of the ids of dead letters');
      return { ids: await groupOf(request).amendDeadLetters(actionIn(fields), ids) };
    }),
  };
};
