/** Builds the live dashboard that nodes serve: one file, with its script and styles inlined. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isNewerThan, root } from '../workspace/packages.js';

/** The page is rebuilt if one of these paths changes. */
const SOURCES = [
  'packages/playground/src',
  'packages/operator/src',
  'packages/core/src/status',
  'packages/core/src/text',
  'scripts/playground/dashboard-page.js',
];

/** The code that the page shares with the `synod` command must not import Node's modules. */
const forBrowsers = {
  name: 'for-browsers',
  enforce: 'pre',
  resolveId(id, importer) {
    if (id.startsWith('node:')) this.error(`the live page runs in a browser, and ${importer} imports ${id}`);
  },
};

/** Writes `live.html`, and the module `live.js` that exports it, unless they are newer than their sources. */
export const makeLivePage = async (folder) => {
  const module = join(folder, 'live.js');
  if (isNewerThan(module, SOURCES)) return;
  const { build } = await import('vite');
  const { output } = await build({
    configFile: false,
    root: join(root, 'packages/playground'),
    logLevel: 'warn',
    plugins: [forBrowsers],
    // The page's only imports from other packages. While npm prepares the package, the workspace is neither linked nor built.
    resolve: {
      alias: {
        '@synod/core/text': join(root, 'packages/core/src/text/index.ts'),
        '@synod/core/internal/text': join(root, 'packages/core/src/internal/text.ts'),
        '@synod/operator/internal/browser': join(root, 'packages/operator/src/internal/browser.ts'),
      },
    },
    oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
    build: {
      write: false,
      target: 'esnext',
      cssCodeSplit: false,
      modulePreload: false,
      rolldownOptions: { input: join(root, 'packages/playground/src/live/main.tsx') },
    },
  });
  const { code: script, modules } = output.find(({ type }) => type === 'chunk');
  const undeclared = Object.keys(modules).find((id) => /node_modules\/(?!\.pnpm\/|preact\/)/.test(id) && modules[id].renderedLength > 0);
  if (undeclared !== undefined) throw new Error(`the live page may contain no library but Preact, and it contains ${undeclared}`);
  const style = output.find(({ fileName }) => fileName.endsWith('.css')).source;
  // The script contains Preact, so the packages that ship this page declare its exact version.
  const preact = join(root, 'node_modules/preact');
  const { version } = JSON.parse(readFileSync(join(preact, 'package.json'), 'utf8'));
  const notice = `This page contains Preact ${version}.\n\n${readFileSync(join(preact, 'LICENSE'), 'utf8')}`;
  const html = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Synod, live</title>
<link rel="icon" href="data:,">
<style>${style}</style>
</head>
<body>
<div id="page"></div>
<script type="module">${script.replaceAll('</script', '<\\/script')}</script>
</body>
</html>
<!-- ${notice}-->
`;
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'live.html'), html);
  writeFileSync(module, `export const html = ${JSON.stringify(html)};\n`);
};
