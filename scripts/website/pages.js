/** The pages of the manual: their files in the repository, their addresses on the website, and their order in the navigation. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/packages.js';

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
  'CONTRIBUTING.md',
  ...markdownIn('docs'),
  ...markdownBelow('docs'),
  ...markdownBelow('packages'),
  ...markdownIn('examples'),
  ...markdownBelow('examples'),
];

const pagesOf = (folder, ...names) => names.map((name) => `${folder}/${name}.md`);
const docs = (...names) => pagesOf('docs', ...names);
const packages = (...names) => names.map((name) => `packages/${name}/`);
const product = (name, ...pages) => [...pagesOf(`packages/${name}`, 'README', 'tutorial', ...pages), ...packages(name)];

/** The pages of the guide, in reading order. */
export const GUIDE = [
  ...pagesOf('docs/guide', 'getting-started', 'which-api', 'replicated-values', 'calls', 'actors', 'compose'),
  ...pagesOf('docs/guide', 'swap-the-transport', 'write-a-fast-paxos-plugin', 'roll-out-a-plugin', 'production'),
];

/** The sidebar: the parts of the manual, and their sections. An entry that ends with a slash stands for all pages below that folder. */
const NAVIGATION = {
  Guide: {
    pages: ['README.md', ...docs('README', 'install'), ...GUIDE],
    sections: { Examples: ['examples/'] },
  },
  Applications: {
    pages: [
      ...pagesOf('docs/apps', 'dependency-injection', 'changes', 'web-tier', 'bulk-work', 'frameworks', 'sharding'),
      ...pagesOf('docs/apps', 'simulation', 'choose-a-protocol'),
      ...docs('upgrade-your-application'),
    ],
  },
  Extending: { pages: pagesOf('docs/extend', 'transport', 'storage', 'actors', 'plugins', 'protocol') },
  Operating: {
    pages: [
      ...docs('operate'),
      'examples/deploy/README.md',
      ...docs('security', 'monitoring', 'backup', 'membership', 'change-a-deployment', 'upgrade', 'performance', 'troubleshooting'),
    ],
  },
  Reference: {
    pages: pagesOf(
      'docs/reference',
      'options',
      'errors',
      'cli',
      'metrics',
      'credentials',
      'helm-chart',
      'values',
      'determinism',
      'calls',
      'membership',
      'recovery',
      'time',
      'watches',
    ),
    sections: {
      Nodes: packages('core', 'run', 'operator', 'threads'),
      Transports: packages('transport-nats', 'transport-zmq', 'transport-tcp'),
      Storages: packages('storage-file', 'storage-level', 'encryption'),
      Protocols: packages('fast-paxos', 'epaxos', 'speculative-paxos'),
    },
  },
  Design: {
    pages: [
      ...pagesOf('docs/design', 'concepts', 'guarantees', 'overload', 'protocols', 'architecture', 'comparison', 'benchmarks'),
      'CONTRIBUTING.md',
    ],
  },
  Products: {
    sections: {
      'Durable actors': product(
        'durable-actors',
        'calls',
        'state',
        'messages-and-timers',
        'histories-and-tasks',
        'outside-effects',
        'testing',
      ),
      SQLite: product('sqlite'),
      'Redis-compatible store': product('redis-store'),
      'Locks and scheduled jobs': packages('coordination'),
      Playground: packages('playground'),
    },
  },
  Releases: {
    pages: pagesOf('docs/releases', 'README', 'upgrading'),
  },
};

/** Returns the parts of the sidebar, with the repository paths of their pages. A folder omits the pages that have an entry of their own. */
export const navigation = () => {
  const named = Object.values(NAVIGATION).flatMap(({ pages = [], sections = {} }) => [...pages, ...Object.values(sections).flat()]);
  const others = manualPages().filter((page) => !named.includes(page));
  const expand = (entries) => entries.flatMap((entry) => (entry.endsWith('/') ? others.filter((page) => page.startsWith(entry)) : [entry]));
  return Object.entries(NAVIGATION).map(([part, { pages = [], sections = {} }]) => ({
    part,
    pages: expand(pages),
    sections: Object.entries(sections).map(([section, entries]) => ({ section, pages: expand(entries) })),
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
