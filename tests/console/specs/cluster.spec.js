import { confirmByName, expect, openSection, row, screenshot, submit, test } from '../support/fixtures.js';

const PAGES = {
  b: 'Brokers', p: 'Partitions', t: 'Topics', g: /groups/i, q: 'Queues', d: 'Dead letters',
  c: 'Connections', w: 'Channels',
  x: 'Transactions', u: 'Users', a: 'ACLs', s: 'Quotas', n: 'Tenants', l: 'Audit log', o: 'Overview',
};

// The page fixture checks for CSP violations and foreign requests.
test('every page opens by keyboard, within the CSP and without other hosts', async ({ page, logIn }) => {
  await logIn();
  for (const [key, name] of Object.entries(PAGES)) {
    await page.keyboard.type(`g${key}`);
    await expect(page.getByRole('heading', { level: 1, name })).toBeVisible();
    await expect(page.locator('[data-loaded]')).toBeVisible();
  }

  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const light = await background();
  await page.getByRole('button', { name: 'Switch theme' }).press('Enter');
  const response = await page.reload();
  expect(response.headers()['content-security-policy']).toContain("default-src 'none'; script-src 'self';");
  expect(await background()).not.toBe(light);
});

test('partitions are paged and filtered, and the address keeps the view', async ({ page, cluster, logIn }) => {
  await cluster.cli('topic create paged.v1 --partitions 30');
  await logIn('/partitions?q=paged.v1&page=2');
  await expect(row(page, 'In sync')).toHaveCount(5);

  await page.keyboard.press('/');
  await expect(page.getByRole('searchbox')).toBeFocused();
  await page.getByRole('searchbox').fill('paged.v1/17');
  await expect(page).toHaveURL('/partitions?q=paged.v1%2F17');
  await expect(row(page, 'In sync')).toHaveCount(1);
});

test('traffic is charted, and a drain shows its move until it is cancelled', async ({ page, cluster, logIn }) => {
  await cluster.cli('topic create moving --partitions 1 --replicas 1');
  await logIn();
  const chart = page.getByRole('region', { name: 'Bytes per second' });
  await expect(chart).toBeVisible();

  // Brokers copy 1 MiB/s here, so the move takes minutes.
  await cluster.cli('bench produce --topic moving --count 120000');
  await expect(chart.locator('svg')).toContainText('MB');
  await page.goto('/partitions?q=moving');
  const id = Number((await row(page, 'In sync').innerText()).match(/Broker (\d)/)[1]);
  await openSection(page, 'Brokers');
  await row(page, `Broker ${id}`).getByRole('button', { name: 'Drain' }).click();
  await confirmByName(page, 'Drain broker', `broker ${id}`);
  await expect(row(page, 'moving/0')).toContainText('MB to copy');
  await expect(row(page, 'moving/0').getByRole('progressbar')).toHaveAttribute('aria-valuenow', /^[1-9]\d?$/);
  await screenshot(page, 'brokers');

  await row(page, 'Draining').getByRole('button', { name: 'Undrain' }).click();
  await expect(row(page, 'Draining')).toBeHidden();
  await row(page, 'moving/0').getByRole('button', { name: 'Cancel' }).click();
  await confirmByName(page, 'Cancel move', 'moving/0');
  await expect(row(page, 'moving/0')).toBeHidden();

  await page.goto('/partitions?q=moving');
  await page.getByRole('button', { name: 'Move' }).click();
  await submit(page.getByRole('dialog'), { Brokers: `${(id % 3) + 1}` }, 'Move');
  await expect(row(page, 'moving/0')).toBeVisible();
  await cluster.cli('topic delete moving --yes');
});
