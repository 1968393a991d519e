/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export type {
  /** @deprecated Use `AcceptorHooks`. */
  AcceptorHooks as Licence,
} from './acceptor/rules.js';
export type {
  /** @deprecated Use `DecisionSource`. */
  DecisionSource as Recourse,
} from './client/pending-calls.js';
export {
  /** @deprecated Use `describeTraceValue`. */
  describeTraceValue as tellValue,
} from './transcript-templates.js';
