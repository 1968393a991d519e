import type { Locator, Page } from 'playwright-core';
import { expect } from 'vitest';

export const PHONE = { width: 390, height: 844 } as const;

/** The viewports of typical screens. */
export const SIZES = [
  ['a phone', PHONE],
  ['a laptop', { width: 1366, height: 768 }],
  ['a projector', { width: 1920, height: 1080 }],
] as const;

/** Asserts that the page does not scroll horizontally, and that its font is large enough for the screen. */
export const expectToFit = async (page: Page): Promise<void> => {
  const { width, viewportWidth, fontSize } = await page.evaluate(() => ({
    width: document.documentElement.scrollWidth,
    viewportWidth: document.documentElement.clientWidth,
    fontSize: Number.parseFloat(getComputedStyle(document.body).fontSize),
  }));
  expect(width).toBeLessThanOrEqual(viewportWidth);
  expect(fontSize).toBeGreaterThanOrEqual(viewportWidth > 1800 ? 20 : 16);
};

/** Changes the viewport, and waits until the page has rendered at the new size. */
export const resize = async (page: Page, viewport: { readonly width: number; readonly height: number }): Promise<void> => {
  await page.setViewportSize(viewport);
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
};

/** The smallest screens, phones that are held sideways, and a wide, low window. */
export const CRAMPED_SIZES = [
  { width: 320, height: 320 },
  { width: 568, height: 320 },
  { width: 667, height: 375 },
  { width: 915, height: 412 },
  { width: 1920, height: 320 },
] as const;

/** Opens the panel of a node or link, asserts that it is readable and that each control can be reached, and closes it by a tap outside. */
export const expectUsablePanel = async (page: Page, opener: Locator): Promise<void> => {
  await opener.press('Enter');
  const panel = page.locator('.beside');
  const faults = await panel.evaluate((element) => {
    const { left, top, right, bottom, width } = element.getBoundingClientRect();
    const isCovered = (control: Element): boolean => {
      control.scrollIntoView({ block: 'nearest' });
      const box = control.getBoundingClientRect();
      return document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2) !== control;
    };
    return [
      (left < 0 || top < 0 || right > innerWidth || bottom > innerHeight) && 'off the screen',
      (width < 200 || element.scrollWidth > element.clientWidth) && 'too narrow',
      ...[...element.querySelectorAll('button, input')].filter(isCovered).map(({ outerHTML }) => outerHTML),
    ].filter(Boolean);
  });
  expect(faults, JSON.stringify(page.viewportSize())).toEqual([]);
  await page.mouse.click(2, 2);
  await panel.waitFor({ state: 'detached' });
};

/** Returns the lines of text that extend beyond their node's card. */
export const overflowingLines = (page: Page): Promise<readonly (string | null)[]> =>
  page
    .locator('.node text')
    .evaluateAll((lines) =>
      lines
        .filter(
          (line) => line.getBoundingClientRect().right > (line.closest('.node')?.querySelector('rect')?.getBoundingClientRect().right ?? 0),
        )
        .map(({ textContent }) => textContent),
    );
