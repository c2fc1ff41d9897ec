import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.*;

/** The producer, the consumer and the admin client of kafka-clients 3.6 or later. The argument is an address. */
public class Clients {
    static final String TOPIC = "java-clients";
    static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    static String bootstrap;

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        try (var admin = Admin.create(config(Map.of()))) {
            createTopic(admin);
            for (var codec : CODECS) {
                try (var producer = producer(Map.of("compression.type", codec))) {
                    producer.send(new ProducerRecord<>(TOPIC, 0, 1L, "key", codec)).get();
                }
            }
            transact(admin);
            consume();
        }
    }

    static void createTopic(Admin admin) throws Exception {
        var settings = Map.of(
            "segment.ms", "3600000", "message.timestamp.type", "LogAppendTime", "max.message.bytes", "1048588");
        admin.createTopics(List.of(new NewTopic(TOPIC, Optional.of(1), Optional.empty()).configs(settings)))
            .all().get();
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
        var described = new HashMap<String, String>();
        for (var entry : admin.describeConfigs(List.of(resource)).all().get().get(resource).entries()) {
            if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                described.put(entry.name(), entry.value());
            }
        }
        expect("the topic's own settings", settings, described);
    }

    /** Uses the one-hour timeout of Flink's sink, and the calls with which it finds open transactions. */
    static void transact(Admin admin) throws Exception {
        try (var producer = producer(Map.of("transactional.id", TOPIC, "transaction.timeout.ms", "3600000"))) {
            producer.initTransactions();
            producer.beginTransaction();
            var offset = producer.send(new ProducerRecord<>(TOPIC, "key", "aborted")).get().offset();
            var open = admin.listTransactions(
                new ListTransactionsOptions().filterStates(List.of(TransactionState.ONGOING))).all().get();
            expect("the open transactions", List.of(TOPIC), open.stream().map(one -> one.transactionalId()).toList());
            var producers = admin.describeProducers(List.of(PARTITION)).partitionResult(PARTITION).get();
            expect("their first offsets", List.of(offset), producers.activeProducers().stream()
                .flatMap(one -> one.currentTransactionStartOffset().stream().boxed()).toList());
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TOPIC, "key", "committed"));
            producer.commitTransaction();
        }
    }

    static void consume() {
        var settings = Map.of("group.id", TOPIC, "auto.offset.reset", "earliest", "isolation.level", "read_committed");
        var expected = new ArrayList<>(CODECS);
        expected.add("committed");
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(config(settings), new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            while (values.size() < expected.size()) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    expect("the timestamp type", TimestampType.LOG_APPEND_TIME, record.timestampType());
                    expect("the broker sets the timestamp", true, record.timestamp() > 1);
                    values.add(record.value());
                }
            }
            consumer.commitSync();
        }
        expect("the records", expected, values);
    }

    static KafkaProducer<String, String> producer(Map<String, String> settings) {
        return new KafkaProducer<>(config(settings), new StringSerializer(), new StringSerializer());
    }

    static Map<String, Object> config(Map<String, String> settings) {
        var config = new HashMap<String, Object>(settings);
        config.put("bootstrap.servers", bootstrap);
        return config;
    }

    static void expect(String what, Object expected, Object found) {
        if (!expected.equals(found)) {
            throw new AssertionError(what + ": expected " + expected + ", found " + found);
        }
    }
}
