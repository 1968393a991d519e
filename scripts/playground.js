/** `npm run playground`: see `--help`. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { repositoryUrl } from './distribution/stage.js';
import { frameTimes } from './playground/frame-times.js';
import { makeSite } from './playground/static-site.js';
import { makeWebsite } from './website/build.js';
import { root } from './workspace/packages.js';

const HELP = `npm run playground [-- OPTION]

Builds the playground, serves it on this machine, prints its address, and opens it if there is a browser. Ctrl-C stops it.

  --port N          serve on this port; by default, on a free one
  --build DIR       only build, into a folder of static files; DIR defaults to packages/playground/site
  --manual          build the whole website: the home page, the manual, the API reference, and the playground in playground/
  --url URL         with --build: the public address of the folder. Link previews need it, and so does a website that is not at /
  --repository URL  with --manual: the web address of the sources; by default, git's remote "origin", if that is on the web
  --scripts DIR     copy the playground's scripts and styles from an earlier build of it in DIR, instead of bundling them
  --picture         take the screenshots for the README and for link previews, with Chromium
  --frames          measure the frame times with seven nodes, in Chromium; put "taskset -c 0" in front to allow one core
  --help            print this text`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    build: { type: 'boolean' },
    manual: { type: 'boolean' },
    port: { type: 'string' },
    url: { type: 'string' },
    repository: { type: 'string' },
    scripts: { type: 'string' },
    picture: { type: 'boolean' },
    frames: { type: 'boolean' },
    help: { type: 'boolean', short: 'h' },
  },
});
if (values.help) {
  console.log(HELP);
  process.exit();
}
const port = Number(values.port ?? 0);
const wrongPort =
  !Number.isInteger(port) || port < 0 || port > 65_535 ? `--port: found ${JSON.stringify(values.port)}, and it must be a port` : undefined;
const wrongUrl =
  values.manual && values.url !== undefined && !URL.canParse(values.url)
    ? `--url: found ${JSON.stringify(values.url)}; give a full address, such as https://example.org/synod`
    : undefined;
const { scripts } = values;
const wrongScripts =
  scripts !== undefined && !existsSync(join(scripts, 'page.js'))
    ? `--scripts: ${JSON.stringify(scripts)} has no page.js; give the folder of a built playground`
    : undefined;
const wrong = wrongPort ?? wrongUrl ?? wrongScripts;
const [directory, ...others] = positionals;
const unknown = values.build ? others : positionals;
if (wrong !== undefined || unknown.length > 0) {
  console.error(`${wrong ?? `there is nothing to do with ${JSON.stringify(unknown[0])}`}\n\n${HELP}`);
  process.exit(2);
}

const from = (folder, name) => import(pathToFileURL(createRequire(join(root, folder, 'package.json')).resolve(name)).href);
const folder = join(root, 'packages/playground');
const { preview } = await from('packages/playground', 'vite');
const serve = (open) =>
  preview({
    configFile: false,
    root: folder,
    build: { outDir: 'site' },
    preview: { host: '127.0.0.1', open, ...(port > 0 && { port, strictPort: true }) },
  });

/** Opens a page in Chromium, and calls `work` with it and the playground's URL. */
const inBrowser = async (work) => {
  const server = await serve(false);
  const { chromium } = (await from('test', 'playwright-core')).default;
  const browser = await chromium.launch({ executablePath: process.env.SYNOD_BROWSER ?? '/usr/bin/chromium', args: ['--no-sandbox'] });
  try {
    await work(
      await browser.newPage({ viewport: { width: 1200, height: 800 }, colorScheme: 'light' }),
      server.resolvedUrls.local[0] + (values.manual ? 'playground/' : ''),
    );
  } finally {
    await browser.close();
    await server.close();
  }
};

/** Takes screenshots of two moments: a chosen value is proposed again, and two values are chosen because a rule is disabled. */
const takePicture = async (page, url) => {
  await page.goto(`${url}#promise`);
  while ((await page.getByText('3/4').count()) === 0) await page.getByRole('button', { name: 'one step' }).click();
  await page.screenshot({ path: join(root, 'docs/playground.png') });
  await page.goto(`${url}#break-value`);
  await page.getByRole('button', { name: 'find a way to break it' }).click();
  while ((await page.getByText('Two values are chosen').count()) === 0) await page.getByRole('button', { name: 'one step' }).click();
  // The format of link previews.
  await page.setViewportSize({ width: 1200, height: 630 });
  await page.screenshot({ path: join(root, 'docs/broken.png') });
};

const site = values.build && directory !== undefined ? resolve(directory) : join(folder, 'site');
if (values.manual) {
  const url = values.build ? values.url : undefined;
  const repository = repositoryUrl(values.repository);
  makeWebsite(site, { url, repository });
  await makeSite(join(site, 'playground'), { url: url && `${url.replace(/\/$/, '')}/playground`, inWebsite: true, repository, scripts });
} else await makeSite(site, { url: values.url, scripts });
if (values.build) console.log(`made in ${site}`);
else if (values.picture) await inBrowser(takePicture);
else if (values.frames) await inBrowser(async (page, url) => console.log(await frameTimes(page, url)));
else {
  const server = await serve(process.stdout.isTTY === true);
  console.log(`the ${values.manual ? 'website' : 'playground'} is at`);
  server.printUrls();
  console.log('  end it with Ctrl-C');
}
