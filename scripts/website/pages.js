/** The pages of the manual: their files in the repository, their addresses on the website, and their order in the navigation. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../packages.js';

const markdownIn = (folder) =>
  readdirSync(join(root, folder))
    .filter((name) => name.endsWith('.md'))
    .sort((a, b) => Number(b === 'README.md') - Number(a === 'README.md') || a.localeCompare(b))
    .map((name) => `${folder}/${name}`);

const markdownBelow = (folder) =>
  readdirSync(join(root, folder), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => markdownIn(`${folder}/${name}`));

/** Returns the repository path of every page. */
export const manualPages = () => [
  'README.md',
  ...markdownIn('docs'),
  ...markdownBelow('packages'),
  ...markdownIn('examples'),
  ...markdownBelow('examples'),
];

const docs = (...names) => names.map((name) => `docs/${name}.md`);
const durableActors = (...names) => names.map((name) => `packages/durable-actors/${name}.md`);
const packages = (...names) => names.map((name) => `packages/${name}/`);

/** The sidebar. An entry that ends with a slash stands for all pages below that folder. */
const NAVIGATION = {
  Tutorials: [
    'README.md',
    ...docs('install', 'getting-started', 'tutorial-deployment', 'write-a-fast-paxos-plugin'),
    ...docs('tutorial-durable-actors', 'tutorial-sqlite', 'tutorial-bullmq', 'tutorial-production'),
  ],
  'Durable actors': [
    ...durableActors('README', 'calls', 'state', 'messages-and-timers', 'histories-and-tasks'),
    ...durableActors('outside-effects', 'testing', 'operations'),
  ],
  Develop: [
    ...docs('which-api', 'compose', 'replicated-values', 'calls', 'changes', 'sharding', 'dependency-injection', 'web-tier', 'frameworks'),
    ...docs('upgrade-your-application'),
    ...packages('sqlite', 'redis-store', 'coordination', 'threads'),
  ],
  Operate: [
    ...docs('operate', 'production-checklist', 'troubleshooting', 'monitoring', 'backup', 'membership', 'change-a-deployment'),
    ...docs('security', 'performance', 'upgrade'),
    ...packages('run', 'operator', 'encryption'),
  ],
  Extend: [
    ...docs('write-an-actor', 'decorate', 'plugins', 'write-a-transport', 'write-a-storage', 'write-a-protocol', 'simulation'),
    ...docs('state-machines-on-disk', 'contributing', 'host-the-playground'),
    ...packages('playground'),
  ],
  Concepts: [
    ...docs('concepts', 'actors', 'guarantees', 'time', 'comparison', 'choose-a-protocol', 'protocols'),
    ...packages('fast-paxos', 'epaxos', 'speculative-paxos'),
    ...docs('architecture', 'correctness'),
  ],
  Reference: [
    ...docs('README', 'options', 'errors', 'cli', 'metrics', 'replace-a-role', 'redis-compatibility'),
    ...packages('core', 'transport-tcp', 'transport-zmq', 'transport-nats', 'storage-file', 'storage-level'),
    ...docs('benchmarks', 'glossary', 'licences'),
  ],
  Examples: ['examples/'],
};

/** Returns the groups of the sidebar, each with the repository paths of its pages. Entries without a file are left out. */
export const navigation = () => {
  const pages = manualPages();
  return Object.entries(NAVIGATION).map(([group, entries]) => ({
    group,
    pages: entries.flatMap((entry) => pages.filter((page) => (entry.endsWith('/') ? page.startsWith(entry) : page === entry))),
  }));
};

/** Returns a page's path on the website, before `.md` becomes `.html`. It depends only on the file name, so a new title changes no address. */
export const sitePathOf = (page) => (page === 'README.md' ? 'overview.md' : page.replace(/README\.md$/, 'index.md'));

/** Returns the text of a page's first heading. */
export const titleOf = (page) => {
  if (page === 'README.md') return 'Overview';
  const [, title] = /^# (.+)$/m.exec(readFileSync(join(root, page), 'utf8')) ?? [];
  if (title === undefined) throw new Error(`${page} has no title; start it with a heading`);
  return title.replaceAll('`', '');
};

/** Returns the repository paths of the images that the pages show. */
export const imagesOf = (pages) =>
  pages
    .flatMap((page) =>
      [...readFileSync(join(root, page), 'utf8').matchAll(/!\[[^\]]*\]\((?!\w+:)([^)\s]+)/g)].map(([, path]) => join(page, '..', path)),
    )
    .filter((path) => existsSync(join(root, path)));
