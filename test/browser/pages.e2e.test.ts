import type { Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { playground } from './page.js';
import { fits, SIZES } from './sizes.js';

const open = playground();

const node = (page: Page, id: string) => page.getByRole('button', { name: new RegExp(`^node ${id}:`) });
const step = (page: Page) => page.getByRole('button', { name: 'one step' });

/** What has the focus, by its name. */
const focused = (page: Page): Promise<string> =>
  page.evaluate(() => document.activeElement?.getAttribute('aria-label') ?? document.activeElement?.textContent ?? '');

/** For how many ms each picture of the messages stands that has some, until `count` have been seen. */
const standing = (page: Page, count: number): Promise<readonly number[]> =>
  page.evaluate(
    (most) =>
      new Promise<number[]>((done) => {
        const lasts: number[] = [];
        let [seen, since] = ['', 0];
        const look = (now: number): void => {
          const marks = [...document.querySelectorAll('.mark:has(.way)')].map((mark) => mark.outerHTML).join();
          if (marks !== seen) {
            if (seen !== '' && since > 0) lasts.push(now - since);
            [seen, since] = [marks, now];
          }
          if (lasts.length < most) requestAnimationFrame(look);
          else done(lasts);
        };
        requestAnimationFrame(look);
      }),
    count,
  );

/** px between each message and its name, unless a line joins them. */
const apart = (page: Page): Promise<readonly number[]> =>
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
  test('one goes back to the lesson before, also from a history of one’s own, and home by the title', async () => {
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

  test('the focus moves into what opens by keyboard; Escape closes that, and leads back', async () => {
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

  test('where motion is to be reduced, arrows stay as long as one needs to read them', async () => {
    const { page } = await open('#decision', { viewport, reducedMotion: 'reduce' });
    await page.getByText('1/5').waitFor();
    await page.getByRole('button', { name: 'continue' }).click();
    await page.getByText('2/5').waitFor();
    const [[ms]] = await Promise.all([standing(page, 1), page.getByRole('button', { name: 'continue' }).click()]);
    expect(ms).toBeGreaterThan(1500);
  });

  test('text is large enough, names stay at their messages, and nothing is wider than the page', async () => {
    const { page, problems } = await open('#promise', { viewport });
    await page.getByText('1/4').waitFor();
    await fits(page);
    let names = 0;
    while (await step(page).isEnabled()) {
      // A step that has waited for the nodes may just have come to the end.
      await step(page).evaluate((button: HTMLElement) => button.click());
      const found = await apart(page);
      names += found.length;
      expect(Math.max(0, ...found)).toBeLessThan(20);
    }
    expect(names).toBeGreaterThan(10);
    await fits(page);
    expect(problems).toEqual([]);
  });
});
