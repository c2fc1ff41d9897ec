// The line client for KafkaJS. See README.md. The values of settings are JSON.
// A producer sends what it reads at once in one call, or each record by itself with recordPerSend=true.
const { Kafka, Partitioners, logLevel } = require('kafkajs');

const [role, brokers, ...options] = process.argv.slice(2);
const pairs = options.filter((option) => option.includes('=')).map((option) => option.split('='));
const { recordPerSend, ...settings } = Object.fromEntries(pairs.map(([name, value]) => [name, JSON.parse(value)]));
const kafka = new Kafka({ brokers: brokers.split(','), logLevel: logLevel.NOTHING });

async function send(producer, lines) {
  const topics = new Map();
  for (const [topic, key, value] of lines.map((line) => line.split(' '))) {
    topics.set(topic, [...(topics.get(topic) ?? []), { key, value }]);
  }

  try {
    await producer.sendBatch({ topicMessages: [...topics].map(([topic, messages]) => ({ topic, messages })) });
    console.log(lines.map((line) => line.split(' ')[2]).join('\n'));
  } catch (error) {
    console.error(`not delivered: ${error.message}`);
  }
}

async function produce() {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...settings });
  await producer.connect();
  const sends = [];
  let rest = '';
  for await (const chunk of process.stdin) {
    const lines = `${rest}${chunk}`.split('\n');
    rest = lines.pop();
    const calls = recordPerSend ? lines.map((line) => [line]) : [lines];
    sends.push(...calls.filter((call) => call.length > 0).map((call) => send(producer, call)));
  }

  await Promise.all(sends);
  await producer.disconnect();
}

async function consume(topics, groupId, commits, start) {
  const consumer = kafka.consumer({ groupId, ...settings });
  const admin = kafka.admin();
  const positions = new Map();
  consumer.on(consumer.events.CRASH, ({ payload }) => {
    console.error(`${groupId} has crashed: ${payload.error.message}`);
    if (!payload.restart) {
      process.exit(1);
    }
  });
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    for (const [topic, partitions] of Object.entries(payload.memberAssignment)) {
      if (commits === 'seek') {
        admin.fetchTopicOffsets(topic).catch((error) => console.error(`no end offset: ${error.message}`));
      }

      for (const partition of partitions) {
        console.log(`assigned ${topic} ${partition}`);
        if (commits === 'seek') {
          consumer.seek({ topic, partition, offset: `${positions.get(`${topic} ${partition}`) ?? 0}` });
        }
      }
    }
  });

  await consumer.connect();
  await consumer.subscribe({ topics: topics.split(','), fromBeginning: start === 'earliest' });
  await consumer.run({
    autoCommit: commits === 'auto',
    eachBatch: async ({ batch: { topic, partition, messages } }) => {
      for (const { offset, value } of messages) {
        console.log(`record ${topic} ${partition} ${offset} ${value}`);
      }

      const next = Number(messages.at(-1).offset) + 1;
      positions.set(`${topic} ${partition}`, next);
      if (commits === 'manual') {
        // It fails in a rebalance, and the consumer would stop for good if the error left this function.
        await consumer
          .commitOffsets([{ topic, partition, offset: `${next}` }])
          .catch((error) => console.error(`not committed: ${error.message}`));
      }
    },
  });
}

(role === 'produce' ? produce() : consume(...options)).catch((error) => {
  console.error(error);
  process.exit(1);
});
