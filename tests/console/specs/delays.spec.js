import { post } from '../support/api.js';
import { confirmByName, expect, row, screenshot, submit, test } from '../support/fixtures.js';

test('delayed records are rescheduled and cancelled', async ({ page, cluster, logIn }) => {
  const records = ['first', 'second', 'third'].map((value) => ({ value, messageId: value, delayMs: 3_600_000 }));
  await post(cluster, 'queues', { name: 'reminders', partitions: 1 });
  await post(cluster, 'topics/reminders/records', { records });
  await logIn('/queues/view?name=reminders&tab=delayed');
  await expect(page.locator('td.value')).toHaveText(['first', 'second', 'third']);

  await submit(row(page, 'first'), {}, 'Reschedule');
  await submit(page.getByRole('dialog'), { Due: 'soon' }, 'Set due time');
  await expect(page.getByRole('dialog')).toContainText('Due must be');
  await submit(page.getByRole('dialog'), { Due: '2h' }, 'Set due time');
  await expect(page.locator('td.value')).toHaveText(['second', 'third', 'first']);

  await submit(row(page, 'second'), {}, 'Cancel record');
  await confirmByName(page, 'Cancel record', '1');
  await expect(page.getByText('The record at offset 1 is cancelled.')).toBeVisible();
  await expect(page.locator('td.value')).toHaveText(['third', 'first']);
  await screenshot(page, 'delayed-records');

  const again = await post(cluster, 'topics/reminders/delayed/cancel', { partition: 0, offset: 1 });
  expect(again).toEqual({ outcome: 'cancelled', inTime: true, partition: 0, offset: 1 });
  const moved = await post(cluster, 'topics/reminders/delayed/reschedule', { messageId: 'third', delayMs: 0 });
  expect(moved).toEqual({ outcome: 'rescheduled', inTime: true, partition: 0, offset: 2 });
});
