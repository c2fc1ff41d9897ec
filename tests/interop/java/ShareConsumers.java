import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

/** A share consumer of kafka-clients 4.2 or later accepts, releases and rejects. The argument is an address. */
public class ShareConsumers {
    static final String NAME = "java-tasks";
    static final List<AcknowledgeType> TYPES =
        List.of(AcknowledgeType.ACCEPT, AcknowledgeType.RELEASE, AcknowledgeType.REJECT);

    public static void main(String[] args) throws Exception {
        Map<String, Object> address = Map.of("bootstrap.servers", args[0]);
        try (var admin = Admin.create(address);
             var producer = new KafkaProducer<>(address, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic(NAME, Optional.of(3), Optional.empty()))).all().get();
            var fromStart = new AlterConfigOp(
                new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                Map.of(new ConfigResource(ConfigResource.Type.GROUP, NAME), List.of(fromStart))).all().get();
            for (var type : TYPES) {
                producer.send(new ProducerRecord<>(NAME, type.name(), type.name())).get();
            }
        }

        // A released record returns until the limit of five deliveries.
        var expected = Map.of("ACCEPT", List.of(1), "RELEASE", List.of(1, 2, 3, 4, 5), "REJECT", List.of(1));
        var found = consume(args[0], 7);
        if (!expected.equals(found)) {
            throw new AssertionError("delivery counts: expected " + expected + ", found " + found);
        }
    }

    static Map<String, List<Integer>> consume(String bootstrap, int deliveries) {
        Map<String, Object> config =
            Map.of("bootstrap.servers", bootstrap, "group.id", NAME, "share.acknowledgement.mode", "explicit");
        var counts = new HashMap<String, List<Integer>>();
        try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(NAME));
            while (counts.values().stream().mapToInt(List::size).sum() < deliveries) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    counts.computeIfAbsent(record.value(), value -> new ArrayList<>())
                        .add((int) record.deliveryCount().orElseThrow());
                    consumer.acknowledge(record, AcknowledgeType.valueOf(record.value()));
                }
                consumer.commitSync().values().forEach(result -> result.ifPresent(error -> {
                    throw error;
                }));
            }
        }
        return counts;
    }
}
