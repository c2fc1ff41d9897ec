import { confirmByName, expect, follow, openSection, row, screenshot, submit, test } from '../support/fixtures.js';

async function fillDialog(page, opener, fields, button) {
  await page.getByRole('button', { name: opener }).click();
  await submit(page.getByRole('dialog'), fields, button);
}

test('an admin manages a user, its rights and its quota, and the audit log shows it as text', async ({ page, logIn }) => {
  const name = '<img/src=x/onerror=alert(1)>';
  await logIn('/users');
  await fillDialog(page, 'Create user', { Name: name, Roles: 'billing' }, 'Create');
  await row(page, name).getByRole('button', { name: 'Edit roles' }).click();
  await submit(page.getByRole('dialog'), { Roles: 'shipping' }, 'Save');
  await expect(row(page, name).locator('.badge')).toHaveText(['shipping']);
  await screenshot(page, 'users');

  await openSection(page, 'ACLs');
  await fillDialog(page, 'Add ACL', { Principal: name, 'Resource name': 'invoices.*' }, 'Add');
  await expect(row(page, `User:${name}`)).toContainText(/Allow\s*Read\s*Topic\s*invoices\.\*/);
  await screenshot(page, 'acls');

  await openSection(page, 'Quotas');
  await fillDialog(page, 'Set quota', { User: name, 'Produce bytes per second': 'lots' }, 'Save');
  await expect(page.getByRole('dialog')).toContainText('Produce bytes must be');
  await screenshot(page, 'quota-dialog');
  await page.getByLabel('Produce bytes per second').fill('10MB');
  await page.keyboard.press('Enter');
  await expect(row(page, name)).toContainText('10.0 MB/s');
  await screenshot(page, 'quotas');

  await openSection(page, 'Users');
  await row(page, name).getByRole('button', { name: 'Delete' }).click();
  await confirmByName(page, 'Delete user', name);
  await expect(row(page, name)).toBeHidden();

  await page.goto('/audit?q=delete+the+user');
  await expect(row(page, name)).toContainText(/succeeded.*admin/s);
  await expect(page.getByText('clusterlog-http/127.0.0.1').first()).toBeVisible();
  await screenshot(page, 'audit');
});

test('a read-only user sees what it may, and changes nothing', async ({ page, cluster, logIn }) => {
  await Promise.all([
    cluster.cli('user create viewer', cluster.password),
    cluster.cli('topic create viewer.news').then(() => cluster.cli('produce viewer.news', 'headline\n')),
    cluster.cli('topic create payroll'),
  ]);
  await cluster.cli('acl add viewer --operation read --topic viewer.*');
  await logIn('/', 'viewer');
  await expect(page.getByRole('heading', { name: 'Access denied' })).toBeVisible();
  await screenshot(page, 'denied');

  await openSection(page, 'Topics');
  await expect(row(page, 'viewer.news')).toBeVisible();
  await expect(row(page, 'payroll')).toBeHidden();
  await follow(page, 'viewer.news');
  await expect(row(page, 'headline')).toBeVisible();
  await fillDialog(page, 'Produce', { Value: 'forged' }, 'Produce');
  await expect(page.getByRole('dialog')).toContainText('Access denied');
  expect(await cluster.cli('consume viewer.news --until end')).toBe('headline\n');

  await cluster.cli('acl add viewer --operation describe --cluster');
  await expect(async () => {
    await page.goto('/users?q=viewer');
    await expect(row(page, 'viewer')).toBeVisible({ timeout: 10_000 });
  }).toPass();
  await fillDialog(page, 'Edit roles', { Roles: 'admin' }, 'Save');
  await expect(page.getByRole('dialog')).toContainText('Access denied');
  await page.goto('/audit');
  await expect(page.getByRole('heading', { name: 'Access denied' })).toBeVisible();
});

test('a tab counts as a connection of its user until it closes', async ({ page, context, cluster, logIn }) => {
  await cluster.cli('user create frugal', cluster.password);
  await cluster.cli('quota set frugal --connections 1');
  await logIn('/topics', 'frugal');
  await expect(page.locator('[data-loaded]')).toBeVisible();

  const second = await context.newPage();
  await second.goto('/topics');
  await expect(second.getByRole('alert')).toContainText('quota of 1 connections');
  await page.goto('about:blank');
  await expect(second.locator('[data-loaded]')).toBeVisible();
});

test('logging out ends every tab, and a wrong password is rejected', async ({ page, context, logIn }) => {
  await logIn();
  const other = await context.newPage();
  await other.goto('/brokers');
  await expect(row(other, 'Broker 1')).toBeVisible();

  await page.getByRole('button', { name: 'Log out' }).click();
  await expect(other).toHaveURL(/\/login\?.*returnUrl=%2Fbrokers/);
  await submit(page, { User: 'admin', Password: 'wrong' }, 'Log in');
  await expect(page.getByRole('alert')).toHaveText('The credentials are wrong.');
  await screenshot(page, 'login');
});
