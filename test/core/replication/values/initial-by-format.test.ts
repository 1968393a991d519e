import { state } from '@synod/core';
import { expect, test } from 'vitest';
import { NEWEST_FORMAT } from '../../../../packages/core/src/replication/log/entry.js';
import { CURRENT } from '../../../support/current-release.js';
import { LogBuilder, ReplicaDriver } from '../../../support/replica-driver.js';

const rules = { apply: () => 0, describe: (value: object) => Object.values(value).map((part) => `${part.constructor.name} ${0 in part}`) };

test.each([
  { legacyInitial: true, formats: [6], initial: { seats: new Array(1), tags: new Set([1]) }, expected: ['Array true', 'Array true'] },
  { legacyInitial: false, formats: [6], initial: { seats: new Array(1) }, expected: ['Array true'] },
  { legacyInitial: false, formats: [6], initial: { tags: new Set([1]) }, expected: ['Set false'] },
  { legacyInitial: false, formats: [1], initial: { seats: new Array(1) }, expected: ['Array false'] },
  { legacyInitial: true, formats: [1, 7], initial: { tags: new Set([1]) }, expected: ['Set false'] },
  { legacyInitial: true, formats: [6, NEWEST_FORMAT], initial: { tags: new Set([1]) }, expected: ['Set false'] },
])(
  'the first command finds `initial` as its format copies it: legacyInitial $legacyInitial, formats $formats',
  ({ legacyInitial, formats, initial, expected }) => {
    const part = state({ initial, apply: rules.apply, read: rules.describe, legacyInitial } as never);
    const log = new LogBuilder(CURRENT);
    log.barrier(formats[0] as number);
    log.open();
    for (const format of formats.slice(1)) log.barrier(format);
    log.batch([0]);
    for (let restartsAt = 0; restartsAt <= log.entries.length; restartsAt++) {
      let driver = new ReplicaDriver(CURRENT, part);
      for (const [slot, entry] of log.entries.entries()) {
        if (slot === restartsAt) {
          const snapshot = driver.snapshot();
          driver = new ReplicaDriver(CURRENT, part);
          driver.replica.restore(snapshot);
        }
        driver.execute(entry);
      }
      expect(driver.query(0), `restart at slot ${restartsAt}`).toEqual(expected);
    }
  },
);
