import { createRequire } from 'node:module';
import { connect } from 'node:net';
import { post } from '../support/api.js';
import { expect, openSection, row, screenshot, submit, test } from '../support/fixtures.js';

const { Kafka, Partitioners, logLevel } = createRequire(new URL('../../interop/', import.meta.url))('kafkajs');

/** Starts a long poll on a socket of its own, which the broker lists under the given user agent. */
function poll(cluster, agent, request, body = '') {
  const [host, port] = cluster.address(2, 2).split(':');
  const socket = connect({ host, port }).on('error', () => {}).resume();
  socket.write([
    `${request} HTTP/1.1`, `Host: ${cluster.address(2, 2)}`, `User-Agent: ${agent}`, 'Content-Type: application/json',
    `Authorization: Basic ${btoa(`admin:${cluster.password}`)}`, `Content-Length: ${body.length}`, '', body,
  ].join('\r\n'));
  return socket;
}

test('an operator finds the consumer of a queue and closes its connection', async ({ page, cluster, logIn }) => {
  await logIn('/connections');
  await post(cluster, 'topics', { name: 'parcels', partitions: 1 });
  await post(cluster, 'subscriptions', { name: 'couriers', topic: 'parcels' });
  await page.goto('/queues/view?name=couriers&tab=consumers');
  await expect(page.getByRole('heading', { name: 'No connections' })).toBeVisible();

  const worker = poll(cluster, '<b>courier</b>', 'POST /api/v1/subscriptions/couriers/receive', '{"waitMs":60000}');
  const reader = poll(cluster, 'tracker/1.4', 'GET /api/v1/topics/parcels/tail');
  try {
    await expect(row(page, '<b>courier</b>')).toContainText(/HTTP.*admin.*to broker 2.*Receives from couriers/s);
    await expect(row(page, 'tracker/1.4')).toHaveCount(0);
    await screenshot(page, 'queue-consumers');

    await openSection(page, 'Connections');
    await expect(row(page, 'tracker/1.4')).toContainText('Consumes parcels');
    await screenshot(page, 'connections');
    await page.getByLabel('Filter').fill('courier');
    await expect(row(page, 'tracker/1.4')).toHaveCount(0);
    await row(page, '<b>courier</b>').getByRole('button', { name: 'Close' }).click();
    await submit(page.getByRole('dialog'), { Reason: 'wrong queue' }, 'Close connection');
    await expect.poll(() => worker.destroyed).toBe(true);
    await expect(row(page, '<b>courier</b>')).toHaveCount(0);

    const table = await cluster.cli('connection list --topic parcels');
    expect(table).toMatch(/http +admin .*tracker\/1.4 +consumer of parcels/);
    const { connections } = JSON.parse(await cluster.cli('connection list --topic parcels --protocol http -o json'));
    expect(await cluster.cli(`connection close ${connections[0].id}`)).toContain('Closed connection 2-');
    await expect.poll(() => reader.destroyed).toBe(true);

    await openSection(page, 'Audit log');
    await expect(row(page, 'wrong queue')).toContainText('CloseConnection');
  } finally {
    [worker, reader].forEach((socket) => socket.destroy());
  }
});

test('a topic shows its producers and consumers, with their groups', async ({ page, demo }) => {
  const kafka = new Kafka({ clientId: 'importer', brokers: [demo.address(1, 3)], logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await page.goto(`${demo.url()}/topics/view?name=demo.orders&tab=clients`);
  try {
    await expect(row(page, /Consumes demo.orders in group \S+/).first()).toContainText('demo-shop');
    await producer.connect();
    await producer.send({ topic: 'demo.orders', messages: [{ key: 'k', value: '{}' }] });
    await expect(row(page, 'importer')).toContainText(/Kafka.*Produces to demo.orders/s);
    await screenshot(page, 'topic-clients');
  } finally {
    await producer.disconnect();
  }
});
