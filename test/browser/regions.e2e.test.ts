import { expect, test } from 'vitest';
import { playground, SLOW_POLL } from './page.js';
import { expectToFit, resize, SIZES } from './sizes.js';

const open = playground();

test('the example is compared at once, and one sentence that is in view on every screen summarizes the result', async () => {
  const { page, problems } = await open('regions.html');
  const result = page.getByText(/(is|are) fastest: a write takes \d+ ms on average/);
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
  // Keys only move through the list until Enter.
  for (const key of ['ArrowDown', 'ArrowDown', 'v', 'i', 'Enter']) await page.getByLabel('add a region').press(key);
  await page.getByLabel('writes per second in Virginia').waitFor();
  expect(await page.locator('.places li').count()).toBe(4);
  await page.getByRole('button', { name: 'remove Dublin' }).click();
  await page.getByLabel('writes per second in Virginia').fill('50');
  await page.getByLabel('writes per second in Virginia').press('Tab');
  const row = page.getByRole('row', { name: /^Multi-Paxos \(leader in Virginia\)/ });
  await row.waitFor();
  const [paris, frankfurt, virginia] = (await row.getByRole('cell').allTextContents()).map(Number.parseFloat) as [number, number, number];
  // Among three nodes, each write takes one round trip across the Atlantic.
  expect(Math.min(paris, frankfurt, virginia)).toBeGreaterThan(90);
  expect(Math.max(paris, frankfurt, virginia)).toBeLessThan(130);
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

test('a rate above the limit is refused, and a renamed region gets its own round-trip times, asks for them, or keeps the entered ones', async () => {
  const { page, problems } = await open('regions.html');
  const enter = async (label: string, text: string): Promise<void> => {
    await page.getByLabel(label).fill(text);
    await page.getByLabel(label).press('Tab');
  };
  await page.getByLabel('writes per second in Paris').fill('80');
  // Results that arrive meanwhile must not overwrite the text.
  await page.getByText(/(is|are) fastest/).waitFor();
  await page.getByLabel('writes per second in Paris').press('Tab');
  await page.getByText('Enter a number from 0 to 50. The comparison still uses 5.').waitFor();
  await enter('name of region 1', 'Tokyo');
  await page.getByText('round-trip times: 10 to 240 ms').waitFor();
  await enter('name of region 1', 'Lagos');
  await page.getByText('Enter the round-trip time between Lagos and Paris, and 1 more.').waitFor();
  expect(await page.locator('.bars li').count()).toBe(0);
  for (const other of ['Paris', 'Frankfurt']) await enter(`round-trip time between Lagos and ${other}`, '90');
  await page.getByText('round-trip times: 10 to 90 ms').waitFor();
  await enter('name of region 1', 'paris');
  await page.getByText('Enter a name that no other region has.').waitFor();
  await enter('name of region 1', 'Abuja');
  expect(await page.getByLabel('round-trip time between Abuja and Paris').inputValue()).toBe('90');
  await page.locator('.bars li').first().waitFor();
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

test('a long name of a region neither squeezes the other columns nor widens the page', async () => {
  const { page } = await open(`regions.html#${['W', 'M', 'O'].map((letter) => `${letter.repeat(30)}:1`)};20,25,10;5`, {
    viewport: { width: 901, height: 700 },
  });
  const header = page.getByText('network frames', { exact: true });
  expect((await header.boundingBox())?.width).toBeGreaterThan(70);
  await expectToFit(page);
});
