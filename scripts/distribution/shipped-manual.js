/**
 * The manual inside a package. Its pages keep the paths that they have in the repository, so the links between them need no change. A link
 * to a file that the package lacks leads to the repository on the web or, if there is none, becomes that file's path.
 */
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { root } from '../workspace/packages.js';

const LINK = /(!?)\[([^[\]]*)\]\((?!\w+:)([^)#]+)(#[^)]*)?\)/g;
const FOOTNOTE = "\n---\n\nSome paths on this page name files of Synod's repository that are not in this package.\n";

const isFolder = (path) => statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;

/** Returns the files at or below `path` whose further segments match `pattern`, in which `*` stands for any part of a name. */
const filesMatching = (base, path, [segment, ...rest]) => {
  if (!isFolder(join(base, path))) return segment === undefined ? [path] : [];
  const pattern = new RegExp(`^${(segment ?? '*').replaceAll('.', '\\.').replaceAll('*', '.*')}$`);
  return readdirSync(join(base, path))
    .filter((name) => pattern.test(name))
    .flatMap((name) => filesMatching(base, posix.join(path, name), rest));
};

/** Returns the files that the package in `folder` takes from the repository, relative to that folder. `patterns` is its `files` field. */
export const shippedFiles = (folder, patterns) =>
  patterns.filter((pattern) => pattern !== 'dist').flatMap((pattern) => filesMatching(join(root, folder), '.', pattern.split('/')));

/** Rewrites the links of the pages among `files` that lead outside the package, whose copy of the repository's `folder` is in `to`. */
export const rewriteLinks = ({ folder, to, files, repository }) => {
  const shipped = new Set(['LICENSE', ...files].map((file) => posix.join(folder, file)));
  for (const page of files.filter((file) => file.endsWith('.md'))) {
    const text = readFileSync(join(to, page), 'utf8');
    const rewritten = text.replace(LINK, (link, bang, words, target, anchor = '') => {
      const path = posix.join(folder, posix.dirname(page), target);
      // Code such as `handlers[kind](message)` names no file.
      if (shipped.has(path) || shipped.has(posix.join(path, 'README.md')) || !existsSync(join(root, path))) return link;
      if (repository !== undefined) return `${bang}[${words}](${repository}/${bang ? 'raw' : 'blob'}/HEAD/${path}${anchor})`;
      const isFileName = words === `\`${posix.basename(path)}\`` || words === `\`${path}\``;
      return isFileName ? `\`${path}\`` : `${words} (\`${path}${anchor}\`)`;
    });
    if (rewritten !== text) writeFileSync(join(to, page), repository === undefined ? rewritten + FOOTNOTE : rewritten);
  }
};
