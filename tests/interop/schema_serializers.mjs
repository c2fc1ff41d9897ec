// Confluent's JavaScript serializers for kafka_clients.py: each format writes records with KafkaJS, and a second
// registry client, with an empty cache, reads them back.
// Usage: node schema_serializers.mjs KAFKA_ADDRESS REGISTRY_URL
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';

// The serializers are CommonJS, and must share one copy of the Protobuf runtime with this file.
const require = createRequire(import.meta.url);
const protobuf = require('@bufbuild/protobuf');
const wellKnown = require('@bufbuild/protobuf/wkt');
const confluent = require('@confluentinc/schemaregistry');
const kafkajs = require('kafkajs');

const [address, url] = process.argv.slice(2);
const kafka = new kafkajs.Kafka({ brokers: [address], connectionTimeout: 30_000, logLevel: kafkajs.logLevel.ERROR });
const connect = () => new confluent.SchemaRegistryClient({ baseURLs: [url] });
const orders = [{ item: 'Grüße', quantity: 3 }, { item: 'tea', quantity: 70000 }];

/** What protoc generates for: message Order { string item = 1; int32 quantity = 2; } */
function describeOrder() {
  const { FieldDescriptorProto_Type: types, FieldDescriptorProto_Label: labels } = wellKnown;
  const field = (name, number, type) => ({ name, number, type, label: labels.OPTIONAL, jsonName: name });
  const file = protobuf.create(wellKnown.FileDescriptorProtoSchema, {
    name: 'order.proto',
    package: 'shop',
    syntax: 'proto3',
    messageType: [{ name: 'Order', field: [field('item', 1, types.STRING), field('quantity', 2, types.INT32)] }],
  });
  return protobuf.createFileRegistry(file, () => undefined).getMessage('shop.Order');
}

async function send(topic, values) {
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
  await producer.connect();
  await producer.send({ topic, messages: values.map((value) => ({ key: 'order', value })) });
  await producer.disconnect();
}

async function receive(topic, count) {
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const values = [];
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
    const eachMessage = async ({ message }) => {
      if (values.push(message.value) === count) resolve();
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  await consumer.disconnect();
  return values;
}

async function exchange(format, options, toMessage) {
  const topic = `js-${format.toLowerCase()}`;
  const settings = { autoRegisterSchemas: true, ...options };
  const serializer = new confluent[`${format}Serializer`](connect(), confluent.SerdeType.VALUE, settings);
  await send(topic, await Promise.all(orders.map((order) => serializer.serialize(topic, toMessage(order)))));

  const registry = connect();
  const deserializer = new confluent[`${format}Deserializer`](registry, confluent.SerdeType.VALUE, {});
  const values = await receive(topic, orders.length);
  const decoded = await Promise.all(values.map((value) => deserializer.deserialize(topic, value)));
  assert.deepEqual(decoded.map(({ item, quantity }) => ({ item, quantity })), orders);
  const latest = await registry.getLatestSchemaMetadata(`${topic}-value`);
  assert.deepEqual([latest.id, latest.version], [values[0].readInt32BE(1), 1]);
  console.log(format);
}

const Order = describeOrder();
await Promise.all([
  exchange('Avro', {}, (order) => order),
  exchange('Json', { validate: true }, (order) => order),
  exchange('Protobuf', { registry: protobuf.createMutableRegistry(Order) }, (order) => protobuf.create(Order, order)),
]);
await assert.rejects(connect().register('js-avro-value', { schema: '"int"' }), { status: 409, errorCode: 409 });
