import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { entries, state } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { NEWEST_FORMAT } from '../../packages/core/src/replication/log/entry.js';
import { CURRENT } from '../support/current-release.js';
import { type Build, base64, driverOf, logOf, observe, type Recording, restored } from './value-histories.js';

// Random programs ran on each release. The current code must get the same results from their logs and snapshots.

const build: Build = { ...CURRENT, state, entries };

// b13e0776 has no new log format, and its recording equals that of 74f5653d byte for byte.
describe.each(['524464f', '8803312', '3ac3ade5', 'd4863737', '10b70c20', '74f5653d', '0.14.0', '0.15.0'])(
  'replicated values of %s',
  (release) => {
    const recordings: readonly Recording[] = JSON.parse(
      gunzipSync(readFileSync(new URL(`values-${release}.json.gz`, import.meta.url))).toString(),
    );
    const selected = [...recordings.entries()];

    test('a log replays with the same results and the same value', () => {
      for (const [i, { history, format, fromStart }] of selected)
        expect(observe(driverOf(build, history), logOf(build, history, format)), `history ${i}`).toEqual(fromStart);
    });

    test('the rest of the log replays identically after a snapshot', () => {
      for (const [i, { history, format, snapshot, fromSnapshot }] of selected)
        expect(observe(restored(build, history, snapshot), logOf(build, history, format)), `history ${i}`).toEqual(fromSnapshot);
    });

    test('an upgrade keeps the contents, and replicas agree afterwards, whether or not they restarted just before it', () => {
      for (const [i, { history, format }] of selected) {
        const log = logOf(build, history, format);
        const running = driverOf(build, history);
        observe(running, log);
        const restarted = restored(build, history, running.snapshot().map(base64));
        const contents = restarted.query('contents');
        log.barrier(NEWEST_FORMAT);
        expect(observe(running, log), `history ${i}`).toEqual(observe(restarted, log));
        expect(running.query('contents'), `history ${i}`).toBe(contents);
        for (const commands of history.slots) log.batch(commands);
        expect(observe(running, log), `history ${i}`).toEqual(observe(restarted, log));
      }
    });
  },
);
