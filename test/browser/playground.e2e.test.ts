import { LESSONS } from '@synod/playground/lessons';
import type { ElementHandle, Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { playground } from './page.js';

const open = playground();

const node = (page: Page, id: string) => page.getByRole('button', { name: new RegExp(`^node ${id}:`) });
const step = (page: Page) => page.getByRole('button', { name: 'one step' }).click();

/** Opens the menu of advanced controls. */
const more = (page: Page) => page.getByText('more', { exact: true }).click();

/** Steps until the caption contains `text`. The check and the click are atomic, because a step that waits for the worker can end at any time. */
const stepUntil = async (page: Page, text: string): Promise<void> => {
  const button = (await page.getByRole('button', { name: 'one step' }).elementHandle()) as ElementHandle<HTMLElement>;
  await page.waitForFunction(([step, wanted]) => document.querySelector('.caption')?.textContent?.includes(wanted) || step.click(), [
    button,
    text,
  ] as const);
};

test('a lesson can be stepped to its end, and shows the chosen value', async () => {
  const { page, problems } = await open();
  await stepUntil(page, '5/5');
  await page.getByText(LESSONS[0]?.captions.at(-1)?.text as string).waitFor();
  expect(await node(page, 'a').textContent()).toContain('● tea');
  await page.getByText('End of the lesson.').waitFor();
  expect(await page.getByRole('button', { name: 'one step' }).isDisabled()).toBe(true);
  await page.getByRole('button', { name: 'next lesson' }).click();
  await stepUntil(page, '4/4');
  await page.getByRole('button', { name: 'explore freely' }).click();
  await page.getByLabel('lesson').getByText('custom simulation').waitFor({ state: 'attached' });
  expect(await page.getByRole('button', { name: 'one step' }).isEnabled()).toBe(true);
  expect(problems).toEqual([]);
});

test('a caption says so once the picture is past the moment that it describes', async () => {
  const { page, problems } = await open();
  const note = page.getByText('The picture now shows a later moment.');
  await stepUntil(page, '4/5');
  expect(await note.count()).toBe(0);
  await step(page);
  await note.waitFor();
  expect(problems).toEqual([]);
});

test('a link copied in a lesson opens its step, and the notice hides no caption and disappears', async () => {
  const { page, problems } = await open('#highest');
  await stepUntil(page, '3/6');
  const caption = page.getByText(LESSONS[2]?.captions[2]?.text as string);
  await more(page);
  await page.getByRole('button', { name: 'copy link' }).click();
  const notice = page.getByText('opens this step of the lesson');
  await notice.waitFor();
  await caption.waitFor();
  expect(await page.locator('.cell.chosen').count()).toBe(2);
  const other = await open(new URL(page.url()).hash);
  await other.page.getByText('3/6').waitFor();
  await step(page);
  await notice.waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'back', exact: true }).click();
  await caption.waitFor();
  expect([...problems, ...other.problems]).toEqual([]);
});

