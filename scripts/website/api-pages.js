/**
 * Generates the API reference as Markdown: a first page with the names that an application needs, a page for each of its main functions, and
 * a page for each entry point.
 */
import { readApiGuide } from './api-guide.js';
import { OTHER_NAMES } from './api-other-names.js';
import { readExports } from './exports.js';

/** Entry points for those who write a protocol, a transport or a storage. */
const FOR_AUTHORS = /^synod\/(core\/(?!simulation)|storage-file\/log)|\/specification$/;
const FOR_TESTS = /\/simulation$/;
const KINDS = { function: 'Functions', class: 'Classes', constant: 'Constants', type: 'Types' };
/** A sentence of a doc comment that lists errors. */
const ERROR_SENTENCE = /(?<=^|\. |\n)(?:Throws|Rejects with|Reading fails with|Invalid options cause)\b[\s\S]*?\.(?=\s|$)/g;

const fence = (language, code) => `\`\`\`${language}\n${code.trimEnd()}\n\`\`\``;
const inline = (code) => (code.includes('`') ? `\`\` ${code} \`\`` : `\`${code}\``);
const page = (...blocks) => `${blocks.flat().filter(Boolean).join('\n\n')}\n`;
const entryPath = (entry) => `api/modules/${entry.replace('synod/', '').replaceAll('/', '-')}.md`;
const ENTRY_POINTS_PATH = 'api/entry-points.md';
const functionPath = (name) => `api/${name}.md`;

/** Escapes HTML and attribute syntax outside code, and turns the paths of manual pages into links. */
const prose = (comment) =>
  comment
    .replace(/^ {4}.*|`[^`]*`|[<{]/gm, (found) => (found.length === 1 ? `\\${found}` : found))
    .replace(/`(docs\/[\w/-]+\.md)`/g, '[$1](/$1)');

const listItem = ({ text, comment }, indent = '') =>
  `${indent}- ${inline(text)}${comment && `\\\n${prose(comment)}`.replace(/\n(?=.)/g, `\n${indent}  `)}`;

/** Links the exported types that `texts` mention. If several entry points export a name, prefers `own`, then `synod`. */
const typeLinks = (entries, own, self, texts) => {
  const order = [own, entries.find(({ name }) => name === 'synod'), ...entries];
  // Type parameters, such as `Command`, may have the name of an export.
  const typeParameters = /^[\w ]+<(.*?)>(?:\(|$| =| extends| implements)/.exec(texts[0])?.[1].match(/(?<=^|, )\w+/g) ?? [];
  const links = [...new Set(texts.join(' ').match(/\b[A-Z][a-z]\w+/g))].flatMap((name) => {
    const entry = order.find(({ exports }) => exports.some((one) => one.name === name));
    return entry === undefined || name === self || typeParameters.includes(name) ? [] : `[${name}](/${entryPath(entry.name)}#${name})`;
  });
  return links.length > 0 && `Types: ${links.join(', ')}`;
};

const functionPage = (entries, files, guide) => {
  const { name, example, output } = guide;
  const entry = entries.find((one) => one.name === guide.entry);
  const found = entry?.exports.find((one) => one.name === name);
  if (found?.kind !== 'function') throw new Error(`website/api.md: ${guide.entry} exports no function ${name}`);
  const [actual, described] = [found.parameters.map((one) => one.name).join(', '), [...guide.parameters.keys()].join(', ')];
  if (actual !== described) throw new Error(`website/api.md: ${name} has the parameters (${actual}), but (${described}) are described`);
  const [{ text, comment }, ...overloads] = found.declarations;
  const errors = [...(comment.match(ERROR_SENTENCE) ?? []).map(prose), guide.errors].filter(Boolean);
  if (errors.length === 0) throw new Error(`website/api.md: neither the doc comment of ${name} nor its section lists its errors`);
  const parameters = found.parameters.flatMap((one) => [
    `- \`${one.name}\`: ${guide.parameters.get(one.name)}`,
    ...(['options', 'given'].includes(one.name) ? one.fields().map((field) => listItem(field, '  ')) : []),
  ]);
  return page(
    `# ${name}()`,
    // The page has its own example, and a section for errors.
    prose(comment.replace(ERROR_SENTENCE, '').replace(/^ {4}.*/gm, '')).replace(/^ +/gm, ''),
    fence('ts', `import { ${name} } from '${entry.name}';\n\n${text}`),
    typeLinks(entries, entry, name, [text]),
    parameters.length > 0 && ['## Parameters', parameters.join('\n')].join('\n\n'),
    '## Errors',
    `${errors.join(' ')} See [error codes](/docs/reference/errors.md).`,
    '## Example',
    [...files]
      .filter(([file]) => example.includes(`./${file.replace(/ts$/, 'js')}`))
      .map(([file, code]) => fence('ts', `// ${file}\n${code}`)),
    fence('ts', example),
    'Output:',
    fence('text', output),
    overloads.length > 0 && '## Overloads',
    overloads.flatMap((one) => [fence('ts', one.text), prose(one.comment)]),
  );
};

