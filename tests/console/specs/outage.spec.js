import { expect, expectPage, openSection, row, screenshot, test } from '../support/fixtures.js';

const health = (page) => page.getByRole('status', { name: 'Cluster health' });

test('a killed broker is reported by the others and by its own page, until it is back', async ({ page, context, cluster, logIn }) => {
  await cluster.cli('topic create outage --partitions 3 --replicas 3');
  await cluster.cli('topic create outage-single --partitions 1 --replicas 1');
  await cluster.cli('partition move outage-single 0 --to 3');
  await expect.poll(async () => JSON.parse(await cluster.cli('partition moves -o json')).moves).toEqual([]);
  await logIn('/', 'admin', 3);
  await logIn('/');
  await expect(page.getByRole('group', { name: 'Brokers up' })).toContainText('3 of 3');
  const orphan = await context.newPage();
  await orphan.goto(`${cluster.url(3)}/brokers`);
  await expect(orphan.getByText('Continue on broker 1')).toBeAttached();

  await cluster.kill(3);

  const notice = orphan.getByRole('alertdialog', { name: 'Broker 3 is not responding' });
  await expect(notice.getByRole('link', { name: 'Continue on broker 1' })).toHaveAttribute('href', `${cluster.url(1)}/brokers`);
  await screenshot(orphan, 'disconnected');
  await expect(health(page)).toContainText('Broker 3 is down');
  await expect(row(page, 'without a leader')).toContainText('Critical');
  await expect(row(page, 'Broker 3 is down')).toContainText('systemctl restart clusterlog');
  await screenshot(page, 'overview-outage');
  await page.getByRole('link', { name: 'under-replicated' }).click();
  await expectPage(page, 'Partitions');
  await page.getByRole('searchbox').fill('outage');
  await expect(row(page, /outage.*Under-replicated.*3 down/s)).toHaveCount(3);
  await expect(row(page, 'outage-single')).toContainText('Offline');
  await screenshot(page, 'partitions');
  await openSection(page, 'Brokers');
  await expect(row(page, 'Broker 3')).toContainText('Down');
  await expect(health(page)).toContainText('Broker 3 is down');

  // A hung broker keeps its connections open, and with it the majority is gone.
  cluster.signal(2, 'SIGSTOP');
  await expect(health(page)).toContainText('Broker 2 is down; broker 3 is down').finally(() => cluster.signal(2, 'SIGCONT'));
  await cluster.start();

  await expect(row(page, 'Broker 3')).toContainText('Up');
  await expect(health(page)).toBeHidden();
  await expect(orphan.getByRole('button', { name: 'Log in' })).toBeVisible();
});
