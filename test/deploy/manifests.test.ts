import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { environmentConfig } from '../../packages/redis-store/src/environment-config.js';
import { compose, FOLDER, grafana, image, prometheus, unit, unitVariables } from './support/files.js';

const ROOT = resolve(FOLDER, '../..');
const { services, volumes } = compose();
const nodes = Object.entries(services).filter(([, { environment }]) => environment?.SYNOD_NODE !== undefined);

test('the image runs the store as a non-root user, and declares the ports and the volume that its variables name', () => {
  const { variables, ports, user, volume, command } = image();
  expect(user).toMatch(/^[1-9]\d*:[1-9]\d*$/);
  expect(variables).toMatchObject({ SYNOD_DATA: volume, SYNOD_REDIS: `0.0.0.0:${ports[0]}`, SYNOD_OPERATOR: `0.0.0.0:${ports[2]}` });
  // The flags that npm start gives its nodes.
  const flags = readFileSync(join(ROOT, 'packages/redis-store/src/cluster/node-flags.ts'), 'utf8');
  for (const words of [command, unit().get('ExecStart')!.at(-1)!.split(' ')])
    for (const flag of words.filter((word) => word.startsWith('--'))) expect(flags).toContain(`'${flag}'`);
});

test('with Compose each node has the address that its peers use, and its own volume and ports', () => {
  const { ports: exposed, variables, volume } = image();
  const own = nodes.map(([host, { environment, ports, volumes: mounted }]) => {
    const { SYNOD_NODE: id = '', SYNOD_ANNOUNCE: announced, ...common } = environment!;
    expect(`${announced}:${exposed[0]}`).toBe(ports[0]);
    const self = environmentConfig({ ...variables, ...environment }, id).nodes.find((node) => node.id === id);
    expect(self).toMatchObject({ address: `tcp://${host}:${exposed[1]}`, listen: `tcp://*:${exposed[1]}` });
    const [disk, at] = mounted[0]!.split(':');
    expect([Object.hasOwn(volumes, disk!), at]).toEqual([true, volume]);
    for (const port of ports) expect(port).toMatch(new RegExp(`^127\\.0\\.0\\.1:\\d+:(${exposed.join('|')})$`));
    return { common, own: [id, disk, ...ports.map((port) => port.split(':')[1])] };
  });
  expect(new Set(own.map(({ common }) => JSON.stringify(common))).size).toBe(1);
  const all = own.flatMap((each) => each.own.slice(1));
  expect(new Set(all).size).toBe(all.length);
});

test('Compose builds the node image once, because concurrent builds fail, and never pulls it', () => {
  const all = Object.values(services);
  const [builder, ...more] = all.filter(({ build }) => build !== undefined);
  expect(more).toEqual([]);
  expect(existsSync(resolve(FOLDER, builder!.build!.context, builder!.build!.dockerfile))).toBe(true);
  const users = all.filter(({ image }) => image === builder!.image);
  expect(users).toHaveLength(nodes.length);
  for (const user of users) expect(user.pull_policy).toBe(user === builder ? undefined : 'never');
});

test('with Compose, Prometheus scrapes every node, Grafana queries Prometheus, and all mounted files exist', () => {
  const [operators] = image().ports.slice(2);
  const { scrape_configs, rule_files } = prometheus();
  expect(scrape_configs[0].static_configs[0].targets).toEqual(nodes.map(([host]) => `${host}:${operators}`));
  const { datasource, provider } = grafana();
  const url = new URL(datasource.url);
  expect(services[url.hostname]!.ports[0]).toMatch(new RegExp(`:${url.port}$`));
  const files = ['prometheus', 'grafana'].flatMap((name) => services[name]!.volumes).filter((volume) => volume.startsWith('.'));
  const places = files.map((volume) => {
    const [file, at, mode] = volume.split(':') as [string, string, string];
    expect([existsSync(resolve(FOLDER, file)), mode]).toEqual([true, 'ro']);
    return at;
  });
  expect(places).toEqual(expect.arrayContaining([`/etc/prometheus/${rule_files[0]}`, `${provider.options.path}/dashboard.json`]));
  expect(places).toContain(services.grafana!.environment!.GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH);
});

test('with systemd a node may write to its data directory, and reads the shared environment file', () => {
  const service = unit();
  const own = Object.fromEntries(service.get('Environment')!.flatMap((line) => line.split(' ').map((each) => each.split('='))));
  expect(own).toMatchObject({ SYNOD_NODE: '%i', SYNOD_DATA: `/var/lib/${service.get('StateDirectory')}` });
  const config = environmentConfig({ ...own, ...unitVariables() }, 'b');
  expect(config.nodes.map(({ id }) => id)).toEqual(['a', 'b', 'c']);
  expect(config.nodes[1]).toMatchObject({ redis: { host: '127.0.0.1' }, operator: { host: '0.0.0.0' } });
  // An example value would be a secret that everyone knows.
  expect(unitVariables().SYNOD_SECRET).toBe('');
});

test('with systemd nightly backups use the user of the nodes, and have a writable folder', () => {
  const service = unit('synod-backup.service');
  expect(service.get('ExecStart')?.[0]).toContain(` /var/lib/${service.get('StateDirectory')} `);
  expect(service.get('User')).toEqual(unit().get('User'));
  expect(unit('synod-backup.timer').get('OnCalendar')).toEqual(['*-*-* 02:30']);
});
