/** The former names of exports and of their members. They keep released programs working. Only `index.ts` imports this file. */

import { aliasMembers } from '../member-aliases.js';
import { TraceValidator } from './trace-validator.js';

export {
  /** @deprecated Use `BoundedModel`. */
  type BoundedModel as World,
  /** @deprecated Use `randomWalk`. */
  randomWalk as wander,
} from './model-checker.js';
export {
  /** @deprecated Use `TraceValidator`. */
  TraceValidator as Follower,
} from './trace-validator.js';

declare module './trace-validator.js' {
  interface TraceValidator<State, Steps> {
    /** @deprecated */ wrong: this['violationOf'];
  }
}
aliasMembers(TraceValidator, { wrong: 'violationOf' });
