import { post } from '../support/api.js';
import { confirmByName, expect, row, screenshot, submit, test } from '../support/fixtures.js';

const avro = (...fields) =>
  JSON.stringify({ type: 'record', name: 'Parcel', fields: [{ name: 'weight', type: 'int' }, ...fields] });

test('register and compare versions, then produce, search and read Avro records', async ({ page, cluster, logIn }) => {
  const dialog = page.getByRole('dialog');
  const title = page.getByRole('heading', { level: 1 });
  await post(cluster, 'topics', { name: 'pallets', partitions: 1 });
  await logIn('/schemas');
  await submit(page, {}, 'Register schema');
  await submit(dialog, { Subject: 'pallets-value', Schema: avro() }, 'Register');
  await expect(title).toHaveText('pallets-value');

  await submit(page, {}, 'Register version');
  await submit(dialog, { Schema: avro({ name: 'city', type: 'string' }) }, 'Check compatibility');
  await expect(dialog.getByRole('status')).toContainText(/incompatible.*city/s);
  await screenshot(page, 'schema-check');
  await submit(dialog, { Schema: avro({ name: 'city', type: 'string', default: '' }) }, 'Register');
  await expect(page.getByRole('region', { name: 'Schema text' })).toContainText('"name": "city"');
  await expect(dialog).toBeHidden();
  await page.getByLabel('Compare with').selectOption('1');
  await expect(page.locator('ins').filter({ hasText: '"name": "city"' })).toBeVisible();
  await screenshot(page, 'schema-diff');

  await page.getByRole('link', { name: 'Open topic' }).click();
  await expect(title).toHaveText('pallets');
  await expect(page.getByRole('group', { name: 'Schemas' })).toContainText('pallets-value');
  await submit(page, {}, 'Produce record');
  await submit(dialog, { Value: '{"weight":"heavy"}' }, 'Produce');
  await expect(dialog.getByRole('alert')).toContainText('weight');
  await screenshot(page, 'schema-produce');
  await submit(dialog, { Value: '{"weight":4711,"city":"Köln"}' }, 'Produce');
  await expect(dialog).toBeHidden();
  await post(cluster, 'topics/pallets/records', { records: [{ value: 'other' }] });

  await page.goto('/topics/view?name=pallets&text=4711');
  await expect(page.locator('td.value')).toHaveText(['{"weight":4711,"city":"Köln"}']);
  await row(page, '4711').getByRole('button').click();
  const link = page.getByRole('group', { name: 'Value' }).getByRole('link', { name: 'pallets-value, version 2' });
  await expect(link).toBeVisible();
  await screenshot(page, 'schema-record');
  await link.click();
  await expect(title).toHaveText('pallets-value');
});

test('a subject with any characters can be configured and deleted', async ({ page, logIn }) => {
  const name = '../<b>ü</b> ?&#%2F';
  const dialog = page.getByRole('dialog');
  const title = page.getByRole('heading', { level: 1 });
  await logIn('/schemas');
  await submit(page, {}, 'Register schema');
  await submit(dialog, { Subject: name, Schema: '"string"' }, 'Register');
  await expect(title).toHaveText(name);

  await submit(page, {}, 'Change compatibility');
  await dialog.getByLabel('Level').selectOption('FULL');
  await submit(dialog, {}, 'Save');
  await expect(page.getByRole('group', { name: 'Compatibility' })).toContainText('FULL');
  await expect(dialog).toBeHidden();
  await submit(page, {}, 'Delete subject');
  await confirmByName(page, 'Delete subject', name);
  await expect(title).toHaveText('Schemas');
  await expect(row(page, name)).toContainText('Deleted');
});
