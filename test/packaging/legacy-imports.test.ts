import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from './checkout.js';

/** The files through which current code reaches the behaviour of older formats and releases. It grows only when a rule becomes legacy. */
const LEGACY_IMPORTERS = [
  'coordination/src/lock-table-module.ts',
  'coordination/src/lock-table.ts',
  'core/src/consensus/multi-paxos/leader/phase-2/barrier-entry-proposer.ts',
  'core/src/consensus/multi-paxos/learner/learner-components.ts',
  'core/src/replication/partitions/shared-values.ts',
  'core/src/replication/replica.ts',
  'core/src/replication/values/command-environment.ts',
  'core/src/replication/values/value-state.ts',
  'core/src/testing/test-value.ts',
  'durable-actors/src/store/actor-store.ts',
  'sqlite/src/index.ts',
  'sqlite/src/statements/sqlite-database.ts',
];

test('only the listed files import from a legacy folder', () => {
  const packages = join(ROOT, 'packages');
  const importers = readdirSync(packages)
    .flatMap((name) =>
      readdirSync(join(packages, name, 'src'), { recursive: true }).map((path) => `${name}/src/${path}`.replaceAll('\\', '/')),
    )
    .filter((path) => /\.tsx?$/.test(path) && !/\/legacy\//.test(path))
    .filter((path) => /from '[^']*\/legacy\//.test(readFileSync(join(packages, path), 'utf8')));
  expect(importers.sort()).toEqual(LEGACY_IMPORTERS);
});
