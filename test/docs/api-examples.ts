import { blocksOf, withPackagesOfClone } from './blocks.js';

interface Example {
  readonly name: string;
  readonly example: string;
  readonly output: string;
}
interface Guide {
  readonly files: ReadonlyMap<string, string>;
  readonly topics: readonly { readonly functions: readonly Example[] }[];
}

const { readApiGuide } = (await import(new URL('../../scripts/website/api-guide.js', import.meta.url).href)) as { readApiGuide(): Guide };

/** The program on the home page. Its last comment is its output, and it leaves its nodes running. */
const homeExample = (): Example => {
  const code = blocksOf('website/index.md').find(({ language }) => language === 'ts')?.code ?? '';
  return {
    name: 'home',
    example: `${code}await Promise.all([a.stop(), b.stop(), c.stop()]);\n`,
    output: code.slice(code.lastIndexOf('// ') + 3),
  };
};

const { files, topics } = readApiGuide();

/** The examples of the API reference and the home page. */
export const API_EXAMPLES: readonly Example[] = [homeExample(), ...topics.flatMap(({ functions }) => functions)];

/** The sources by file name: `example-NAME.ts` for each example, and the modules that they import. */
export const API_SOURCES: readonly (readonly [file: string, code: string])[] = [
  ...files,
  ...API_EXAMPLES.map(({ name, example }) => [`example-${name}.ts`, example] as const),
].map(([file, code]) => [file, withPackagesOfClone(code)]);
