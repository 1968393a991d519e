import type { Program } from './program.js';
import { BULK_WORK_PROGRAMS } from './programs/bulk-work.js';
import { CONCEPTS_PROGRAMS } from './programs/concepts.js';
import { DEVELOP_PROGRAMS } from './programs/develop.js';
import { DURABLE_ACTORS_PROGRAMS } from './programs/durable-actors.js';
import { EXTEND_PROGRAMS } from './programs/extend.js';
import { OPERATE_PROGRAMS } from './programs/operate.js';
import { PACKAGES_PROGRAMS } from './programs/packages.js';
import { REFERENCE_PROGRAMS } from './programs/reference.js';
import { SQLITE_PROGRAMS } from './programs/sqlite.js';
import { STORAGE_PROGRAMS } from './programs/storage.js';
import { TRANSPORT_PROGRAMS } from './programs/transports.js';
import { TUTORIALS_PROGRAMS } from './programs/tutorials.js';
import { WEB_TIER_PROGRAMS } from './programs/web-tier.js';

const ROLLING_VARIANT = { excerptOf: 'test/released/rolling-variant.test.ts' };

/** The programs that run the TypeScript blocks of each page, in the order of the blocks. */
export const PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'CHANGELOG.md': [ROLLING_VARIANT, ROLLING_VARIANT],
  ...BULK_WORK_PROGRAMS,
  ...CONCEPTS_PROGRAMS,
  ...DEVELOP_PROGRAMS,
  ...DURABLE_ACTORS_PROGRAMS,
  ...EXTEND_PROGRAMS,
  ...OPERATE_PROGRAMS,
  ...PACKAGES_PROGRAMS,
  ...REFERENCE_PROGRAMS,
  ...SQLITE_PROGRAMS,
  ...STORAGE_PROGRAMS,
  ...TRANSPORT_PROGRAMS,
  ...TUTORIALS_PROGRAMS,
  ...WEB_TIER_PROGRAMS,
};
