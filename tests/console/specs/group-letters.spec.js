import { post } from '../support/api.js';
import { confirmByName, expect, expectPage, row, screenshot, submit, test } from '../support/fixtures.js';

const EXCEPTION = [
  'System.InvalidOperationException: Cannot bill <img injected src=x>',
  ' ---> System.Net.Http.HttpRequestException: Connection refused (bank.example.com:443)',
  '   at System.Net.Http.HttpConnectionPool.ConnectToTcpHostAsync(String host, Int32 port, CancellationToken token)',
  '   --- End of inner exception stack trace ---',
  '   at Shop.Billing.HandleAsync(Order order, MessageContext context) in /src/Shop/Billing.cs:line 42',
].join('\n');

/** A letter as a member of the group writes it. */
function letter(offset, reason) {
  const failed = { reason, topic: 'ledger.orders', partition: '0', offset: `${offset}`, attempts: '5', exception: EXCEPTION };
  const headers = Object.entries(failed).map(([name, value]) => ({ name: `clusterlog.failed.${name}`, value }));
  return { key: `order-${offset}`, value: `{"total":"much ${offset}"}`, headers };
}

test("list, show, edit, redrive and purge a group's letters beside a queue of its name", async ({ page, cluster, logIn }) => {
  await post(cluster, 'topics', { name: 'ledger.orders', partitions: 1 });
  await post(cluster, 'subscriptions', { name: 'ledger', topic: 'ledger.orders' });
  await post(cluster, 'topics/ledger.orders/records', { records: [{ value: 'of the queue' }] });
  await cluster.cli('group reset ledger --topic ledger.orders --to earliest --create');
  const reasons = ['Cannot bill', 'Cannot bill', 'Unknown currency', 'Cannot bill'];
  await post(cluster, 'topics/ledger.dead/records', { records: reasons.map((reason, offset) => letter(offset, reason)) });
  const { items } = await post(cluster, 'subscriptions/ledger/receive', { waitMs: 20_000 });
  await post(cluster, 'subscriptions/ledger/nack', { receipts: [items[0].receipt], action: 'reject', reason: 'no' });
  const inspect = page.getByRole('link', { name: 'Inspect' });

  await logIn('/dead-letters');
  const group = page.locator('a[href$="?group=ledger"]');
  await expect(page.getByRole('row').filter({ has: group }).locator('.badge')).toHaveText('4');
  await screenshot(page, 'group-letters-list');
  await group.click();
  await expectPage(page, 'Group ledger');
  await expect(inspect).toHaveText(['Inspect #0', 'Inspect #1', 'Inspect #2', 'Inspect #3']);

  await inspect.first().click();
  await expectPage(page, 'Dead letter #0');
  await expect(page.getByRole('group', { name: 'Stack trace' })).toHaveText(EXCEPTION);
  await expect(page.locator('[injected]')).toHaveCount(0);
  await screenshot(page, 'group-letter');
  await submit(page, {}, 'Edit');
  await expect(page.getByRole('dialog')).toContainText('Only group ledger receives the copy');
  await screenshot(page, 'group-letter-edit');
  await submit(page.getByRole('dialog'), { Value: '{"total":12}' }, 'Redrive edited copy');
  await expectPage(page, 'Group ledger');
  await expect(page.getByText('Waiting for the group to handle 1 redriven record')).toBeVisible();
  await screenshot(page, 'group-letters');

  await submit(row(page, 'Unknown currency'), {}, 'Purge');
  await confirmByName(page, 'Purge', 'ledger');
  await expect(inspect).toHaveText(['Inspect #1', 'Inspect #3']);
  await submit(page, {}, 'Redrive all');
  await confirmByName(page, 'Redrive', 'ledger');
  await expect(page.getByText('No dead letters')).toBeVisible();
  await expect(page.getByText('Waiting for the group to handle 3 redriven records')).toBeVisible();

  expect(await cluster.cli('consume ledger._redriven --until end'))
    .toBe('{"total":12}\n{"total":"much 1"}\n{"total":"much 3"}\n');
  expect(await cluster.cli('consume ledger.orders --until end')).toBe('of the queue\n');
  expect(JSON.parse(await cluster.cli('dlq list ledger -o json'))).toEqual({
    subscriptions: [{ name: 'ledger', topic: 'ledger.dead', deadLetters: 1 }],
    groups: [{ name: 'ledger', topic: 'ledger.dead', deadLetters: 0, unhandled: 3 }],
  });
});
