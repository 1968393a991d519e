import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ActorAddress, ActorsAdmin } from '@synod/durable-actors/internal';
import type { ServiceIdentifier } from 'inversify';
import { BadRequest, fieldsOf, json, stringArrayField, stringField } from './http-helpers.js';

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
export class ActorRoutes {
  constructor(private readonly groups: readonly ActorsAdmin[]) {}

  /** `GET /actors`: counts the actors by class, and lists the messages that have waited longest. */
  async overview(request: IncomingMessage, response: ServerResponse): Promise<void> {
    json(response, 200, await this.#groupOf(request).overview());
  }

  /** `GET /actors/turns[?class=CLASS&key=KEY]`: lists the turns and tasks that this node is running. */
  turns(request: IncomingMessage, response: ServerResponse): void {
    const parameters = parametersOf(request);
    json(response, 200, { turns: this.#groupOf(request).runningTurns('class' in parameters ? addressIn(parameters) : undefined) });
  }

  /** `GET /actors/show?class=CLASS&key=KEY`: describes one actor. */
  async show(request: IncomingMessage, response: ServerResponse): Promise<void> {
    json(response, 200, await this.#groupOf(request).actor(addressIn(parametersOf(request))));
  }

  /** `POST /actors/keys`: lists a page of the keys of a class. A URL could not hold every key that a page may end with. */
  async keys(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const fields = await fieldsOf(request, ['class', 'after']);
    json(response, 200, await this.#groupOf(request).keys(required(fields, 'class'), stringField(fields, 'after')));
  }

  /** `GET /actors/history?class=CLASS&key=KEY&name=NAME[&from=N][&last=N]`: lists a page of the entries of a history. */
  async history(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const parameters = parametersOf(request);
    const [from = 0, last] = [countIn(parameters, 'from'), countIn(parameters, 'last')];
    json(response, 200, await this.#groupOf(request).history(addressIn(parameters), required(parameters, 'name'), from, last));
  }

  /** `POST /actors/delete`: deletes one actor. */
  async delete(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const address = addressIn(await fieldsOf(request, ['class', 'key']));
    await this.#groupOf(request).delete(address);
    json(response, 200, { deleted: address });
  }

  /** `GET /actors/dead-letters[?limit=N][&id=ID]`: lists dead letters, newest first. */
  async deadLetters(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const parameters = parametersOf(request);
    const limit = countIn(parameters, 'limit') ?? Number.POSITIVE_INFINITY;
    json(response, 200, await this.#groupOf(request).deadLetters(limit, parameters.id));
  }

  /** `POST /actors/amend-dead-letters`: retries or discards dead letters. */
  async amendDeadLetters(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const fields = await fieldsOf(request, ['action', 'ids']);
    const ids = stringArrayField(fields, 'ids');
    if (ids === undefined) throw new BadRequest(400, 'ids is missing; pass a list of the ids of dead letters');
    json(response, 200, { ids: await this.#groupOf(request).amendDeadLetters(actionIn(fields), ids) });
  }

  /** `POST /actors/amend`: retries or discards a pending message, timer or task. */
  async amend(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const fields = await fieldsOf(request, ['action', 'class', 'key', 'id']);
    json(response, 200, await this.#groupOf(request).amendMessage(actionIn(fields), addressIn(fields), required(fields, 'id')));
  }

  #groupOf(request: IncomingMessage): ActorsAdmin {
    const { group = 'actors' } = parametersOf(request);
    const found = this.groups.find(({ name }) => name === group);
    if (found === undefined) throw new BadRequest(404, `this node has no durable actors named ${JSON.stringify(group)}`);
    return found;
  }
}
