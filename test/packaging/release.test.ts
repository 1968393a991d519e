import { expect, test } from 'vitest';

interface Changes {
  readonly gone: readonly string[];
  readonly added: readonly string[];
}
interface Api {
  compareApis(before: readonly string[], now: readonly string[]): Changes;
  nextVersion(last: string, changes: Changes): string;
}

const { compareApis, nextVersion } = (await import(new URL('../../scripts/distribution/public-api.js', import.meta.url).href)) as Api;
const { withRelease } = (await import(new URL('../../scripts/distribution/release-notes.js', import.meta.url).href)) as {
  withRelease(changelog: string, version: string, notes: string): string;
};

const API = ['synod value startNode', 'synod type SubmitOptions: deadline? query?'];

test.each([
  { change: 'no export has changed', now: API, after: { '0.1.0': '0.1.1', '1.4.2': '1.4.3' } },
  { change: 'an export is added', now: [...API, 'synod value stopNode'], after: { '0.1.0': '0.1.1', '1.4.2': '1.5.0' } },
  {
    change: 'an option is added',
    now: [...API.slice(0, 1), 'synod type SubmitOptions: after? deadline? query?'],
    after: { '0.1.0': '0.1.1', '1.4.2': '1.5.0' },
  },
  { change: 'an export is removed', now: API.slice(1), after: { '0.1.0': '0.2.0', '1.4.2': '2.0.0' } },
  {
    change: 'an option becomes required',
    now: [...API.slice(0, 1), 'synod type SubmitOptions: deadline query?'],
    after: { '0.1.0': '0.2.0', '1.4.2': '2.0.0' },
  },
])('the next version follows semver when $change', ({ now, after }) => {
  const changes = compareApis(API, now);
  for (const [last, next] of Object.entries(after)) expect(nextVersion(last, changes)).toBe(next);
});

test.each([
  ['names the unreleased changes', '## Unreleased\n\n- Written\n\n', '- Written'],
  ['gets generated notes if the changelog has no unreleased changes', '', '- Generated'],
])('a release %s', (_, unreleased, expected) => {
  const changelog = withRelease(`# Releases\n\n${unreleased}## 1.0.0\n`, '1.1.0', '## 1.1.0\n\n- Generated\n\n');
  expect(changelog).toBe(`# Releases\n\n## 1.1.0\n\n${expected}\n\n## 1.0.0\n`);
});
