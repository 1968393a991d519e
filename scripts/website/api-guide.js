/** Parses `website/api.md`, which adds parameters, errors and an example to the functions that applications use. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/packages.js';

const parseFunction = (section) => {
  const [heading, name, entry] = /^(\w+) from (\S+)\n/.exec(section);
  const body = section.slice(heading.length);
  const prose = body.slice(0, body.indexOf('```')).replace(/\n {2}/g, ' ');
  return {
    name,
    entry,
    summary: prose.trim().split('\n')[0],
    parameters: new Map([...prose.matchAll(/^- `(\w+)`: (.+)$/gm)].map(([, parameter, text]) => [parameter, text])),
    errors: /^Errors: (.+)$/m.exec(prose)?.[1],
    example: /^```ts\n([\s\S]*?)^```$/m.exec(body)[1],
    output: /^```text\n([\s\S]*?)^```$/m.exec(body)[1],
  };
};

/** Returns the files that the examples share, by name, and the functions, by topic. */
export const readApiGuide = () => {
  const [preface, ...topics] = readFileSync(join(root, 'website/api.md'), 'utf8').split(/^## /m);
  return {
    files: new Map([...preface.matchAll(/^```ts\n\/\/ (\S+)\n([\s\S]*?)^```$/gm)].map(([, name, code]) => [name, code])),
    topics: topics.map((text) => {
      const [title, ...functions] = text.split(/^### /m);
      return { title: title.trim(), functions: functions.map(parseFunction) };
    }),
  };
};
