import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AccessLevel } from './authorization.js';
import { json } from './http-helpers.js';

export interface Route {
  readonly method: 'GET' | 'POST';
  readonly access: AccessLevel;
  answer(request: IncomingMessage, response: ServerResponse): void | Promise<void>;
}

/** Routes by path. */
export type Routes = Readonly<Record<string, Route>>;

/** A route that gives access to the application's data, and responds with the result of `answer` as JSON. */
export const dataRoute = (method: Route['method'], answer: (request: IncomingMessage) => unknown): Route => ({
  method,
  access: 'action',
  answer: async (request, response) => json(response, 200, await answer(request)),
});
