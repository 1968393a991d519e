import type { Container } from 'inversify';
import { processEnvironment } from '../node-process.js';
import { ENVIRONMENT } from '../transport/environment-token.js';

/** Returns the groups in `SYNOD_RETIRED_GROUPS`, whose data the operator no longer needs. */
export const retiredGroupsIn = (container: Container): readonly string[] =>
  ((container.get(ENVIRONMENT, { optional: true }) ?? processEnvironment()).SYNOD_RETIRED_GROUPS ?? '')
    .split(',')
    .flatMap((name) => name.trim() || []);
