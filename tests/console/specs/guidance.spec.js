import { readFile } from 'node:fs/promises';
import { post } from '../support/api.js';
import { confirmByName, expect, row, screenshot, submit, test } from '../support/fixtures.js';

test('forms describe settings and offer names, and pages and the CLI publish', async ({ page, cluster, logIn }) => {
  const dialog = page.getByRole('dialog');
  await post(cluster, 'queues', { name: 'gd-jobs' });
  await post(cluster, 'exchanges', { name: 'gd-events', type: 'direct' });
  await post(cluster, 'sns/topics', { name: 'gd-news' });
  const attributes = { RawMessageDelivery: 'true', FilterPolicy: '{"n": [7]}' };
  await post(cluster, 'sns/subscriptions', { topic: 'gd-news', queue: 'gd-jobs', attributes });

  await logIn('/exchanges/view?name=gd-events');
  await submit(page, {}, 'Add binding');
  await expect(dialog.locator('datalist option[value="gd-jobs"]')).toBeAttached();
  await submit(dialog, { Destination: 'gd-jobs', 'Routing key': 'k' }, 'Bind');
  await expect(dialog).toBeHidden();
  await submit(page, {}, 'Publish message');
  await submit(dialog, { Message: 'a' }, 'Publish');
  await expect(dialog).toContainText('No route matched');
  await screenshot(page, 'publish');
  await submit(dialog, { 'Routing key': 'k' }, 'Publish');
  await expect(dialog).toBeHidden();
  await page.goto('/sns/view?name=gd-news');
  await submit(page, {}, 'Publish message');
  await submit(dialog, { Message: 'b', Attributes: '{"n": 7}' }, 'Publish');
  await expect(dialog).toBeHidden();
  await cluster.cli('exchange publish gd-events --routing-key k', '\uFEFFc\r\nd\r\n\r\n');
  await cluster.cli('sns publish gd-news e --attribute n:=7');
  await expect(cluster.cli('sns publish gd-news lost --attribute n=8')).rejects.toMatchObject({ code: 1 });
  await submit(page, {}, 'Delete SNS topic');
  await confirmByName(page, 'Delete SNS topic', 'gd-news');
  await expect(page.getByText('No SNS topics yet')).toBeVisible();

  await page.goto('/queues/view?name=gd-jobs&tab=ready');
  await submit(page, {}, 'Produce record');
  await submit(dialog, { Value: 'f' }, 'Produce');
  await expect(page.locator('td.value')).toHaveText([...'abcdef']);
  expect(await cluster.cli('consume gd-jobs --max 6')).toBe('a\nb\nc\nd\ne\nf\n');

  await page.goto('/queues/view?name=gd-jobs&tab=settings');
  await submit(page, {}, 'Edit settings');
  await expect(dialog).toContainText('Visibility timeout');
  await expect(dialog.getByLabel('lease.backoff')).toBeHidden();
  await dialog.getByText('More settings').click();
  await dialog.getByLabel('lease.backoff').selectOption('true');
  await submit(dialog, {}, 'Save');
  await expect(page.getByRole('region', { name: 'Settings' })).toContainText(/lease.backoff\s*true/);

  await page.goto('/policies');
  await expect(page.getByText('AMQP is off on this broker')).toBeVisible();
});

test('definitions are checked, imported and downloaded, and their policies edited', async ({ page, demo }) => {
  const dialog = page.getByRole('dialog');
  const definition = { 'max-length': 5, 'dead-letter-exchange': '' };
  const file = {
    queues: [{ name: 'gd-mail', vhost: 'shop', durable: true }],
    exchanges: [{ name: '<b>odd</b>', vhost: 'shop', type: 'x-unknown' }],
    policies: [{ name: 'limits/eu', vhost: 'shop', pattern: 'mail', definition }],
  };
  await page.goto(`${demo.url(1)}/definitions`);
  await expect(async () => {
    const buffer = Buffer.from(JSON.stringify(file));
    await page.getByLabel('File').setInputFiles({ name: 'a.json', mimeType: 'application/json', buffer });
    await expect(row(page, '<b>odd</b>')).toContainText('Not imported', { timeout: 10_000 });
  }).toPass({ timeout: 45_000 });
  expect(await demo.cli('queue list')).not.toContain('gd-mail');
  await screenshot(page, 'definitions');
  await submit(page, {}, 'Import the rest');
  await expect(page.getByRole('region', { name: 'Imported' })).toContainText(/queues\s*1\s+new/);

  await page.goto(`${demo.url(1)}/policies`);
  await submit(row(page, 'limits/eu'), {}, 'Edit');
  await submit(dialog, { 'max-length': '-1' }, 'Save');
  await expect(dialog.getByRole('alert')).toContainText('max-length');
  await screenshot(page, 'policy');
  await submit(dialog, { 'max-length': '9' }, 'Save');
  await expect(dialog).toBeHidden();
  await submit(page, {}, 'Create policy');
  await dialog.getByLabel('Kind').selectOption('Operator policy');
  await submit(dialog, { Name: 'ceiling', Pattern: '^none', 'message-ttl': '1000' }, 'Save');
  await expect(row(page, 'ceiling')).toContainText('Operator');
  await screenshot(page, 'policies');
  await submit(row(page, 'ceiling'), {}, 'Delete');
  await confirmByName(page, 'Delete policy', 'ceiling');
  await expect(row(page, 'ceiling')).toBeHidden();

  await page.goto(`${demo.url(1)}/definitions`);
  const [download] = await Promise.all([page.waitForEvent('download'), submit(page, {}, 'Download definitions')]);
  const { policies } = JSON.parse(await readFile(await download.path(), 'utf8'));
  expect(policies.map((one) => one.definition)).toEqual([{ ...definition, 'max-length': 9 }]);
});
