import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve, sep } from 'node:path';
import { TOKEN_FILE } from '@synod/core/internal/text';
import { ConfigError } from './config-error.js';
import { type Environment, nonEmpty } from './variables.js';

const DEFAULT_NAME = '.synod';
/** Folders that package managers and cleaners delete. */
const CACHES = /^(node_modules|\.cache|Caches|\.npm|npm-cache|_npx|pnpm-cache|\.pnpm-store|\.yarn)$/;
/** Folders of a project that its next build deletes. Some contain a `package.json`. */
const BUILD_OUTPUTS = /^(dist|build|out|\.next|\.nuxt|\.output|\.svelte-kit)$/;

/** How the process was started. */
export interface Launch {
  readonly cwd: string;
  readonly script: string | undefined;
  /** True if the script is one of Synod's own commands, and so not part of the user's project. */
  readonly isTool?: boolean;
}

const currentLaunch = (): Launch => ({ cwd: process.cwd(), script: process.argv[1] });

export const hasEntries = (directory: string): boolean =>
  existsSync(directory) && readdirSync(directory).some((name) => name !== TOKEN_FILE);

/** True if the file storage or LevelDB wrote the directory. */
export const isDataDirectory = (path: string): boolean => ['IDENTITY', 'CURRENT'].some((name) => existsSync(join(path, name)));

/**
 * Returns the absolute parent of the data directory of `node`, as SYNOD_DATA gives it, or else by default. Throws `ConfigError` rather than
 * return an empty directory for a node that may have data elsewhere.
 */
export const dataParentIn = (env: Environment, node: string, launch = currentLaunch()): string => {
  const given = nonEmpty(env.SYNOD_DATA);
  if (given === undefined && nonEmpty(env.SYNOD_PEERS) === undefined) return defaultDataParent([node], launch);
  if (given === undefined) {
    const existing = existingDefault([node], launch);
    if (existing !== undefined) return existing;
    throw new ConfigError(
      `SYNOD_DATA: not set, but required with SYNOD_PEERS. If node ${node} has run before, set it to the absolute path of its ${DEFAULT_NAME} folder. Example for a new node: SYNOD_DATA=/var/lib/synod`,
    );
  }
  const parent = resolve(launch.cwd, given);
  const [other] = isAbsolute(given) || hasEntries(join(parent, node)) ? [] : parentsWithData(given, [node], launch);
  if (other === undefined) return parent;
  throw new ConfigError(
    `SYNOD_DATA: the relative path leads to ${parent}, where node ${node} has no data, but it has data in ${other}. Set the absolute path that you mean`,
  );
};

/** Returns the `.synod` folder in which one of `names` has data, or else the one of the project. Throws `ConfigError`. */
export const defaultDataParent = (names: readonly string[], launch: Launch): string => {
  const existing = existingDefault(names, launch);
  if (existing !== undefined) return existing;
  const { home } = placesOf(launch);
  if (home !== undefined) return join(home, DEFAULT_NAME);
  throw new ConfigError(
    `SYNOD_DATA: not set, and ${launch.cwd} is in node_modules or a cache, where data gets deleted. Set it, or start in another folder`,
  );
};

const existingDefault = (names: readonly string[], launch: Launch): string | undefined => {
  const found = parentsWithData(DEFAULT_NAME, names, launch);
  if (found.length <= 1) return found[0];
  throw new ConfigError(
    `SYNOD_DATA: not set, but there is data in ${found.join(' and in ')}. Set it to the absolute path that you mean, or move the other data away`,
  );
};

const parentsWithData = (relativePath: string, names: readonly string[], launch: Launch): string[] => {
  const parents = placesOf(launch).candidates.map((folder) => resolve(folder, relativePath));
  const found = parents.filter((parent) => names.some((name) => hasEntries(join(parent, name))));
  return [...new Set(found.map((parent) => realpathSync(parent)))];
};

/** Returns the folder in which a new node keeps its data, and all folders in which earlier starts may have put it. */
const placesOf = ({ cwd, script, isTool = false }: Launch): { readonly home: string | undefined; readonly candidates: string[] } => {
  const folder = folderOf(script);
  const isInstalled = folder !== undefined && ancestorsOf(folder).some(isCache);
  const own = isTool || isInstalled ? undefined : folder;
  // A script in node_modules, such as a framework's command, serves the project in which it is started, or else the one that installed it.
  const installer = isInstalled ? installerOf(folder) : undefined;
  const start = own ?? (installer === undefined || ancestorsOf(cwd).includes(installer) ? cwd : installer);
  const home = projectOf(start) ?? (ancestorsOf(start).some(isCache) ? undefined : start);
  const upToHome = (from: string): string[] => {
    const all = ancestorsOf(from);
    return all.slice(0, Math.max(1, all.indexOf(home ?? from) + 1));
  };
  return { home, candidates: [...upToHome(cwd), ...upToHome(start)] };
};

/** Node.js also accepts a directory, or a script without its extension. After `--eval`, the argument is no script. */
const folderOf = (script: string | undefined): string | undefined => {
  if (script === undefined || !isAbsolute(script)) return undefined;
  if (!existsSync(script)) return existsSync(dirname(script)) ? realpathSync(dirname(script)) : undefined;
  return statSync(script).isDirectory() ? realpathSync(script) : dirname(realpathSync(script));
};

/** Returns the project whose node_modules contains `folder`. Global installations and those of npx have none. */
const installerOf = (folder: string): string | undefined => {
  const cache = ancestorsOf(folder).findLast(isCache) ?? folder;
  const parent = dirname(cache);
  const isGlobal = parent.split(sep).some((name) => name === 'global' || name.startsWith('.'));
  return basename(cache) === 'node_modules' && isProject(parent) && !isGlobal ? parent : undefined;
};

/** Returns the nearest folder with a `package.json` that is not inside a cache or build output. */
const projectOf = (folder: string): string | undefined => {
  const all = ancestorsOf(folder);
  const outermost = all.findLastIndex((each) => isCache(each) || (BUILD_OUTPUTS.test(basename(each)) && isProject(dirname(each))));
  return all.slice(outermost + 1).find(isProject);
};

const isCache = (folder: string): boolean => CACHES.test(basename(folder));

const isProject = (folder: string): boolean => existsSync(join(folder, 'package.json'));

/** Returns `folder`, its parent, and so on. */
const ancestorsOf = (folder: string): string[] => (dirname(folder) === folder ? [folder] : [folder, ...ancestorsOf(dirname(folder))]);
