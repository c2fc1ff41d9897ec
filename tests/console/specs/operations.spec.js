import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { post } from '../support/api.js';
import { confirmByName, expect, row, screenshot, submit, test } from '../support/fixtures.js';

test("one broker's console shows another's settings", async ({ page, cluster, logIn }) => {
  await logIn('/settings');
  await page.getByRole('link', { name: 'Broker 3' }).click();
  await expect(row(page, '--client-listen')).toContainText(cluster.address(3));
  await expect(row(page, '--client-listen')).toContainText(/Changed\s*Differs between brokers/);
  await screenshot(page, 'broker-settings');
  await page.getByLabel('Filter').fill('Backup.Keep');
  await expect(row(page, 'Backup.Keep')).toContainText(/7\s*Default/);
});

test('tiering shows the store and what a topic has yet to upload', async ({ page, cluster, logIn }) => {
  await logIn('/tiering');
  await post(cluster, 'topics', { name: 'op-archive', partitions: 2, config: { 'remote.storage': true } });
  await post(cluster, 'topics/op-archive/records', { records: [{ value: 'x'.repeat(5000) }] });
  await expect(page.getByText(`Object store: ${cluster.objects}`)).toBeVisible();
  await expect(row(page, 'op-archive')).toContainText(/0 B\s*5\.\d+ kB\s*5\.\d+ kB\s*0 B\s*2/i);
  await screenshot(page, 'tiering');
});

test('backups warn until there is one, and list successes and failures', async ({ page, cluster, logIn }) => {
  await logIn('/backups');
  await expect(page.getByRole('note')).toContainText('No backup of this cluster');
  const [good, broken] = [join(cluster.folder, 'backups'), join(cluster.folder, 'broken')];
  await cluster.cli(['backup', 'create', '--to', good]);
  await expect(row(page, good)).toContainText('Succeeded');
  await expect(page.getByRole('note')).toHaveCount(0);

  // A file is in the place of the folder for manifests.
  mkdirSync(broken);
  writeFileSync(join(broken, 'backups'), '');
  await expect(cluster.cli(['backup', 'create', '--to', broken])).rejects.toThrow();
  await expect(row(page, broken)).toContainText('Failed');
  await expect(page.getByRole('note')).toContainText('The last run failed');
  await screenshot(page, 'backups');
});

test('an access key shows its secret once, under a note that ACLs are enforced', async ({ page, logIn }) => {
  await logIn('/access-keys');
  await expect(page.getByRole('note', { name: 'Security mode' })).toHaveText('ACLs are enforced. Clients must log in.');
  await page.getByRole('button', { name: 'Create access key' }).click();
  await submit(page.getByRole('dialog'), { User: 'admin' }, 'Create');
  const [, id, secret] = /ID=(\w+)\n.*KEY=(\w{40})/.exec(await page.locator('pre.secret').textContent());
  await expect(row(page, id)).toContainText('admin');
  await screenshot(page, 'access-keys');

  await page.reload();
  await expect(row(page, id)).toBeVisible();
  await expect(page.locator('main')).not.toContainText(secret);
  await row(page, id).getByRole('button', { name: 'Delete' }).click();
  await confirmByName(page, 'Delete access key', id);
  await expect(row(page, id)).toBeHidden();
});
