/**
 * Builds the playground as a static site. It uses classic scripts, so that it also works from a `file:` URL, where browsers refuse to load
 * ES modules.
 */
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, parse } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../workspace/packages.js';

const folder = join(root, 'packages/playground');

/** The entry points of the pages. Each has its styles in `NAME.css`. */
const PAGES = { page: 'src/page/main.tsx', regions: 'src/regions/main.tsx' };

/** The entry points of the workers by name, besides one worker for each protocol. Pages load them on demand. */
const WORKERS = {
  program: 'src/welcome/worker.ts',
  traces: 'src/traces/worker.ts',
  comparison: 'src/regions/worker.ts',
};

/** Loads `?raw` imports as text. Vite does that too, but not in a folder whose name has a `#`. */
export const texts = {
  name: 'texts',
  enforce: 'pre',
  load: { filter: { id: /\?raw$/ }, handler: (id) => `export default ${JSON.stringify(readFileSync(id.slice(0, -4), 'utf8'))}` },
};

/**
 * A lesson has no worker threads, user actors, plug-ins, injected roles, joining by address or sampled traces. Its state
 * is in memory, and has no maps, sets, codec or migration. It runs no backup, restore, repair, watch, change feed or comparison of states in an
 * old log format. Only a node with one of these uses the listed exports of each module.
 */
const UNUSED_IN_LESSONS = {
  'worker-pool': ['WorkerPool'],
  'log-salvage': ['LogSalvage'],
  supervisor: ['supervised'],
  'plugin-stack': ['withPluginRoles', 'pluginTimerName'],
  'injected-actor': ['withInjectedActor'],
  'injected-handlers': ['withInjectedHandlers'],
  'auto-join': ['AutoJoin', 'autoJoin', 'refuseAutoJoin'],
  'fetch-initial-topology': ['fetchTopology$'],
  'collection-view': ['CollectionView'],
  'take-backup': ['takeBackup'],
  'skip-batch': ['SKIP_DEADLINE_MS', 'skipRequestOf', 'skipInThread$'],
  'repair-others': ['repairRequestOf', 'repairInThread$'],
  'resync-log-time': ['resyncLogTime$'],
  'migration-reporter': ['MigrationReporter'],
  'migration-trial': ['checkDeterministic'],
  'spilled-log': ['SpilledLog'],
  'managed-state': ['CustomCodecState'],
  'trace-sampler': ['TraceSampler'],
  'entries-state': ['EntriesState'],
  'query-watcher': ['QueryWatcher'],
  'watch-sessions': ['WatchSessions'],
  // Inversify's code for `to(Class)`. Synod's own parts bind only constants and factories.
  InstanceBindingNodeImplementation: ['InstanceBindingNodeImplementation'],
};

/** Every node uses these modules, but a lesson needs only the given parts of each. */
const IDLE_IN_LESSONS = {
  'backup-archive': 'class BackupArchive { isAvailable = false; }',
  'certificate-monitor': 'class CertificateMonitor { all = []; check() {} }',
  'change-feed-client': 'class ChangeFeedClient { stop() {} }',
  'frame-size-mismatch': 'const frameSizeMismatch = () => undefined, frameSizeText = String;',
  'manual-repair': 'class ManualRepair { isChosen = false; afterInstall() {} }',
};

const STUBS = {
  ...Object.fromEntries(Object.entries(IDLE_IN_LESSONS).map(([file, source]) => [file, `export ${source}`])),
  ...Object.fromEntries(
    Object.entries(UNUSED_IN_LESSONS).map(([file, names]) => [
      file,
      names.map((name) => `export function ${name}() { throw new Error('${name} is not available in a lesson'); }`).join('\n'),
    ]),
  ),
};

const withoutUnusedInLessons = {
  name: 'without-unused-in-lessons',
  enforce: 'pre',
  load: {
    filter: { id: new RegExp(`/(packages|@inversifyjs)/core/.*/(${Object.keys(STUBS).join('|')})\\.[jt]s$`) },
    handler: (id) => STUBS[parse(id).name],
  },
};

/** Replaces the list of protocols with the one at index `i` of `STAGES`. */
const onlyStage = (i) => {
  const all = join(folder, 'stages.js');
  const line = readFileSync(all, 'utf8').match(/^import .*$/gm)[i];
  const stage = /\{ (\w+) \}/.exec(line)[1];
  const handler = (id) => (id === all ? `${line}\nexport const STAGES = [${stage}];` : undefined);
  return { name: 'only-stage', enforce: 'pre', load: { filter: { id: /stages\.js$/ }, handler } };
};

/** Give each hook of a plug-in a filter. Without one, Rolldown calls into JavaScript for each of more than a thousand modules. */
const bundle = async (input, ...plugins) => {
  const { build } = await import(pathToFileURL(createRequire(join(folder, 'package.json')).resolve('vite')).href);
  const { output } = await build({
    configFile: false,
    root: folder,
    logLevel: 'error',
    plugins: [texts, ...plugins],
    // The first condition selects a smaller build of RxJS.
    resolve: { conditions: ['es2015', 'module', 'browser', 'production'] },
    oxc: { jsx: { runtime: 'automatic', importSource: 'preact', development: false } },
    define: { 'process.env.NODE_ENV': '"production"' },
    build: {
      write: false,
      target: 'esnext',
      cssCodeSplit: false,
      modulePreload: false,
      reportCompressedSize: false,
      // Vite turns declarations at the top level into `var`, which compresses worse.
      rolldownOptions: { input: join(folder, input), output: { format: 'iife', codeSplitting: false, topLevelVar: false } },
    },
  });
  return {
    script: output.find(({ type }) => type === 'chunk').code,
    style: output.find(({ fileName }) => fileName.endsWith('.css'))?.source,
  };
};

