import { beforeAll, describe, it } from 'vitest';
import { buildDriver } from './driver.js';
import { databaseSuites } from './suites.js';

beforeAll(buildDriver, 600_000);

databaseSuites({ describe, it });
