import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

/** Runs `body` beside a node with an in-memory database and a budget of 128 MiB, and returns its result. `shell` prepares the process. */
const resultOf = async (body: string, shell = 'true'): Promise<unknown> => {
  const program = `
    import { colocated, memoryBudget, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';
    import { NativeMemory } from '@synod/core/internal';
    import { sqliteDatabase } from '@synod/sqlite';
    const [shop, MIB] = [sqliteDatabase(), 2 ** 20];
    const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), memoryBudget(128 * MIB), shop];
    const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts);
    const execute = (sql) => node.of(shop).execute(sql, [], { deadline: 60_000 });
    const codeOf = (sql) => execute(sql).then(() => 'done', ({ code }) => code);
    await execute('CREATE TABLE files (content)');
    await execute('CREATE TABLE t (x)');
    await execute('INSERT INTO t VALUES ' + Array.from({ length: 100 }, (_, x) => '(' + x + ')'));
    console.log(JSON.stringify(await (async () => { ${body} })()));
    await node.stop();`;
  const args = ['-c', `${shell} && exec "$@"`, 'sh', process.execPath, '--input-type=module', '-e', program];
  return JSON.parse((await promisify(execFile)('sh', args, { cwd: new URL('.', import.meta.url) })).stdout);
};

test('an in-memory database refuses inserts at the budget, and accepts them again after a deletion', async () => {
  const result = await resultOf(`
    const INSERT = 'INSERT INTO files VALUES (zeroblob(8 << 20))';
    let rows = 0;
    while (rows < 40 && (await codeOf(INSERT)) === 'done') rows++;
    const { usedBytes } = node.status().memory;
    // The margin keeps the node full if its heap shrinks.
    globalThis.margin = Object.assign(new NativeMemory(), { bytes: 16 * MIB });
    const together = await Promise.all([INSERT, 'DELETE FROM files WHERE rowid > 2'].map(codeOf));
    await execute('SELECT 1');
    return { rows, isCounted: usedBytes > rows * 8 * MIB, together, afterwards: await codeOf(INSERT) };`);
  expect(result).toEqual({
    rows: expect.toSatisfy((rows) => rows > 2 && rows <= 17),
    isCounted: true,
    together: ['OVERLOADED', 'done'],
    afterwards: 'done',
  });
});

test('far above the budget, an insert is refused as overload too', async () => {
  const result = await resultOf(`
    globalThis.margin = Object.assign(new NativeMemory(), { bytes: 256 * MIB });
    while (!node.status().memory.isFull) await new Promise(setImmediate);
    return [await codeOf('INSERT INTO files VALUES (zeroblob(8 << 20))'), await codeOf('DELETE FROM t')];`);
  expect(result).toEqual(['OVERLOADED', 'done']);
});

test('writes that wait take at most an eighth of the budget', async () => {
  const result = await resultOf(`
    const insert = () => node.of(shop).execute('REPLACE INTO files (rowid, content) VALUES (1, ?)', [new Uint8Array(MIB / 2)], { deadline: 60_000 });
    const codes = await Promise.all(Array.from({ length: 40 }, () => insert().then(() => 'done', ({ code }) => code)));
    return [codes.lastIndexOf('done') + 1, [...new Set(codes)]];`);
  expect(result).toEqual([31, ['done', 'OVERLOADED']]);
});

test('a statement that would grow an in-memory database far beyond the budget only fails', async () => {
  const result = await resultOf(`
    const error = await execute('INSERT INTO files SELECT zeroblob(1 << 20) FROM t a, t b WHERE a.x < 5').catch((error) => error);
    return [error.code, error.message, await codeOf('INSERT INTO files VALUES (1)'), (await execute('SELECT * FROM files')).values];`);
  expect(result).toEqual(['SQLITE_FULL', expect.stringContaining('memory budget'), 'done', [[1]]]);
});

test.runIf(process.platform === 'linux')('a read that runs out of memory right after a write only fails', async () => {
  const body = `
    await execute('INSERT INTO files VALUES (1)');
    const code = await codeOf('SELECT zeroblob(100 << 20) || a.x FROM t a, t b ORDER BY random()');
    return [code, await codeOf('INSERT INTO files VALUES (2)'), (await execute('SELECT * FROM files')).values];`;
  expect(await resultOf(body, 'ulimit -d 700000')).toEqual(['SQLITE_NOMEM', 'done', [[1], [2]]]);
});
