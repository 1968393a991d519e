import { expect, test } from 'vitest';
import { playground, SLOW_POLL } from './page.js';
import { expectToFit, resize, SIZES } from './sizes.js';

const open = playground();

test('the example is compared at once, and one sentence that is in view on every screen summarizes the result', async () => {
  const { page, problems } = await open('regions.html');
  const result = page.getByText(/is fastest: a write takes \d+ ms on average/);
  await result.waitFor();
  await expect.poll(() => page.getByRole('list', { name: 'average write latency' }).getByRole('listitem').count(), SLOW_POLL).toBe(5);
  for (const [screen, viewport] of SIZES) {
    await resize(page, viewport);
    const { y, height } = (await result.boundingBox()) ?? { y: -1, height: 0 };
    expect(y >= 0 && y + height <= viewport.height, screen).toBe(true);
    await expectToFit(page);
  }
  expect(problems).toEqual([]);
});

test('the user enters regions, sees their write latencies, stops the comparison, and gets the program and a link', async () => {
  const { page, problems } = await open('regions.html');
  await page.getByLabel('add a region').selectOption('Virginia');
  await page.getByRole('button', { name: 'remove Dublin' }).click();
  await page.getByLabel('writes per second in Virginia').fill('50');
  await page.getByLabel('writes per second in Virginia').press('Tab');
  const row = page.getByRole('row', { name: /^Multi-Paxos \(leader in Virginia\)/ });
  await row.waitFor();
  const [paris, frankfurt, virginia] = (await row.getByRole('cell').allTextContents()).map(Number.parseFloat) as [number, number, number];
  expect(virginia).toBeGreaterThan(90);
  expect(Math.min(paris, frankfurt)).toBeGreaterThan(180);
  await page.getByRole('button', { name: 'stop' }).click();
  await page.getByRole('button', { name: 'compare again' }).waitFor();
  await page.getByLabel('protocol of the program').selectOption('Multi-Paxos (leader in Virginia)');
  await page.getByText("election(() => ['virginia', 'paris', 'frankfurt'])").waitFor();
  const other = await open(page.url());
  expect(await other.page.getByLabel('writes per second in Virginia').inputValue()).toBe('50');
  expect([...problems, ...other.problems]).toEqual([]);
});

test.each([
  ['five around the world', 8, 'write quorum of 2'],
  ['three zones of one region', 6, 'Speculative Paxos'],
])('the example "%s" has %i results, one of them for "%s"', async (example, count, protocol) => {
  const { page, problems } = await open('regions.html');
  await page.getByLabel('example').selectOption(example);
  const results = page.getByRole('list', { name: 'average write latency' }).getByRole('listitem');
  await expect.poll(() => results.count(), SLOW_POLL).toBe(count);
  expect(await results.filter({ hasText: protocol }).count()).toBe(1);
  expect(problems).toEqual([]);
});

test('the back button undoes the last edit, and the title links to the home page', async () => {
  const { page, problems } = await open('');
  await page.getByRole('link', { name: 'which protocol suits your regions' }).click();
  await page.getByLabel('example').selectOption('three zones of one region');
  await page
    .getByRole('row', { name: /leader in zone/ })
    .first()
    .waitFor();
  // These results must not appear under the names of the previous example, even for one frame.
  const shown = await page.evaluateHandle(() => {
    const counts: number[] = [];
    new MutationObserver(() => {
      if (document.querySelector('[aria-label="remove Dublin"]') !== null) counts.push(document.querySelectorAll('.bars li').length);
    }).observe(document.body, { subtree: true, childList: true, attributes: true });
    return counts;
  });
  await page.goBack();
  await page.getByRole('button', { name: 'remove Dublin' }).waitFor();
  expect(await shown.evaluate(([first]) => first)).toBe(0);
  await page.getByRole('button', { name: 'remove Dublin' }).click();
  await page.getByRole('button', { name: 'remove Dublin' }).waitFor({ state: 'detached' });
  await page.goBack();
  await page.getByLabel('writes per second in Dublin').waitFor();
  await page.evaluate(() => {
    location.hash = '#Tokyo:5,Sydney:5;100;5';
  });
  await page.getByLabel('writes per second in Tokyo').waitFor();
  await page.getByRole('link', { name: 'Synod playground' }).click();
  await page.getByRole('link', { name: 'which protocol suits your regions' }).waitFor();
  expect(problems).toEqual([]);
});
