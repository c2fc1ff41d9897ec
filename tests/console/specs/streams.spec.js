import { once } from 'node:events';
import { connect } from 'node:net';
import { post } from '../support/api.js';
import { confirmByName, expect, row, screenshot, submit, test } from '../support/fixtures.js';

const MARKUP = '<img/src=x/onerror=alert(1)>';

/** Sends inline commands on a new Redis connection, and waits for a reply that contains `last`. */
async function redis(broker, commands, last) {
  const socket = connect(broker.portBase + 7, '127.0.0.1').unref();
  await once(socket, 'connect');
  let replies = '';
  socket.on('data', (text) => (replies += text)).write(commands.map((line) => `${line}\r\n`).join(''));
  await expect.poll(() => replies, { intervals: [20] }).toContain(last);
  return socket;
}

async function kinesis(broker, action, body) {
  const response = await fetch(`http://${broker.address(1, 5)}`, {
    method: 'POST',
    headers: { 'content-type': 'application/x-amz-json-1.1', 'x-amz-target': `Kinesis_20131202.${action}` },
    body: JSON.stringify(body),
  });
  expect(response.ok, await response.text()).toBe(true);
}

async function browseIds(page, id) {
  await submit(page, { From: id }, 'Search');
  await expect(page.getByText('2 records shown')).toBeVisible();
  await page.getByRole('button', { name: 'Offset 1 of partition 0' }).click();
  await submit(page, {}, 'Show record id');
  await expect(page.locator('[data-record-id]')).toHaveText(id);
  await submit(page, {}, 'Hide record');
  await confirmByName(page, 'Hide record', id);
  await expect(page.getByText('Hidden', { exact: true })).toBeVisible();
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await screenshot(page, 'record-id');
}

async function useSnapshot(page, broker) {
  await page.getByRole('link', { name: 'snapshots', exact: true }).click();
  await submit(page, {}, 'Take snapshot');
  await submit(page.getByRole('dialog'), { Name: 'before-v2', Lifetime: '1d' }, 'Take');

  // The snapshot is listed before it is complete, which is when the dialog closes.
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await expect(row(page, 'before-v2')).toBeVisible();
  await screenshot(page, 'queue-snapshots');
  await post(broker, 'subscriptions/cabs/seek', { to: 'latest', skipEarlier: true });
  await submit(row(page, 'before-v2'), {}, 'Seek');
  await confirmByName(page, 'Seek to snapshot', 'before-v2');
  await expect(page.getByText('Moved queue')).toBeVisible();
  const { items } = await post(broker, 'subscriptions/cabs/receive', { limit: 1, waitMs: 40_000 });
  expect(items.map(({ record }) => record.offset)).toEqual([0]);
}

test('channels, pending records, snapshots and record ids show text as text', async ({ page, gateways }) => {
  // A new cluster reaches the feature level shortly after it is ready.
  await expect(() => post(gateways, 'channels/publish', { channel: 'c', value: '' })).toPass({ intervals: [50] });
  await kinesis(gateways, 'CreateStream', { StreamName: 'rides', ShardCount: 1, Tags: { team: 'a=b/c' } });
  const StreamARN = 'arn:aws:kinesis:us-east-1:000000000000:stream/rides';
  await kinesis(gateways, 'RegisterStreamConsumer', { StreamARN, ConsumerName: 'meter' });
  await post(gateways, 'topics/rides/records', { records: ['a', MARKUP, 'c'].map((value) => ({ value })) });
  await post(gateways, 'subscriptions', { name: 'cabs', topic: 'rides' });
  const commands = [`XREADGROUP GROUP cabs ${MARKUP} COUNT 1 STREAMS rides >`, `SUBSCRIBE ${MARKUP}`];
  const socket = await redis(gateways, commands, 'subscribe');
  const api = `${gateways.url()}/api/v1`;
  const { items } = await (await fetch(`${api}/topics/rides/partitions/0/log/records`)).json();

  await page.goto(`${gateways.url()}/channels`);
  await expect(row(page, MARKUP)).toContainText('Channel');
  await screenshot(page, 'channels');
  socket.destroy();

  await page.goto(`${gateways.url()}/queues/view?name=cabs&tab=pending`);
  await expect(row(page, MARKUP)).toHaveCount(2);
  await screenshot(page, 'queue-pending');
  await useSnapshot(page, gateways);

  await page.goto(`${gateways.url()}/topics/view?name=rides`);
  await expect(page.getByRole('group', { name: 'Kinesis tags' })).toContainText('team=a=b/c');
  await expect(page.getByRole('group', { name: 'Kinesis consumers' })).toContainText('meter');
  await expect(row(page, MARKUP)).toBeVisible();
  await browseIds(page, items[1].id);
});
