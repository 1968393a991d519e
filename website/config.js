/** The VitePress configuration. `scripts/website/build.js` supplies the settings. */
import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { miniSearch } from './search.js';

const repositoryRoot = new URL('../', import.meta.url);

/** Names a heading's anchor as GitHub does, so that the same links work in the repository and on the website. */
const slugify = (heading) =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, '')
    .replace(/\s/g, '-');

/** A markdown-it plug-in that points relative links at the website's pages, and links to other files at the repository. */
const repositoryLinks = (md, { sources, repository }) => {
  const sitePaths = new Map(Object.entries(sources).map(([path, source]) => [source, path]));
  const rewrite = (open, close, source) => {
    const [, target, anchor] = /^(?!\w+:|\/)([^#]+)(.*)$/.exec(open.attrGet('href')) ?? [];
    if (target === undefined) return;
    const file = posix.join(posix.dirname(source), target);
    const path = sitePaths.get(file) ?? sitePaths.get(posix.join(file, 'README.md'));
    if (path !== undefined) return open.attrSet('href', `/${path}${anchor}`);
    // A dead link stays as it is, for the website's test to report.
    if (!existsSync(new URL(file, repositoryRoot))) return;
    if (repository !== undefined) return open.attrSet('href', `${repository}/blob/HEAD/${file}${anchor}`);
    for (const token of [open, close]) Object.assign(token, { type: 'text', content: '' });
  };
  md.core.ruler.push('repository-links', ({ tokens, env }) => {
    const source = sources[env.relativePath];
    if (source === undefined) return;
    const inline = tokens.flatMap(({ children }) => children ?? []);
    const closes = inline.filter(({ type }) => type === 'link_close');
    for (const [i, open] of inline.filter(({ type }) => type === 'link_open').entries()) rewrite(open, closes[i], source);
  });
};

/** A markdown-it plug-in that keeps Vue from evaluating `{{ }}` in inline code. */
const literalCode = (md) => {
  const render = md.renderer.rules.code_inline;
  md.renderer.rules.code_inline = (...args) => render(...args).replace('<code', '<code v-pre');
};

/** Returns the HTML to index. It has no syntax highlighting, and lists of exports have only their names and summaries. */
const renderForSearch = (source, env, md) => {
  if (['index.md', 'api/index.md', 'api/entry-points.md'].includes(env.relativePath)) return '';
  if (env.relativePath.startsWith('api/modules/')) return md.render(source.replace(/^```\n[\s\S]*?^```$|^(- | {2}|Types: ).*$/gm, ''), env);
  return md.render(source.replace(/^```\w+$/gm, '```'), env);
};

/**
 * `base` is the path at which the website is served. `sources` maps each manual page's path on the website to its path in the repository.
 */
export const configOf = ({ base, repository, sources, sidebar }) => ({
  base,
  title: 'Synod',
  description: 'A Paxos framework for TypeScript that replicates your state inside your own processes.',
  head: [['link', { rel: 'icon', href: `${base}logo.svg` }]],
  metaChunk: true,
  // test/docs/website.e2e.test.ts checks the links of the built pages, with their anchors and the links into the playground.
  ignoreDeadLinks: true,
  markdown: {
    anchor: { slugify },
    languageAlias: { conf: 'ini' },
    config: (md) => md.use(repositoryLinks, { sources, repository }).use(literalCode),
  },
  vite: { build: { chunkSizeWarningLimit: 4000, reportCompressedSize: false } },
  themeConfig: {
    logo: '/logo.svg',
    // scripts/playground/static-site.js gives the playground the same links.
    nav: [
      { text: 'Manual', link: '/docs/', activeMatch: '^/(docs|packages|examples|overview)' },
      { text: 'API', link: '/api/', activeMatch: '^/api/' },
      // With a target, the browser loads the page. Without one, VitePress's router would look for it among its own.
      { text: 'Playground', link: '/playground/', target: '_self' },
      ...(repository === undefined ? [] : [{ text: 'Source', link: repository }]),
    ],
    sidebar,
    outline: [2, 3],
    search: { provider: 'local', options: { miniSearch, _render: renderForSearch } },
  },
});
