import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parse } from 'yaml';

export const FOLDER = fileURLToPath(new URL('../../../examples/deploy/', import.meta.url));
const textOf = (name: string): string => readFileSync(`${FOLDER}${name}`, 'utf8');

export type Variables = Readonly<Record<string, string>>;

/** The defaults of a container of the image. */
export interface Image {
  readonly variables: Variables;
  readonly directory: string;
  readonly command: readonly string[];
  readonly healthcheck: readonly string[];
  readonly ports: readonly number[];
  readonly user: string;
  readonly volume: string;
}

/** The last stage of the Dockerfile. */
export const image = (): Image => {
  const lines = textOf('Dockerfile')
    .replace(/^#.*\n/gm, '')
    .replace(/\\\n/g, ' ')
    .split('\n');
  const instructions = lines.slice(lines.findLastIndex((line) => line.startsWith('FROM '))).map((line) => {
    const [name = '', ...rest] = line.split(' ');
    return { name, rest: rest.join(' ') };
  });
  const all = (wanted: string): readonly string[] => instructions.filter(({ name }) => name === wanted).map(({ rest }) => rest);
  const one = (wanted: string): string => all(wanted).at(-1) ?? '';
  return {
    variables: Object.fromEntries(all('ENV').flatMap((text) => text.split(' ').map((each) => each.split(/=(.*)/).slice(0, 2)))),
    directory: one('WORKDIR'),
    command: JSON.parse(one('CMD')),
    healthcheck: JSON.parse(one('HEALTHCHECK').replace(/^.* CMD /, '')),
    ports: one('EXPOSE').split(' ').map(Number),
    user: one('USER'),
    volume: one('VOLUME'),
  };
};

export interface ComposeService {
  readonly image: string;
  readonly build?: { readonly context: string; readonly dockerfile: string };
  readonly pull_policy?: string;
  readonly environment?: Variables;
  readonly ports: readonly string[];
  readonly volumes: readonly string[];
  readonly healthcheck?: { readonly test: readonly string[] };
}

export interface Compose {
  readonly services: Readonly<Record<string, ComposeService>>;
  readonly volumes: Readonly<Record<string, unknown>>;
}

export const compose = (): Compose => parse(textOf('compose.yaml'), { merge: true }) as Compose;

/** Parses `NAME=VALUE` lines into the values of each name. */
const settings = (text: string): ReadonlyMap<string, readonly string[]> => {
  const found = new Map<string, readonly string[]>();
  for (const [, name = '', value = ''] of text.matchAll(/^(\w+)=(.*)$/gm)) found.set(name, [...(found.get(name) ?? []), value]);
  return found;
};

export const unit = (name = 'synod@.service'): ReadonlyMap<string, readonly string[]> => settings(textOf(`systemd/${name}`));

export const unitVariables = (): Variables =>
  Object.fromEntries([...settings(textOf('systemd/synod.env'))].map(([name, values]) => [name, values.at(-1)!]));

export const prometheus = () =>
  parse(textOf('monitoring/prometheus.yml')) as {
    readonly rule_files: readonly string[];
    readonly scrape_configs: readonly [{ readonly static_configs: readonly [{ readonly targets: readonly string[] }] }];
  };

export const grafana = () => ({
  datasource: (parse(textOf('monitoring/datasources.yaml')) as { datasources: readonly [{ url: string }] }).datasources[0],
  provider: (parse(textOf('monitoring/dashboards.yaml')) as { providers: readonly [{ options: { path: string } }] }).providers[0],
});
