import { execFileSync } from 'node:child_process';

/** Runs npm. On Windows it is a batch file, which only a shell can start, so the script of the calling npm is preferred. */
export const npm = (args, options) => {
  const script = process.env.npm_execpath;
  if (script?.endsWith('npm-cli.js')) return execFileSync(process.execPath, [script, ...args], options);
  if (process.platform !== 'win32') return execFileSync('npm', args, options);
  return execFileSync(`npm ${args.map((arg) => `"${arg}"`).join(' ')}`, { ...options, shell: true });
};
