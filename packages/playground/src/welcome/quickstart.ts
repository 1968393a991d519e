import source from '../../../../examples/quickstart/src/main.ts?raw';

/** The source of the quickstart, with type annotations stripped so that browsers can run it. */
const whole = source.replace(/(\w): (?:number|string)\b/g, '$1');

/** The offsets of the first and last `console.log` call in the quickstart's source, at which it is split into three parts. */
const [first, last] = [whole.indexOf('console.log'), whole.lastIndexOf('console.log')];
const end = whole.indexOf('\n', last);

/** The source of the quickstart in three parts: the setup, the calls, and the rest. */
export const QUICKSTART = {
  before: whole.slice(0, first).trim(),
  calls: whole.slice(first, end).trim(),
  after: whole.slice(end).trim(),
};
