import type { Page } from 'playwright-core';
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
