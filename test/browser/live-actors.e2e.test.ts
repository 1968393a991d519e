import { DurableActor, durableActors } from '@synod/durable-actors';
import { expect, onTestFinished, test } from 'vitest';
import { threeNodes } from '../operator/nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { startBrowser, visit } from './page.js';

const TOKEN = 'token-of-the-test';
const MARKUP = '<b>bold</b>';

class Order extends DurableActor {
  state = { note: '' };
  pay() {
    this.state.note = MARKUP;
    this.send(Order, this.key).charge();
  }
  charge() {
    throw new Error(`declined ${MARKUP}`);
  }
}

test('the live page looks up an actor and lists dead letters with the token, and shows stored markup as text', async () => {
  const part = durableActors({ actors: { Order }, maxAttempts: 1 });
  const { node, url } = await threeNodes({ token: TOKEN }, { besides: () => [part] });
  await node('a').of(part).Order('o-17', LONG_DEADLINE).pay();
  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  const { page, problems } = await visit(await browser.newPage(), `${url('a')}/#group=actors`);
  await page.getByText('Group actors has 1 dead letter').waitFor();

  await page.getByText('Actors and dead letters').click();
  await page.getByRole('button', { name: 'List dead letters' }).click();
  await page.getByText('The token is missing or wrong').waitFor();
  await page.getByLabel('Token').fill(TOKEN);
  await page.getByRole('button', { name: 'List dead letters' }).click();
  await page.getByRole('cell', { name: `METHOD_THREW: declined ${MARKUP}` }).waitFor();

  await page.getByLabel('Class').fill('Order');
  await page.getByLabel('Key').fill('o-17');
  await page.getByRole('button', { name: 'Look up' }).click();
  await page.getByRole('cell', { name: `{"note":"${MARKUP}"}` }).waitFor();
  expect(await page.locator('.actor-inspector b').count()).toBe(0);
  expect(problems).toEqual([]);
});
