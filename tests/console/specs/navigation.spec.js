import { post } from '../support/api.js';
import { expect, PHONE, row, screenshot, submit, test } from '../support/fixtures.js';

test('topics sort by name and by size, and the address keeps the order', async ({ page, cluster, logIn }) => {
  const names = page.locator('tbody td:first-child');
  for (const [name, bytes] of [['sorted.10', 20_000], ['sorted.2', 300_000], ['sorted.9', 1]]) {
    await post(cluster, 'topics', { name, partitions: 2 });
    await post(cluster, `topics/${name}/records`, { records: [{ value: 'x'.repeat(bytes) }] });
  }

  await logIn('/topics?q=sorted.');
  await submit(page, {}, 'Name');
  await expect(names).toHaveText(['sorted.2', 'sorted.9', 'sorted.10']);
  await submit(page, {}, 'Size');
  await expect(page).toHaveURL('/topics?q=sorted.&sort=-Size');
  await page.reload();
  await expect(names).toHaveText(['sorted.2', 'sorted.10', 'sorted.9']);
  await expect(page.getByRole('columnheader', { name: 'Size' })).toHaveAttribute('aria-sort', 'descending');
  await expect(row(page, 'sorted.2')).toContainText(/30\d(\.\d)? kB/);
  await screenshot(page, 'topics');

  await page.goto('/topics/view?name=sorted.2&tab=partitions');
  await expect(page.getByRole('group', { name: 'Size' })).toContainText(/30\d(\.\d)? kB\s*per replica; 0 B tiered/);
  await screenshot(page, 'topic');
});

test('every table sorts by each of its columns, and every page fits a phone', async ({ page, demo }) => {
  await page.goto(demo.url());
  const links = page.getByRole('navigation', { name: 'Main' }).getByRole('link');
  await expect(links.filter({ hasText: 'Brokers' })).toBeVisible();
  const details = [
    '/queues/view?name=demo.payments', '/groups/view?name=demo.analytics', '/dead-letters/view?name=demo.payments',
    '/schemas/view?name=demo.stock-value',
  ];
  for (const path of [...await links.evaluateAll((all) => all.map((link) => link.pathname)), ...details]) {
    await page.goto(demo.url() + path);
    await expect(page.locator('[data-loaded]').first(), path).toBeVisible();
    for (const column of path === '/' ? [] : await page.locator('th:has(.sort)').all()) {
      // Columns are found by position, and a table that loads later can move them.
      await expect(async () => {
        await column.getByRole('button').click();
        await expect(column, path).toHaveAttribute('aria-sort', /ending$/, { timeout: 15_000 });
      }).toPass({ timeout: 45_000 });
    }

    await screenshot(page, `page${path.split('?')[0].replaceAll('/', '-')}`);
  }
});

test('an unknown address gets status 404 and the navigation, also on a phone', async ({ page, logIn }) => {
  await logIn('/topics/orders');
  await expect(page.getByRole('heading', { name: 'Page not found' })).toBeVisible();
  expect((await page.reload()).status()).toBe(404);
  await expect(page.getByRole('main').getByRole('link', { name: 'topics' })).toHaveAttribute('href', /q=orders$/);
  await screenshot(page, 'not-found');

  await page.setViewportSize(PHONE);
  const link = page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name: 'Audit log' });
  await expect(link).toBeHidden();
  await submit(page, {}, 'Menu');
  await expect(link).toBeInViewport();
  await screenshot(page, 'menu');
  await link.click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Audit log');
  await expect(link).toBeHidden();
});

test('long audit events wrap instead of being cut off', async ({ page, cluster, logIn }) => {
  const name = 'long'.repeat(50);
  await post(cluster, 'topics', { name, partitions: 1, config: { 'retention.time': '7d' } });
  await logIn('/audit');
  await expect(row(page, name)).toBeVisible();
  const table = page.locator('.mud-table-container');
  expect(await table.evaluate((element) => element.scrollWidth - element.clientWidth)).toBe(0);
  await screenshot(page, 'audit-long');
  await cluster.cli(`topic delete ${name} --yes`);
});

test('a user without rights is told so, not that there is nothing', async ({ page, cluster, logIn }) => {
  await post(cluster, 'users', { name: 'outsider', password: cluster.password });
  await logIn('/topics', 'outsider');
  for (const path of ['/groups', '/queues', '/dead-letters', '/transactions', '/tenants', '/schemas', '/topics']) {
    await page.goto(path);
    await expect(page.getByRole('heading', { name: 'No access' }), path).toBeVisible();
  }

  await screenshot(page, 'no-access');
  await cluster.cli('acl add outsider --operation describe --topic outsider.*');
  await expect(page.getByRole('heading', { name: 'No topics that you can access' })).toBeVisible();
});
