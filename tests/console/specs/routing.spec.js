import { once } from 'node:events';
import { createServer } from 'node:http';
import { post } from '../support/api.js';
import { confirmByName, expect, expectPage, follow, row, screenshot, submit, test } from '../support/fixtures.js';

async function createQueues(cluster, names) {
  for (const name of names) {
    await post(cluster, 'topics', { name, partitions: 1 });
    await post(cluster, 'subscriptions', { name, topic: name });
  }
}

const result = (page) => page.getByRole('status', { name: 'Test result' });
const reached = (page) => page.locator('.flow .reached > .flow-node > a');

test('an exchange is created, bound, tested and deleted', async ({ page, cluster, logIn }) => {
  const dialog = page.getByRole('dialog');
  await createQueues(cluster, ['rt-europe', 'rt-large', 'rt-unrouted']);
  await post(cluster, 'exchanges', { name: 'rt-fallback', type: 'fanout' });
  await post(cluster, 'exchanges', { name: '<b>by size</b>', type: 'headers' });
  await post(cluster, 'bindings', { source: 'rt-fallback', destination: 'rt-unrouted' });
  await post(cluster, 'bindings', { source: '<b>by size</b>', destination: 'rt-large', arguments: { size: 'xl' } });

  await logIn('/exchanges');
  await page.getByRole('button', { name: 'Create exchange' }).click();
  await dialog.getByLabel('Type').selectOption('topic');
  await submit(dialog, { Name: 'rt-orders', 'Alternate exchange': 'rt-fallback', Arguments: '[' }, 'Create');
  await expect(dialog).toContainText('Arguments must be a JSON object');
  await submit(dialog, { Arguments: '' }, 'Create');
  await page.getByRole('button', { name: 'Add binding' }).click();
  await submit(dialog, { Destination: 'rt-europe', 'Routing key': 'orders.eu.*' }, 'Bind');
  await expect(row(page, 'orders.eu.*')).toContainText('rt-europe');
  const toSize = { source: 'rt-orders', destination: '<b>by size</b>', toExchange: true, routingKey: 'orders.#' };
  await post(cluster, 'bindings', toSize);
  await page.reload();

  await submit(page, { 'Test this routing key': 'refunds.eu' }, 'Test');
  await expect(reached(page)).toHaveText(['rt-fallback', 'rt-unrouted']);
  await submit(page, { 'Test this routing key': 'orders.eu.new', Headers: '{"size": "xl"}' }, 'Test');
  await expect(result(page)).toContainText('2 destinations: rt-europe, rt-large');
  await expect(reached(page)).toHaveText(['<b>by size</b>', 'rt-large', 'rt-europe']);
  await screenshot(page, 'exchange');

  // The exchange's page has the same row, so wait until it has been replaced.
  await reached(page).last().click();
  await expectPage(page, 'rt-europe');
  await row(page, 'orders.eu.*').getByRole('button', { name: 'Unbind' }).scrollIntoViewIfNeeded();
  await screenshot(page, 'queue-bindings');
  await row(page, 'orders.eu.*').getByRole('button', { name: 'Unbind' }).click();
  await confirmByName(page, 'Unbind', 'rt-europe');
  await expect(row(page, 'orders.eu.*')).toBeHidden();

  await page.goto('/exchanges');
  await expect(row(page, 'rt-orders')).toContainText(/topic\s*1/);
  await screenshot(page, 'exchanges');
  await follow(page, '<b>by size</b>');
  await page.getByRole('button', { name: 'Delete exchange' }).click();
  await confirmByName(page, 'Delete exchange', '<b>by size</b>');
  await expectPage(page, 'Exchanges');
  await expect(row(page, 'rt-orders')).toContainText(/topic\s*0/);
});

test('an SNS topic is created, subscribed to, tested and deleted', async ({ page, cluster, logIn }) => {
  const dialog = page.getByRole('dialog');
  await createQueues(cluster, ['rt-all', 'rt-cheap', 'rt-refused']);
  await logIn('/sns');
  await page.getByRole('button', { name: 'Create SNS topic' }).click();
  await submit(dialog, { Name: 'rt-prices' }, 'Create');
  await page.getByRole('button', { name: 'Subscribe a queue' }).click();
  await post(cluster, 'sns/subscriptions', { topic: 'rt-prices', queue: 'rt-all' });
  const policy = '{"price": [{"numeric": ["<", 10]}]}';
  await submit(dialog, { Queue: 'rt-cheap', 'Filter policy': policy, 'Dead-letter queue': 'rt-refused' }, 'Subscribe');
  await expect(row(page, 'rt-cheap')).toContainText('rt-refused');

  await submit(page, { 'Test these attributes': '{"price": 9}' }, 'Test');
  await expect(result(page)).toContainText('2 destinations');
  await submit(page, { 'Test these attributes': '{"price": 10}' }, 'Test');
  await expect(reached(page)).toHaveText(['rt-all']);
  await screenshot(page, 'sns-topic');

  await row(page, 'rt-all').getByRole('button', { name: 'Unsubscribe' }).click();
  await confirmByName(page, 'Unsubscribe', 'rt-all');
  await expect(result(page)).toContainText('No route matches');
  await page.goto('/sns');
  await expect(row(page, 'rt-prices')).toContainText(/Standard\s*1/);
  await screenshot(page, 'sns-topics');
  await follow(page, 'rt-prices');
  await page.getByRole('button', { name: 'Delete SNS topic' }).click();
  await confirmByName(page, 'Delete SNS topic', 'rt-prices');
  await expect(page.getByText('No SNS topics yet')).toBeVisible();
});

test('a push endpoint is added, shows its error, and is changed and removed', async ({ page, cluster, logIn }) => {
  const endpoint = createServer((request, response) => response.writeHead(request.url === '/ok' ? 204 : 500).end());
  await once(endpoint.listen(0, '127.0.0.1').unref(), 'listening');
  const url = `http://127.0.0.1:${endpoint.address().port}`;
  const dialog = page.getByRole('dialog');
  await createQueues(cluster, ['rt-mails']);
  await logIn('/push');
  await page.getByRole('button', { name: 'Add endpoint' }).click();
  await submit(dialog, { Subscription: 'rt-mails', URL: `${url}/broken` }, 'Save');
  await expect(page.getByRole('region', { name: 'Signing secret of rt-mails' })).toContainText('whsec_');

  await post(cluster, 'topics/rt-mails/records', { records: [{ value: 'hello' }] });
  await expect(row(page, 'rt-mails')).toContainText(/Failing.*The endpoint answered 500/s);
  await screenshot(page, 'push');
  await page.getByRole('button', { name: 'Hide secret' }).click();
  await expect(page.getByRole('region', { name: 'Signing secret of rt-mails' })).toBeHidden();
  await row(page, 'rt-mails').getByRole('button', { name: 'Edit' }).click();
  await submit(dialog, { URL: `${url}/ok` }, 'Save');
  await expect(row(page, 'rt-mails')).toContainText('/ok');
  await expect(page.locator('main')).not.toContainText(/whsec_|answered 500/);

  await row(page, 'rt-mails').getByRole('button', { name: 'Remove' }).click();
  await confirmByName(page, 'Remove endpoint', 'rt-mails');
  await expect(row(page, 'rt-mails')).toBeHidden();
  endpoint.close();
});
