import type { ServiceIdentifier } from 'inversify';
import type { Environment } from '../text/secret-variable.js';

/** The variables that a transport reads instead of `process.env`. `runNode` and `connect` bind their `env` option to it. */
export const ENVIRONMENT: ServiceIdentifier<Environment> = Symbol.for('synod.Environment');
