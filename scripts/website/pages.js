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
  ...markdownIn('docs'),
  ...markdownBelow('docs'),
  ...markdownBelow('packages'),
  ...markdownIn('examples'),
  ...markdownBelow('examples'),
];

const docs = (...names) => names.map((name) => `docs/${name}.md`);
const durableActors = (...names) => names.map((name) => `packages/durable-actors/${name}.md`);
const packages = (...names) => names.map((name) => `packages/${name}/`);

/** The pages of the guide, in reading order. */
export const GUIDE = [
  ...docs('getting-started', 'replicated-values', 'calls', 'actors', 'compose', 'tutorial-deployment'),
  ...docs('write-a-transport', 'write-a-storage', 'write-a-fast-paxos-plugin', 'roll-out-a-plugin'),
];

/** The sidebar: the five parts of the manual, and their sections. An entry that ends with a slash stands for all pages below that folder. */
const NAVIGATION = {
  Guide: {
    pages: ['README.md', ...docs('README'), ...GUIDE],
    sections: {
      'How to': [
        ...docs('install', 'which-api', 'choose-a-protocol', 'changes', 'sharding', 'web-tier', 'frameworks', 'dependency-injection'),
        ...docs('state-machines-on-disk', 'upgrade-your-application', 'write-an-actor', 'decorate', 'plugins', 'write-a-protocol'),
        ...docs('simulation'),
      ],
      Background: docs('concepts', 'guarantees', 'overload', 'time', 'protocols', 'architecture', 'correctness', 'comparison'),
      Examples: ['examples/'],
    },
  },
  Operating: {
    pages: [
      ...docs('operate'),
      'examples/deploy/README.md',
      ...docs('security', 'monitoring', 'backup', 'membership', 'change-a-deployment', 'upgrade', 'performance', 'troubleshooting'),
      ...docs('production-checklist'),
    ],
  },
  Reference: {
    pages: [...docs('options', 'errors', 'glossary', 'benchmarks', 'licences', 'contributing'), ...packages('core')],
    sections: {
      Applications: [
        ...docs('value-reference', 'call-reference', 'group-reference', 'integration-reference', 'install-workarounds'),
        ...packages('threads'),
      ],
      Extensions: docs(
        'actor-reference',
        'replace-a-role',
        'plugin-reference',
        'protocol-reference',
        'transport-contract',
        'storage-contract',
      ),
      Operation: [
        ...docs('cli', 'metrics', 'membership-reference', 'recovery-reference', 'operations-reference'),
        ...packages('run', 'operator'),
      ],
      Transports: packages('transport-nats', 'transport-zmq', 'transport-tcp'),
      Storages: packages('storage-file', 'storage-level', 'encryption'),
      Protocols: packages('fast-paxos', 'epaxos', 'speculative-paxos'),
    },
  },
  Products: {
    sections: {
      'Durable actors': [
        ...durableActors('README'),
        ...docs('tutorial-durable-actors'),
        ...durableActors('calls', 'state', 'messages-and-timers', 'histories-and-tasks', 'outside-effects', 'testing', 'operations'),
        ...docs('tutorial-production'),
      ],
      SQLite: ['packages/sqlite/README.md', ...docs('tutorial-sqlite'), ...packages('sqlite')],
      'Redis-compatible store': [
        'packages/redis-store/README.md',
        ...docs('tutorial-bullmq'),
        ...packages('redis-store'),
        ...docs('redis-compatibility'),
      ],
      'Locks and scheduled jobs': packages('coordination'),
      Playground: [...packages('playground'), ...docs('host-the-playground')],
    },
  },
  Releases: {
    pages: [
      ...docs('stability', 'releases'),
      ...['0.11', '0.10', '0.9', '0.8', '0.7', '0.6', '0.5', '0.4'].map((release) => `docs/upgrade-from-${release}.md`),
      ...docs('deprecated'),
    ],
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