/** Returns the website's header, with the links of `website/config.js`. Without the website, it has only the name and the dark mode switch. */
const siteHeader = (inWebsite, repository) => {
  const links = [
    '<a href="../docs/index.html">Manual</a>',
    '<a href="../api/index.html">API</a>',
    '<a href="index.html" aria-current="page">Playground</a>',
    ...(repository === undefined ? [] : [`<a class="source" href="${repository}">Source</a>`]),
  ];
  return `<nav class="site-header" aria-label="site">
      <a class="brand" href="${inWebsite ? '../' : ''}index.html"><img src="logo.svg" alt="" width="24" height="24" />Synod</a>
      ${inWebsite ? links.join('\n      ') : ''}
      <button type="button" id="appearance" aria-label="switch between light and dark mode"></button>
    </nav>`;
};

/** The three nodes alone, for the frame on the website's home page. Links open the whole playground in place of that page. */
const embeddedPage = (page) =>
  page.replace('<html', '<html class="embed"').replace('<head>', '<head>\n    <base href="index.html" target="_top" />');

/** A copy of the page, whose link preview shows two chosen values. It needs its own path, because servers never see a URL's fragment. */
const brokenPage = (page) =>
  page
    .replace(/(<title>|og:title" content=")[^"<]*/g, '$1I broke Paxos: two values are chosen')
    .replace(
      /(description" content=")[^"]*/g,
      '$1Watch it step by step, in your browser: one rule was taken out. With all rules, nobody can do it.',
    )
    .replace('playground.png', 'broken.png');

/** Writes the scripts and styles, which are the same wherever the playground is hosted. */
const bundleScripts = async (to) => {
  const { STAGES, titleOf } = await import(pathToFileURL(join(folder, 'dist/history/index.js')).href);
  const { CHALLENGE_PROTOCOL } = await import(pathToFileURL(join(folder, 'dist/history/scenario.js')).href);
  const protocols = `globalThis.synodProtocols = ${JSON.stringify(STAGES.map(titleOf))};\n`;
  for (const [name, input] of Object.entries(PAGES)) {
    const { script, style } = await bundle(input);
    writeFileSync(join(to, `${name}.js`), name === 'page' ? protocols + script : script);
    writeFileSync(join(to, `${name}.css`), style);
  }
  // The page loads this script on demand, and has its styles.
  writeFileSync(join(to, 'viewer.js'), (await bundle('src/saved/viewer-script.tsx')).script);
  const writeWorker = (name, { script }) =>
    // Wrapped in a function, so that the page can read its source: a page at a `file:` URL cannot start a worker from a file.
    writeFileSync(
      join(to, `${name}.js`),
      `globalThis.synodWorkers = { ...globalThis.synodWorkers, '${name}': function () {${script}\n} };\n`,
    );
  for (const [name, input] of Object.entries(WORKERS)) writeWorker(name, await bundle(input));
  for (const [i, { name }] of STAGES.entries()) {
    const input = `src/page/${name === CHALLENGE_PROTOCOL ? 'challenge' : 'lesson'}-worker.ts`;
    writeWorker(`nodes-${name}`, await bundle(input, onlyStage(i), withoutUnusedInLessons));
  }
};

const copyScripts = (from, to) => {
  for (const name of readdirSync(from)) if (/\.(js|css)$/.test(name)) copyFileSync(join(from, name), join(to, name));
};

/**
 * `url` is the public address of the folder, which link previews need for their image. `inWebsite` is true if the parent folder has the
 * website, and `repository` is the web address of the sources. `scripts` is the folder of an earlier build, whose bundles are reused.
 */
export const makeSite = async (to, { url, inWebsite = false, repository, scripts }) => {
  mkdirSync(to, { recursive: true });
  if (scripts === undefined) await bundleScripts(to);
  else copyScripts(scripts, to);
  const base = url === undefined ? '' : `${url.replace(/\/$/, '')}/`;
  const page = readFileSync(join(folder, 'index.html'), 'utf8').replaceAll('%URL%', base);
  const withHeader = (html) => html.replace('<body>', `<body>\n    ${siteHeader(inWebsite, repository)}`);
  writeFileSync(join(to, 'index.html'), withHeader(page));
  writeFileSync(join(to, 'broken.html'), withHeader(brokenPage(page)));
  writeFileSync(join(to, 'regions.html'), withHeader(readFileSync(join(folder, 'regions.html'), 'utf8')));
  if (inWebsite) writeFileSync(join(to, 'embed.html'), embeddedPage(page));
  for (const name of ['appearance.js', 'logo.svg']) copyFileSync(join(folder, name), join(to, name));
  for (const picture of ['playground.png', 'broken.png']) copyFileSync(join(root, 'docs', picture), join(to, picture));
};