test('acting on a node starts a custom simulation, which its link reproduces', async () => {
  const { page, problems } = await open('#leader-dies');
  await node(page, 'b').click();
  await page.getByRole('button', { name: 'crash' }).click();
  await page.getByRole('button', { name: 'node b: down' }).waitFor();
  await node(page, 'c').click();
  await page.getByLabel('value to propose').fill('lemon');
  await page.getByRole('button', { name: 'propose', exact: true }).click();
  await page.getByLabel('speed').fill('5');
  // Playback stops when the client receives its reply.
  await page.getByRole('button', { name: 'play', exact: true }).click();
  await expect.poll(() => node(page, 'a').textContent()).toMatch(/◆ \d+ lemon/);
  await more(page);
  await page.getByRole('button', { name: 'copy link' }).click();
  await page.waitForURL(/#.{50}/);
  const other = await open(new URL(page.url()).hash);
  await other.page.getByRole('button', { name: 'node b: down' }).waitFor();
  await other.page
    .getByText(/◆ \d+ lemon/)
    .first()
    .waitFor();
  expect([...problems, ...other.problems]).toEqual([]);
});

test('a link can be selected by keyboard and cut in one direction', async () => {
  const { page, problems } = await open('#leader-dies');
  await page.getByRole('button', { name: 'link between a and b' }).press('Enter');
  await page.getByRole('group', { name: 'a → b' }).getByLabel('cut').check();
  await page.getByRole('button', { name: 'link between a and b; from a to b ✂ cut', exact: true }).waitFor();
  await page.getByRole('group', { name: 'both directions' }).getByLabel('cut').check();
  await page.getByRole('button', { name: 'from b to a ✂ cut' }).waitFor();
  const other = await open(page.url());
  await other.page.getByRole('button', { name: 'from b to a ✂ cut' }).waitFor();
  await page.getByRole('group', { name: 'both directions' }).getByLabel('cut').uncheck();
  await page.getByRole('button', { name: 'link between a and b', exact: true }).waitFor();
  expect(problems).toEqual([]);
});

test('the panel of a link closes with Escape and with its button, and Space opens it', async () => {
  const { page, problems } = await open('#leader-dies');
  const [link, panel] = [page.getByRole('button', { name: 'link between a and b' }), page.getByRole('group', { name: 'a → b' })];
  await link.click();
  await panel.waitFor();
  await page.keyboard.press('Escape');
  await panel.waitFor({ state: 'detached' });
  await link.press('Space');
  await page.getByRole('button', { name: 'close' }).click();
  await panel.waitFor({ state: 'detached' });
  expect(problems).toEqual([]);
});

test('a reload restores the step of a lesson, and the present of a custom simulation', async () => {
  const { page, problems } = await open('#highest');
  await stepUntil(page, '2/6');
  await page.reload();
  await page.getByText('2/6').waitFor();
  await node(page, 'b').click();
  await page.getByRole('button', { name: 'crash' }).click();
  await page.getByRole('button', { name: 'node b: down' }).waitFor();
  await page.getByRole('button', { name: 'back', exact: true }).click();
  const time = (): Promise<string> => page.locator('.time input').inputValue();
  await page.getByRole('button', { name: 'play', exact: true }).waitFor();
  const before = await time();
  await page.reload();
  await expect.poll(time).toBe(before);
  await page.getByText('This is a custom simulation.').waitFor();
  expect(problems).toEqual([]);
});

test('the user can select quorums, and unsafe ones are refused with an explanation', async () => {
  const { page, problems } = await open('#fast');
  await more(page);
  await page.getByLabel('protocol').selectOption('synod');
  await page.getByRole('combobox', { name: 'nodes', exact: true }).selectOption('4');
  await page.getByRole('combobox', { name: 'quorums', exact: true }).selectOption('grid');
  await page.getByText('the promises of a+c or b+d').waitFor();
  await page.getByRole('combobox', { name: 'quorums', exact: true }).selectOption('by number');
  await page.getByRole('combobox', { name: 'promises', exact: true }).selectOption('2');
  await page
    .getByText(
      'the promises of a, b and the votes of c, d have no node in common; 2 promises and 2 votes must together be more than the 4 acceptors',
    )
    .waitFor();
  await page.getByRole('combobox', { name: 'votes', exact: true }).selectOption('3');
  await page.getByText('the promises of any 2 of 4, a decision the votes of any 3 of 4').waitFor();
  expect(problems).toEqual([]);
});

test('the focus stays in the caption when an answer button disappears, and the keys still work', async () => {
  const { page, problems } = await open();
  await page.getByRole('button', { name: 'no', exact: true }).press('Enter');
  await page.getByText('2/5').waitFor();
  await page.getByRole('button', { name: 'continue' }).waitFor();
  expect(await page.locator('.caption:focus-within').count()).toBe(1);
  await page.keyboard.press('Space');
  await page.getByText('3/5').waitFor();
  await page.keyboard.press('Tab');
  expect(await page.locator('.answers button:focus').count()).toBe(1);
  expect(problems).toEqual([]);
});

test('Space plays to the next caption, and the left arrow key steps back', async () => {
  const { page } = await open();
  const time = async (): Promise<number> => Number(await page.locator('.time input').inputValue());
  await page.getByText('1/5').waitFor();
  // The page sets its title after it has added the keyboard listener.
  await expect.poll(() => page.title()).toContain(LESSONS[0]?.title);
  for (const caption of ['2/5', '3/5']) {
    await page.keyboard.press('Space');
    await page.getByText(caption).waitFor();
    await page.getByRole('button', { name: 'continue' }).waitFor();
  }
  const there = await time();
  await page.keyboard.press('ArrowLeft');
  await expect.poll(time).toBeLessThan(there);
});

test.each([
  ['a laptop', { width: 1366, height: 650 }],
  ['a phone', { width: 390, height: 844 }],
])(
  'on %s the "continue" button keeps its position throughout a lesson, and the caption stays in view after scrolling',
  async (_, viewport) => {
    const { page, problems } = await open('#leader-dies', { viewport });
    const lesson = LESSONS.find(({ id }) => id === 'leader-dies') as (typeof LESSONS)[number];
    const button = page.getByRole('button', { name: 'continue' });
    await page.mouse.wheel(0, 400);
    const positions = new Set<string>();
    for (const [i, { text }] of lesson.captions.entries()) {
      // The lesson opens with the first caption.
      if (i > 0) await button.click();
      await page.getByText(text).waitFor();
      const { x, y } = (await page.locator('.play').boundingBox()) ?? { x: -1, y: -1 };
      positions.add(`${x} ${y}`);
      const caption = await page.locator('.caption').boundingBox();
      expect((caption?.y ?? -1) >= 0 && (caption?.y ?? 0) + (caption?.height ?? 0) < viewport.height).toBe(true);
    }
    expect(positions.size).toBe(1);
    await page.getByText('End of the lesson.').waitFor();
    expect(problems).toEqual([]);
  },
);

test('a lesson also plays with reduced motion', async () => {
  const { page } = await open('#promise', { reducedMotion: 'reduce' });
  await node(page, 'a').waitFor();
  const seen = await page.evaluateHandle(() => {
    const positions = new Set<string>();
    const note = () => positions.add([...document.querySelectorAll('.mark')].map((mark) => mark.getAttribute('transform')).join());
    new MutationObserver(note).observe(document.body, { subtree: true, childList: true, attributes: true });
    return positions;
  });
  for (const caption of ['2/4', '3/4', '4/4']) {
    await page.getByRole('button', { name: 'continue' }).click();
    await page.getByText(caption).waitFor();
  }
  expect(await seen.evaluate(({ size }) => size)).toBeGreaterThan(3);
});

test.each([
  ['a laptop', { width: 1366, height: 650 }],
  ['a phone', { width: 390, height: 844 }],
])('five nodes are in view on %s, with the caption and the controls', async (_, viewport) => {
  const { page, problems } = await open('#fast', { viewport });
  await page.getByText('1/5').waitFor();
  for (const part of [node(page, 'a'), node(page, 'c'), node(page, 'd'), page.locator('.caption'), page.locator('.play')]) {
    const { y, height } = (await part.boundingBox()) ?? { y: -1, height: 0 };
    expect(y >= 0 && y + height <= viewport.height).toBe(true);
  }
  expect(problems).toEqual([]);
});

test.each([
  [320, 568],
  [375, 667],
  [667, 375],
])('on a phone of %i by %i, each lesson shows its caption and its whole picture', async (width, height) => {
  const { page, problems } = await open('#decision', { viewport: { width, height } });
  for (const { id, captions } of LESSONS) {
    await page.getByLabel('lesson').selectOption(id);
    await page.getByText(captions[0]?.text as string).waitFor();
    const [caption, picture] = await page
      .locator('.caption, .picture')
      .evaluateAll((all) => all.map((each) => each.getBoundingClientRect().toJSON()));
    expect(caption.bottom <= picture.top || caption.left >= picture.right, id).toBe(true);
    expect(Math.max(caption.bottom, picture.bottom), id).toBeLessThanOrEqual(height);
    expect((await node(page, 'a').boundingBox())?.width, id).toBeGreaterThan(75);
  }
  expect(problems).toEqual([]);
});

test('internal entries are grey, and leaving a lesson does not attribute its actions to the user', async () => {
  const { page } = await open('#members');
  await stepUntil(page, '5/5');
  expect(await node(page, 'a').locator('.cell', { hasText: 'settled' }).getAttribute('style')).toContain('--faint');
  await page.getByRole('button', { name: 'explore freely' }).click();
  await page.getByRole('button', { name: 'back to the lesson' }).waitFor();
  expect(await page.locator('.caption').textContent()).not.toContain('You changed');
  await node(page, 'a').click();
  await page.getByLabel('value to propose').fill('barrier');
  expect(await page.locator('input:invalid').count()).toBe(1);
});

test('a register has no leader, and its second value is not marked as a disagreement', async () => {
  const { page } = await open();
  await more(page);
  await page.getByLabel('protocol').selectOption('register');
  await page.getByLabel('speed').press('End');
  for (const [id, text] of [
    ['a', 'tea'],
    ['b', 'milk'],
  ] as const) {
    await node(page, id).click();
    await page.getByLabel('value to propose').fill(text);
    await page.getByLabel('value to propose').press('Enter');
    await node(page, id).getByText(`${text} is written`, { exact: true }).waitFor();
  }
  expect(await page.locator('.picture').textContent()).not.toMatch(/≠|follow/);
});

test('the page fits a phone, and reports an invalid link', async () => {
  const { page, problems } = await open('#nonsense', { viewport: { width: 390, height: 800 } });
  await page.getByText('this link is incomplete or damaged').waitFor();
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
  expect(problems).toEqual([]);
});

test('the counterexample for a disabled rule shows two chosen values, the message and the rule; with the rule, one value', async () => {
  const { page, problems } = await open('#break-value');
  await page.getByRole('button', { name: 'find a way to break it' }).click();
  const broken = page.getByText('Two values are chosen:');
  while ((await broken.count()) === 0) {
    const steps = await page.getByText(/^Step \d/).count();
    await page.getByRole('button', { name: 'continue' }).click();
    await page.getByRole('button', { name: 'continue' }).waitFor();
    expect(steps).toBeLessThanOrEqual(1);
  }
  await page
    .getByText(
      'tea by a and b in step 5 (deliver “accept 1.a” from a to b), and coffee by b and c in step 8 (deliver “accept 1.c” from c to b)',
    )
    .waitFor();
  await page.getByText('Disabled rule: If the promises report votes').waitFor();
  expect(await page.locator('.stage .cell.chosen').allTextContents()).toEqual([
    expect.stringContaining('tea'),
    expect.stringContaining('coffee'),
    expect.stringContaining('coffee'),
  ]);
  const whole = page.getByRole('region', { name: 'the same steps with all rules' });
  await whole.getByText('Only tea is chosen.').waitFor();
  await whole.getByText('it explored all 1,508 states').waitFor();
  expect(await whole.locator('.cell').allTextContents()).toEqual(Array(3).fill(expect.stringContaining('tea')));
  await whole.getByRole('button', { name: 'try it yourself' }).click();
  await page.getByText('All rules are enabled.').waitFor();
  expect(problems).toEqual([]);
});

test('the user breaks Paxos in two steps if one acceptor is a quorum', async () => {
  const { page, problems } = await open('#break-quorum');
  for (const id of ['a', 'c']) {
    await node(page, id).click();
    await page.getByRole('button', { name: 'propose', exact: true }).click();
  }
  await page.getByText('tea by a in step 1 (a client proposes tea at a), and coffee by c in step 2').waitFor();
  await page.reload();
  await page.getByText('Two values are chosen:').waitFor();
  // The history keeps the attempt.
  await page.getByRole('button', { name: 'start over' }).click();
  await page.getByText('Try to get two values chosen').waitFor();
  await page.goBack();
  await page.getByText('Two values are chosen:').waitFor();
  expect(problems).toEqual([]);
});

test('free play explains why nothing can be decided', async () => {
  const { page, problems } = await open('#leader-dies');
  for (const id of ['a', 'b']) {
    await node(page, id).click();
    await page.getByRole('button', { name: 'wipe disk' }).click();
  }
  await page.getByText('No quorum: a and b have lost their data.').waitFor();
  await node(page, 'c').click();
  await page.getByText('This is the last acceptor with its disk').waitFor();
  for (const name of ['wipe disk', 'replace']) expect(await page.getByRole('button', { name, exact: true }).isDisabled()).toBe(true);
  expect(problems).toEqual([]);
});

test('the lesson that introduces the log draws it, with the leader’s vote in the newest slot', async () => {
  const { page, problems } = await open('#leader-dies');
  const log = page.getByRole('table', { name: 'The log on each node' });
  await log.getByRole('row', { name: /^c leader .*milk.*tea/ }).waitFor();
  expect(await log.getByRole('cell', { name: 'tea' }).count()).toBe(1);
  expect(problems).toEqual([]);
});

test('an added node is shown as joining and then as a follower, and a removed node disappears', async () => {
  const { page, problems } = await open();
  await page.getByText('more', { exact: true }).click();
  await page.getByLabel('protocol').selectOption('multi-paxos');
  await page.getByRole('button', { name: 'add a node' }).click();
  await page.getByRole('button', { name: 'node d: joining' }).waitFor();
  await page.getByText('d joins').waitFor();
  await page.getByLabel('speed').fill('5');
  await page.getByRole('button', { name: 'node d: follower' }).waitFor();
  await page.getByRole('button', { name: /^node c:/ }).click();
  await page.getByRole('button', { name: 'remove', exact: true }).click();
  await expect.poll(() => page.getByRole('button', { name: /^node / }).count()).toBe(3);
  expect(problems).toEqual([]);
});
