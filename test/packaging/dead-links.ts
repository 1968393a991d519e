import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

/** Returns the relative links and images in the pages of an installed package whose targets are not in that package. */
export const deadLinksIn = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.md') && !path.startsWith('node_modules'))
    .flatMap((page) =>
      [...readFileSync(join(folder, page), 'utf8').matchAll(/\]\((?!\w+:)([^)#]+)/g)]
        .map(([, target = '']) => join(folder, dirname(page), target))
        .filter((path) => relative(folder, path).startsWith('..') || !existsSync(path))
        .map((path) => `${page}: ${relative(folder, path)}`),
    );
