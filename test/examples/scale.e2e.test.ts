import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const program = fileURLToPath(new URL('../../examples/scale/dist/main.js', import.meta.url));
const figure = /([a-z+]+) ([\d.]+) µs/g;

test('the busiest process of each kind bounds what machines of their own can do', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [program, '0.5']);
  expect([...stdout.matchAll(/(\d) processes:/g)].map(([, count]) => count)).toEqual(['3', '5', '7', '9']);
  const measured = [...stdout.matchAll(/a (write|read): (.*); bound: ([\d,]+) a second/g)];
  expect(measured.map(([, kind]) => kind)).toEqual(Array.from({ length: 4 }, () => ['write', 'read']).flat());
  for (const [, , costs, bound] of measured) {
    const busiest = Math.max(...[...costs!.matchAll(figure)].map(([, , µs]) => Number(µs)));
    expect(Number(bound!.replaceAll(',', '')) / (1e6 / busiest)).toBeCloseTo(1, 0);
  }
}, 490_000);
