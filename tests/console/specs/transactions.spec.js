import { createRequire } from 'node:module';
import { confirmByName, expect, follow, openSection, row, screenshot, test } from '../support/fixtures.js';

const { Kafka, Partitioners, logLevel } = createRequire(new URL('../../interop/', import.meta.url))('kafkajs');

test('an operator aborts the stuck transactions of Kafka clients, and their group moves on', async ({ page, demo }) => {
  await demo.cli('topic create ledger --partitions 1');
  const kafka = new Kafka({ brokers: [demo.address(1, 3)], logLevel: logLevel.NOTHING, retry: { retries: 12 } });
  const consumer = kafka.consumer({ groupId: 'auditors', maxWaitTimeInMs: 200 });
  const producers = ['billing', 'refunds'].map((transactionalId) =>
    kafka.producer({ transactionalId, transactionTimeout: 300_000, createPartitioner: Partitioners.DefaultPartitioner }));
  try {
    for (const producer of producers) {
      await producer.connect();
      await (await producer.transaction()).send({ topic: 'ledger', messages: [{ value: 'uncommitted' }] });
    }

    const received = [];
    await demo.cli('produce ledger', 'plain\n');
    await consumer.subscribe({ topic: 'ledger', fromBeginning: true });
    await consumer.run({ eachMessage: async ({ message }) => received.push(`${message.value}`) });

    expect(await demo.cli('transaction list')).toMatch(/billing.*open.*\n.*refunds.*open/i);
    expect(await demo.cli('transaction describe refunds')).toContain('ledger');
    expect(await demo.cli('transaction abort refunds --yes')).toMatch(/abort/i);
    await page.goto(`${demo.url()}/transactions`);
    await expect(row(page, 'refunds')).toContainText('Aborted');
    await expect(row(page, 'billing')).toContainText(/Open\s*ledger/);
    await screenshot(page, 'transactions');
    expect(received).toEqual([]);

    await row(page, 'billing').getByRole('button', { name: 'Abort' }).click();
    await confirmByName(page, 'Abort transaction', 'billing');
    await expect.poll(() => received).toEqual(['plain']);

    await openSection(page, 'Groups');
    await follow(page, 'auditors');
    await expect(row(page, 'ledger/0')).toContainText('kafkajs');
    await screenshot(page, 'kafka-group');
  } finally {
    await Promise.all([consumer, ...producers].map((client) => client.disconnect()));
  }
});
