import { formatList } from '../text/format.js';
import type { Check } from './finding.js';

/**
 * Matches a build string such as `0.6.0+20261222T1430.ab12cd3`: the version, the commit time if git provided it, and the digest of the
 * sources.
 */
const BUILD = /^(\d+)\.(\d+)\.(\d+)[^+]*(?:\+(?:(\d{8}T\d{4})\.)?([0-9a-f]{7}))?$/;

interface Build {
  readonly name: string;
  readonly version: string;
  /** Identifies the source code: equal for builds of the same sources. */
  readonly sources: string;
  /** A key that sorts builds chronologically; undefined if the order is unknown. */
  readonly made: string | undefined;
}

const buildOf = (name: string, version: string): Build => {
  const [, major = '0', minor = '0', patch = '0', time, digest] = BUILD.exec(version) ?? [];
  const number = [major, minor, patch].map((part) => part.padStart(6, '0')).join('.');
  return {
    name,
    version,
    sources: digest ?? version,
    made: digest !== undefined && time === undefined ? undefined : `${number} ${time ?? ''}`,
  };
};

/** Matches the versions 0.1 to 0.13, with which this release does not work. */
const OUTDATED = /^0\.(\d|1[0-3])\./;

/** Reports version skew between nodes, which is expected only during a rolling upgrade. */
export const versionSkew: Check = ({ nodes }) => {
  const builds = nodes.flatMap(({ name, status }) => (status === undefined ? [] : [buildOf(name, status.version ?? 'an unknown version')]));
  const outdated = builds.filter(({ version }) => OUTDATED.test(version));
  if (outdated.length > 0)
    return [
      {
        code: 'UNSUPPORTED_VERSION',
        weight: 'may soon',
        text: `This release does not support Synod before 0.14: ${outdated.map(({ name, version }) => `${name} runs ${version}`).join(', ')}.`,
        advice:
          'Upgrade a running cluster and its clients to 0.14 first, or stop all nodes and clients and upgrade them together (docs/releases/upgrading.md).',
        short: 'unsupported version',
        nodes: outdated.map(({ name }) => name),
      },
    ];
  if (new Set(builds.map(({ sources }) => sources)).size < 2) return [];
  const sortKeys = builds.map(({ made }) => made);
  const newest = sortKeys.toSorted().at(-1);
  const old = sortKeys.includes(undefined) ? [] : builds.filter(({ made }) => made !== newest).map(({ name }) => name);
  return [
    {
      code: 'SEVERAL_VERSIONS',
      weight: 'note',
      text: `The nodes run different versions: ${builds.map(({ name, version }) => `${name} ${version}`).join(', ')}.`,
      advice: `The versions are compatible. Upgrade ${old.length > 0 ? `${formatList(old)}, which ${old.length === 1 ? 'is' : 'are'} older, to the newest version soon` : 'all nodes to the same version soon; "synod --version" prints the version of an installation'}.`,
      short: '',
      nodes: old,
    },
  ];
};