const entryPage = (entries, entry, featured) => {
  const section = ({ name, declarations, members }) => [
    `### ${name} {#${name}}`,
    // Syntax highlighting of more than a thousand declarations would take much of the build's time.
    ...declarations.flatMap(({ text, comment }) => [fence('', text), prose(comment)]),
    members.map((member) => listItem(member)).join('\n'),
    typeLinks(
      entries,
      entry,
      name,
      [...declarations, ...members].map(({ text }) => text),
    ),
  ];
  const main = featured.filter((one) => one.entry === entry.name).map(({ name }) => name);
  const others = entry.exports.filter(({ name }) => !main.includes(name));
  return page(
    '---\npageClass: exports\n---',
    `# ${entry.name} {#entry-point}`,
    `The exports of \`${entry.name}\`.`,
    main.length > 0 && `These functions have their own pages: ${main.map((name) => `[${name}](/${functionPath(name)})`).join(', ')}.`,
    Object.entries(KINDS).flatMap(([kind, title]) => {
      const ofKind = others.filter((one) => one.kind === kind);
      return ofKind.length === 0 ? [] : [`## ${title} {#all-${title.toLowerCase()}}`, ...ofKind.flatMap(section)];
    }),
  );
};

const indexPage = (entries, topics) => {
  const unknown = Object.keys(OTHER_NAMES).find((title) => !topics.some((topic) => topic.title === title));
  if (unknown !== undefined) throw new Error(`api-other-names.js: website/api.md has no topic "${unknown}"`);
  const item = (name, path, summary) => `- [\`${name}\`](/${path}): ${summary}`;
  const otherItem = ([entry, name, summary]) => {
    if (!entries.find((one) => one.name === entry)?.exports.some((one) => one.name === name))
      throw new Error(`api-other-names.js: ${entry} has no visible export ${name}`);
    return item(name, `${entryPath(entry)}#${name}`, summary);
  };
  return page(
    '# API reference',
    'These are the names that you need to run, compose and extend a deployment. To choose among the kinds of replicated state, see ' +
      `[Which API do I need?](/docs/guide/which-api.md) Everything else is listed [by entry point](/${ENTRY_POINTS_PATH}).`,
    topics.flatMap(({ title, functions }) => [
      `## ${title}`,
      [...functions.map(({ name, summary }) => item(name, functionPath(name), summary)), ...(OTHER_NAMES[title] ?? []).map(otherItem)].join(
        '\n',
      ),
    ]),
  );
};

/** Returns the pages, as a map from path to Markdown, and their sidebar. */
export const apiPages = () => {
  const entries = readExports();
  const { files, topics } = readApiGuide();
  const featured = topics.flatMap(({ functions }) => functions);
  const names = entries.map(({ name }) => name).sort();
  const sections = Object.entries({
    'All exports for applications': names.filter((name) => !FOR_AUTHORS.test(name) && !FOR_TESTS.test(name)),
    'Simulation testing': names.filter((name) => FOR_TESTS.test(name)),
    'For protocol, transport and storage authors': names.filter((name) => FOR_AUTHORS.test(name)),
  });
  const entryPoints = page(
    '# Entry points',
    sections.flatMap(([title, list]) => [`## ${title}`, list.map((name) => `- [\`${name}\`](/${entryPath(name)})`).join('\n')]),
  );
  return {
    pages: new Map([
      ['api/index.md', indexPage(entries, topics)],
      [ENTRY_POINTS_PATH, entryPoints],
      ...featured.map((guide) => [functionPath(guide.name), functionPage(entries, files, guide)]),
      ...entries.map((entry) => [entryPath(entry.name), entryPage(entries, entry, featured)]),
    ]),
    sidebar: [
      { text: 'API reference', link: '/api/' },
      ...topics.map(({ title, functions }) => ({
        text: title,
        items: functions.map(({ name }) => ({ text: name, link: `/${functionPath(name)}` })),
      })),
      ...sections.map(([text, list]) => ({
        text,
        collapsed: true,
        items: list.map((name) => ({ text: name, link: `/${entryPath(name)}` })),
      })),
    ],
  };
};
