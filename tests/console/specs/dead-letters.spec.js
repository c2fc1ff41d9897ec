import { post } from '../support/api.js';
import { confirmByName, expect, expectPage, follow, row, submit, test } from '../support/fixtures.js';

test('find a dead letter of the demo, edit it, redrive it and see it done', async ({ page, demo }) => {
  await page.goto(`${demo.url()}/dead-letters`);
  await follow(page, 'demo.payments');
  await page.getByRole('link', { name: 'Unknown currency' }).click();
  await expect(page.getByRole('link', { name: 'Show all reasons' })).toBeVisible();

  // The demo keeps adding letters, so only the opened page says which one was first.
  await page.getByRole('link', { name: 'Inspect' }).first().click();
  await expectPage(page, /^Dead letter #\d+$/);
  const title = await page.getByRole('heading', { level: 1 }).innerText();
  const letter = page.getByRole('link', { name: title.replace('Dead letter', 'Inspect'), exact: true });

  await submit(page, {}, 'Edit');
  const dialog = page.getByRole('dialog');
  const order = JSON.parse(await dialog.getByLabel('Value', { exact: true }).inputValue());
  expect(order.currency).toBe('EURO');
  await submit(dialog, { Value: JSON.stringify({ ...order, currency: 'EUR' }) }, 'Redrive edited copy');
  await expect(page.locator('.timeline strong').last()).toHaveText('Done');

  await page.goto(`${demo.url()}/topics/view?name=demo.shipments&key=${order.id}`);
  await expect(page.locator('td.key')).toHaveText([order.id]);
  await page.goto(`${demo.url()}/dead-letters/view?name=demo.payments`);
  await expect(page.getByRole('link', { name: 'Unknown currency' })).toBeVisible();
  await expect(letter).toHaveCount(0);
});

test('markup in keys, values, headers and reasons stays text through redrive and purge', async ({ page, cluster, logIn }) => {
  const markup = (what) => `"></textarea><img injected src=x onerror=alert('${what}')>`;
  const expectText = async (...parts) => {
    for (const part of parts) {
      await expect(page.locator('main')).toContainText(markup(part));
    }

    await expect(page.locator('[injected]')).toHaveCount(0);
  };
  await post(cluster, 'topics', { name: 'markup', partitions: 1 });
  await post(cluster, 'subscriptions', { name: 'markup', topic: 'markup' });
  const record = { key: markup('key'), value: markup('value'), headers: [{ name: markup('name'), value: markup('header') }] };
  for (const reason of [markup('reason'), markup('reason'), 'plain']) {
    await post(cluster, 'topics/markup/records', { records: [{ ...record, type: markup('type') }] });
    const { items } = await post(cluster, 'subscriptions/markup/receive', { waitMs: 20_000 });
    await post(cluster, 'subscriptions/markup/nack', { receipts: [items[0].receipt], action: 'reject', reason });
  }

  await logIn('/topics/view?name=markup&record=0-0');
  await expectText('key', 'value', 'name', 'header');
  await page.goto('/dead-letters/view?name=markup');
  await expect(page.locator('td.type').first()).toHaveText(markup('type'));
  await expect(page.getByText('3 dead letters')).toBeVisible();
  await expectText('key', 'value', 'reason');
  await page.getByRole('link', { name: 'Inspect #1' }).click();
  await submit(page, {}, 'Edit');
  await expect(page.getByLabel('Header 1 name')).toHaveValue(markup('name'));
  await expectText('key', 'value', 'name', 'header', 'reason');
  await submit(page.getByRole('dialog'), {}, 'Cancel');
  await submit(page, {}, 'Redrive');
  await expect(page.locator('.timeline strong')).toContainText(['Produced', 'Rejected', 'Dead-lettered', 'Redriven']);
  await expectText('reason');

  await page.goto('/dead-letters/view?name=markup');
  await submit(row(page, markup('reason')), {}, 'Purge');
  await expect(page.getByRole('dialog')).toContainText(markup('reason'));
  await confirmByName(page, 'Purge', 'markup');
  await expect(page.getByRole('link', { name: 'Inspect' })).toHaveText(['Inspect #2']);
  await submit(page, {}, 'Redrive all');
  await confirmByName(page, 'Redrive', 'markup');
  await expect(page.getByText('No dead letters')).toBeVisible();
  await page.goto('/queues/view?name=markup&tab=ready');
  await expect(page.getByRole('link', { name: 'offset' })).toHaveText([/offset 1/, /offset 2/]);
  await expect(page.locator('td.type')).toHaveText([markup('type'), markup('type')]);
  await expect(page.getByRole('group', { name: 'Depth' }).locator('strong')).toHaveText('2');
});
