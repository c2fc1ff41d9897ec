import { post } from '../support/api.js';
import { expect, follow, row, screenshot, submit, test } from '../support/fixtures.js';

const badge = (scope) => scope.getByText('Paused', { exact: true });

test('a paused queue delivers nothing until it is resumed', async ({ page, cluster, logIn }) => {
  await post(cluster, 'topics', { name: 'letters', partitions: 1 });
  await post(cluster, 'subscriptions', { name: 'postmen', topic: 'letters' });
  await post(cluster, 'topics/letters/records', { records: [{ value: 'box' }] });
  const receive = async (waitMs) => (await post(cluster, 'subscriptions/postmen/receive', { waitMs })).items;
  await logIn('/queues/view?name=postmen');

  await submit(page, {}, 'Pause');
  await expect(badge(page)).toBeVisible();
  await screenshot(page, 'queue-paused');
  expect(await receive(0)).toEqual([]);
  await page.goto('/queues');
  await expect(badge(row(page, 'postmen'))).toBeVisible();

  await follow(page, 'postmen');
  await submit(page, {}, 'Resume');
  await expect(badge(page)).toBeHidden();
  expect(await receive(20_000)).toHaveLength(1);
});

test('a group is paused and resumed', async ({ page, cluster, logIn }) => {
  await post(cluster, 'topics', { name: 'scans', partitions: 1 });
  await post(cluster, 'groups/sorters/reset', { topic: 'scans', to: 'earliest', create: true });
  await logIn('/groups/view?name=sorters');

  await submit(page, {}, 'Pause');
  await expect(badge(page)).toBeVisible();
  await screenshot(page, 'group-paused');
  expect(await cluster.cli('group describe sorters')).toContain('sorters: paused');
  await page.goto('/groups');
  await expect(badge(row(page, 'sorters'))).toBeVisible();
  await screenshot(page, 'groups-paused');

  await follow(page, 'sorters');
  await submit(page, {}, 'Resume');
  await expect(badge(page)).toBeHidden();
  expect(await cluster.cli('group describe sorters')).toContain('sorters: empty');
});
