/** Builds the website with VitePress: the home page, the manual and the API reference. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { readSynod, root, writeFiles } from '../workspace/packages.js';
import { apiPages } from './api-pages.js';
import { GUIDE, imagesOf, manualPages, navigation, sitePathOf, titleOf } from './pages.js';

const website = join(root, 'website');

/** Installs VitePress with the command that installs the workspace. It has its own lockfile, so that `npm test` does not need it. */
const installTools = () => {
  const [command, ...args] = readSynod().scripts.setup.split(' ');
  execFileSync(command, args, { cwd: website, stdio: ['ignore', 2, 2], shell: process.platform === 'win32' });
};

const escapeHtml = (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');

const sidebarItem = (page) => {
  const number = GUIDE.includes(page) ? `${GUIDE.indexOf(page) + 1}. ` : '';
  return { text: number + escapeHtml(titleOf(page)), link: `/${sitePathOf(page)}` };
};

const manualSidebar = () =>
  navigation().map(({ part, pages, sections }, i) => ({
    text: part,
    collapsed: i > 0,
    items: [
      ...pages.map(sidebarItem),
      ...sections.map(({ section, pages }) => ({ text: section, collapsed: true, items: pages.map(sidebarItem) })),
    ],
  }));

/** Copies the pages into `folder`, and generates the API reference and the configuration there. */
const stage = (folder, base, repository) => {
  const pages = manualPages();
  const api = apiPages();
  const settings = {
    base,
    repository,
    sources: Object.fromEntries(pages.map((page) => [sitePathOf(page), page])),
    sidebar: { '/api/': api.sidebar, '/': manualSidebar() },
  };
  for (const page of pages) cpSync(join(root, page), join(folder, sitePathOf(page)));
  for (const image of imagesOf(pages)) cpSync(join(root, image), join(folder, image));
  cpSync(join(root, 'packages/playground/logo.svg'), join(folder, 'public/logo.svg'));
  writeFiles(folder, [
    ...api.pages,
    ['index.md', readFileSync(join(website, 'index.md'), 'utf8').replaceAll('%VERSION%', readSynod().version)],
    ['.vitepress/config.js', `import { configOf } from '../../../config.js';\nexport default configOf(${JSON.stringify(settings)});\n`],
    ['.vitepress/theme/index.js', "export { theme as default } from '../../../../theme/index.js';\n"],
  ]);
};

const redirectTo = (target) =>
  `<!doctype html>\n<meta charset="utf-8" />\n<title>Synod</title>\n<script>location.replace('${target}' + location.hash)</script>\n`;

/** The addresses that the website had when the playground was its start page. */
const REDIRECTS = {
  'regions.html': 'playground/regions.html',
  'broken.html': 'playground/broken.html',
  'manual/index.html': '../docs/index.html',
  'manual/modules.html': '../api/index.html',
};

/**
 * Builds everything except the playground into the folder `to`, and deletes nothing there. `url` is the public address of that folder, and
 * `repository` is the web address of the sources. Both are optional.
 */
export const makeWebsite = (to, { url, repository } = {}) => {
  installTools();
  mkdirSync(join(website, 'dist'), { recursive: true });
  const folder = mkdtempSync(join(website, 'dist/build-'));
  try {
    stage(folder, url === undefined ? '/' : new URL(url).pathname.replace(/\/?$/, '/'), repository);
    const vitepress = join(website, 'node_modules/vitepress/bin/vitepress.js');
    execFileSync(process.execPath, [vitepress, 'build', folder], {
      env: { ...process.env, NODE_ENV: 'production' },
      stdio: ['ignore', 2, 2],
    });
    cpSync(join(folder, '.vitepress/dist'), to, { recursive: true });
    writeFiles(
      to,
      Object.entries(REDIRECTS).map(([path, target]) => [path, redirectTo(target)]),
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};
