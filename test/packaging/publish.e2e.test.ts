import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { directory } from '../support/machine.js';

const SCRIPT = new URL('../../scripts/distribution/publish.js', import.meta.url).href;
const VERSION = '2.3.4';

/** A registry on loopback. It already has an earlier version of `@fixture/log`, and answers the requests in `failing` with an error. */
const startRegistry = async () => {
  const versions = new Map<string, object>([['@fixture/log', { '2.3.3': { name: '@fixture/log', version: '2.3.3' } }]]);
  const [published, failing] = [[] as string[], new Set<string>()];
  const server = createServer(async (request, response) => {
    const name = decodeURIComponent(request.url?.slice(1) ?? '');
    const reply = (status: number, body = {}) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    const added = request.method === 'PUT' ? ((await json(request)) as { versions: object }).versions : undefined;
    const known = versions.get(name);
    if (failing.has(`${request.method} ${name}`)) return reply(503);
    if (added === undefined)
      return known ? reply(200, { name, versions: known, 'dist-tags': { latest: Object.keys(known).at(-1) } }) : reply(404);
    if (known && VERSION in known) return reply(403);
    versions.set(name, { ...known, ...added });
    published.push(name);
    return reply(201);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, published, failing };
};

test('publishing begins with the dependencies, stops at a failure, and resumes', async () => {
  const [{ address, published, failing }, home] = [await startRegistry(), await directory()];
  const registry = `http://${address}/`;
  const folders = Object.entries({ app: { '@fixture/log': VERSION }, log: { '@fixture/core': VERSION }, core: {} }).map(
    ([name, dependencies]) => {
      const manifest = { name: `@fixture/${name}`, version: VERSION, dependencies, publishConfig: { registry } };
      mkdirSync(join(home, name));
      writeFileSync(join(home, name, 'package.json'), JSON.stringify(manifest));
      return join(home, name);
    },
  );
  // npm inherits neither the variables nor the configuration files of this machine, so it knows only the registry above.
  const settings = [`registry=${registry}`, `//${address}/:_authToken=fixture`, 'fetch-retries=0', 'update-notifier=false'];
  writeFileSync(join(home, 'user.npmrc'), settings.join('\n'));
  const env = {
    PATH: process.env.PATH,
    HOME: home,
    npm_config_userconfig: join(home, 'user.npmrc'),
    npm_config_globalconfig: join(home, 'global.npmrc'),
  };
  const program = `(await import('${SCRIPT}')).publishFolders(${JSON.stringify(folders)}, []);`;
  const publish = () => promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], { cwd: home, env });

  failing.add('PUT @fixture/log');
  await expect(publish()).rejects.toThrow('E503');
  expect(published).toEqual(['@fixture/core']);

  failing.clear();
  failing.add('GET @fixture/core');
  await expect(publish()).rejects.toThrow(/npm view.*E503/s);

  failing.clear();
  expect((await publish()).stdout).toContain(`@fixture/core@${VERSION} is already published`);
  expect(published).toEqual(['@fixture/core', '@fixture/log', '@fixture/app']);
});
