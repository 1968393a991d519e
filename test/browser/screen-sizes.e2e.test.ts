import type { Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { playground } from './page.js';
import { CRAMPED_SIZES, expectToFit, expectUsablePanel, overflowingLines, resize, SIZES } from './sizes.js';

const open = playground();

const node = (page: Page, id: string) => page.getByRole('button', { name: new RegExp(`^node ${id}:`) });
const step = (page: Page) => page.getByRole('button', { name: 'one step' });

/** Returns the accessible name of the focused element. */
const focused = (page: Page): Promise<string> =>
  page.evaluate(() => document.activeElement?.getAttribute('aria-label') ?? document.activeElement?.textContent ?? '');

/** Returns how long each of the next `count` sets of message arrows stays on screen, in ms. */
const arrowDurations = (page: Page, count: number): Promise<readonly number[]> =>
  page.evaluate(
    (wanted) =>
      new Promise<number[]>((done) => {
        const durations: number[] = [];
        let [seen, since] = ['', 0];
        const onFrame = (now: number): void => {
          const marks = [...document.querySelectorAll('.mark:has(.way)')].map((mark) => mark.outerHTML).join();
          if (marks !== seen) {
            if (seen !== '' && since > 0) durations.push(now - since);
            [seen, since] = [marks, now];
          }
          if (durations.length < wanted) requestAnimationFrame(onFrame);
          else done(durations);
        };
        requestAnimationFrame(onFrame);
      }),
    count,
  );

/** Returns the distance in px between each message and its label, unless a line joins them. */
const labelDistances = (page: Page): Promise<readonly number[]> =>
  page.locator('.mark:has(.kind):not(:has(.leash))').evaluateAll((marks) =>
    marks.map((mark) => {
      const [shape, name] = ['.shape', '.kind'].map((part) => (mark.querySelector(part) as Element).getBoundingClientRect()) as [
        DOMRect,
        DOMRect,
      ];
      const between = (from: number, to: number, start: number, end: number): number => Math.max(0, start - to, from - end);
      return Math.hypot(between(shape.left, shape.right, name.left, name.right), between(shape.top, shape.bottom, name.top, name.bottom));
    }),
  );

describe.each(SIZES)('on %s', (_, viewport) => {
  test('the back button returns to the previous lesson, also from a custom simulation, and the title links to the start page', async () => {
    const { page, problems } = await open('#decision', { viewport });
    await page.getByText('1/5').waitFor();
    await page.getByLabel('lesson').selectOption('promise');
    await page.getByText('1/4').waitFor();
    await page.goBack();
    await page.getByText('1/5').waitFor();
    await node(page, 'b').click();
    await page.getByRole('button', { name: 'crash' }).click();
    await page.getByText('You changed the scenario: node b crashes.').waitFor();
    await page.goBack();
    await page.getByText('1/5').waitFor();
    await page.evaluate(() => location.assign('#highest'));
    await page.getByText('1/6').waitFor();
    await page.getByRole('link', { name: 'Synod playground' }).click();
    await page.getByRole('heading', { name: 'Make these machines disagree.' }).waitFor();
    await page.goBack();
    await page.getByText('1/6').waitFor();
    expect(problems).toEqual([]);
  });

  test('with reduced motion, arrows stay long enough to be read', async () => {
    const { page } = await open('#decision', { viewport, reducedMotion: 'reduce' });
    await page.getByText('1/5').waitFor();
    await page.getByRole('button', { name: 'continue' }).click();
    await page.getByText('2/5').waitFor();
    const [[ms]] = await Promise.all([arrowDurations(page, 1), page.getByRole('button', { name: 'continue' }).click()]);
    expect(ms).toBeGreaterThan(1500);
  });

  test('a popover opened by keyboard takes the focus, and Escape closes it and restores the focus', async () => {
    const { page, problems } = await open('#decision', { viewport });
    await page.getByText('1/5').waitFor();
    await page.getByText('more', { exact: true }).press('Enter');
    await expect.poll(() => focused(page)).toBe('copy link');
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'copy link' }).waitFor({ state: 'hidden' });
    expect(await focused(page)).toBe('more');
    await node(page, 'a').press('Enter');
    await expect.poll(() => focused(page)).toBe('value to propose');
    await page.keyboard.press('Escape');
    await page.getByLabel('value to propose').waitFor({ state: 'detached' });
    expect(await focused(page)).toMatch(/^node a:/);
    expect(problems).toEqual([]);
  });

  test('text is large enough, labels stay near their messages, and nothing is wider than the page', async () => {
    const { page, problems } = await open('#promise', { viewport });
    await page.getByText('1/4').waitFor();
    await expectToFit(page);
    let names = 0;
    while (await step(page).isEnabled()) {
      // A pending step may have reached the end and disabled the button, and `click()` would then wait forever.
      await step(page).evaluate((button: HTMLElement) => button.click());
      const found = await labelDistances(page);
      names += found.length;
      expect(Math.max(0, ...found)).toBeLessThan(20);
    }
    expect(names).toBeGreaterThan(10);
    await expectToFit(page);
    expect(problems).toEqual([]);
  });
});

test('on cramped screens, the panels can be used, and long values stay within their cards', async () => {
  const { page, problems } = await open('#break-quorum');
  for (const [id, text] of [
    ['a', 'cappuccino'],
    ['c', 'W'.repeat(20)],
  ] as const) {
    await node(page, id).click();
    await page.getByLabel('value to propose').fill(text);
    await page.getByLabel('value to propose').press('Enter');
  }
  await page.getByText('Two values are chosen:').waitFor();
  await page.getByText('more', { exact: true }).click();
  for (const viewport of CRAMPED_SIZES) {
    await resize(page, viewport);
    expect((await page.locator('.picture').first().boundingBox())?.height).toBeLessThan(viewport.height);
    expect(await overflowingLines(page)).toEqual([]);
    await expectUsablePanel(page, node(page, 'b').first());
    await expectUsablePanel(page, page.getByRole('button', { name: 'link between a and c' }).first());
    await expectToFit(page);
  }
  expect(problems).toEqual([]);
});
