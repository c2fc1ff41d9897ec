import java.nio.file.Files;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/** Kafka Streams joins orders with the price at their time, exactly once. The argument is an address. */
public class VersionedJoin {
    static final long START = System.currentTimeMillis();

    public static void main(String[] args) throws Exception {
        Map<String, Object> address = Map.of("bootstrap.servers", args[0]);
        Map<String, Object> reading = Map.of(
            "bootstrap.servers", args[0], "isolation.level", "read_committed", "auto.offset.reset", "earliest");
        try (var admin = Admin.create(address);
             var producer = new KafkaProducer<>(address, new StringSerializer(), new StringSerializer());
             var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
            admin.createTopics(List.of(topic("prices"), topic("orders"), topic("bills"))).all().get();
            consumer.assign(List.of(new TopicPartition("bills", 0)));
            producer.send(new ProducerRecord<>("prices", 0, START, "tea", "3")).get();
            producer.send(new ProducerRecord<>("prices", 0, START + 20, "tea", "4")).get();
            producer.send(new ProducerRecord<>("orders", 0, START + 30, "tea", "later")).get();
            expectBill(args[0], consumer, "later costs 4");

            // The second instance has no local state, so it needs the earlier price from the changelog.
            producer.send(new ProducerRecord<>("orders", 0, START + 10, "tea", "earlier")).get();
            expectBill(args[0], consumer, "earlier costs 3");
        }
    }

    static NewTopic topic(String name) {
        return new NewTopic(name, Optional.of(1), Optional.empty());
    }

    static void expectBill(String bootstrap, KafkaConsumer<String, String> consumer, String bill) throws Exception {
        var builder = new StreamsBuilder();
        var store = Stores.persistentVersionedKeyValueStore("prices", Duration.ofHours(1));
        var prices = builder.table("prices", Materialized.<String, String>as(store));
        builder.<String, String>stream("orders").join(prices, (order, price) -> order + " costs " + price).to("bills");
        var config = new StreamsConfig(Map.of(
            "bootstrap.servers", bootstrap,
            "application.id", "billing",
            "processing.guarantee", "exactly_once_v2",
            "consumer.session.timeout.ms", "6000",
            "state.dir", Files.createTempDirectory("billing").toString(),
            "default.key.serde", Serdes.StringSerde.class,
            "default.value.serde", Serdes.StringSerde.class));
        var found = new ArrayList<String>();
        try (var streams = new KafkaStreams(builder.build(), config)) {
            streams.start();
            while (found.isEmpty() && streams.state() != KafkaStreams.State.ERROR) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> found.add(record.value()));
            }
        }
        if (!found.equals(List.of(bill))) {
            throw new AssertionError("expected " + bill + ", found " + found);
        }
    }
}
