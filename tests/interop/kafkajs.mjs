// KafkaJS for kafka_clients.py. Records are `key:value` lines on standard input or output.
// Usage: node kafkajs.mjs ADDRESS produce TOPIC none|gzip
//        node kafkajs.mjs ADDRESS consume TOPIC GROUP COUNT
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import kafkajs from 'kafkajs';

const [address, action, topic, ...options] = process.argv.slice(2);
const { CLUSTERLOG_TLS_CA: caFile, CLUSTERLOG_USER: username, CLUSTERLOG_PASSWORD: password } = process.env;
const kafka = new kafkajs.Kafka({
  brokers: [address],
  logLevel: kafkajs.logLevel.ERROR,
  ...(caFile && { ssl: { ca: readFileSync(caFile) }, sasl: { mechanism: 'scram-sha-256', username, password } }),
});

async function produce(codec) {
  const lines = (await text(process.stdin)).split('\n').slice(0, -1);
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({
    topic,
    compression: codec === 'gzip' ? kafkajs.CompressionTypes.GZIP : kafkajs.CompressionTypes.None,
    messages: lines.map((line) => line.split(':')).map(([key, value]) => ({ key, value })),
  });
  await producer.disconnect();
}

async function consume(groupId, count) {
  const consumer = kafka.consumer({ groupId });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  let left = Number(count);
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
    consumer.run({
      eachMessage: async ({ message }) => {
        console.log(`${message.key}:${message.value}`);
        if (--left === 0) resolve();
      },
    }).catch(reject);
  });
  await consumer.disconnect();
}

await { produce, consume }[action](...options);
