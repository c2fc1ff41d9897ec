import { post } from '../support/api.js';
import { confirmByName, expect, expectPage, follow, row, screenshot, submit, test } from '../support/fixtures.js';

const RECORDS = { records: [{ value: 'one' }, { value: 'two' }] };

test('create, purge and delete a queue with any name', async ({ page, cluster, logIn }) => {
  const dialog = page.getByRole('dialog');
  const shown = 'mail/eu é (vhost shop)';
  await logIn('/queues');
  await submit(page, {}, 'Create queue');
  await submit(dialog, { Name: 'mail/eu é', 'Virtual host': 'shop', lease: 'long' }, 'Create');
  await expect(dialog.getByRole('alert')).toContainText('must be a duration');
  await screenshot(page, 'create-queue');
  await submit(dialog, { lease: '5m' }, 'Create');
  await expectPage(page, shown);

  await post(cluster, 'bindings', { source: 'amq.fanout', destination: 'mail/eu é', virtualHost: 'shop' });
  await post(cluster, `topics/${encodeURIComponent(shown)}/records`, RECORDS);
  await page.goto(`/queues/view?name=${encodeURIComponent(shown)}&tab=ready`);
  await expect(page.locator('td.value')).toHaveText(['one', 'two']);
  await screenshot(page, 'queue');
  await submit(page, {}, 'Purge queue');
  await confirmByName(page, 'Purge queue', shown);
  await expect(page.getByText('Purged 2 records.')).toBeVisible();
  await expect(page.getByText('No record is in this state.')).toBeVisible();

  await submit(page, {}, 'Delete queue');
  await confirmByName(page, 'Delete queue', shown);
  await expect(page).toHaveURL('/queues');

  // The CLI may ask a broker that has yet to apply the deletion.
  await expect.poll(() => cluster.cli('topic list')).not.toContain('mail/eu');
  await expect.poll(() => cluster.cli('binding list')).not.toContain('mail/eu');
});

test('a subscription is created on a topic, and deleted without it', async ({ page, cluster, logIn }) => {
  const dialog = page.getByRole('dialog');
  await post(cluster, 'topics', { name: 'crates', partitions: 2 });
  await post(cluster, 'topics/crates/records', RECORDS);
  await expect(post(cluster, 'queues', { name: 'crates' })).rejects.toThrow('TopicAlreadyExists');
  await logIn('/queues');
  await submit(page, {}, 'Create queue');
  await dialog.getByLabel('Type').selectOption('Subscription to a topic');
  await submit(dialog, { Name: 'porters', Topic: 'crates' }, 'Create');
  await expectPage(page, 'porters');
  await expect(page.getByRole('group', { name: 'Depth' }).locator('strong')).toHaveText('2');
  await page.goto('/queues?sort=-Depth');
  await expect(row(page, 'porters')).toContainText('crates');
  await screenshot(page, 'queues');

  await follow(page, 'porters');
  await submit(page, {}, 'Delete queue');
  await confirmByName(page, 'Delete queue', 'porters');
  await expect(page).toHaveURL('/queues');
  await page.goto('/topics/view?name=crates');
  await expect(page.getByRole('group', { name: 'Records' }).locator('strong')).toHaveText('2');
  await screenshot(page, 'topic-records');
});
