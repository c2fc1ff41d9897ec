import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The line client for Apache Kafka's Java library. See README.md. */
public class LineClient {
    public static void main(String[] args) throws Exception {
        var settings = new Properties();
        settings.put("bootstrap.servers", args[1]);
        for (var argument : args) {
            var pair = argument.split("=", 2);
            if (pair.length == 2) {
                settings.put(pair[0], pair[1]);
            }
        }

        if (args[0].equals("produce")) {
            produce(settings);
        } else {
            settings.put("group.id", args[3]);
            settings.put("enable.auto.commit", args[4].equals("auto"));
            settings.put("auto.offset.reset", args[5]);
            consume(settings, List.of(args[2].split(",")), args[4]);
        }
    }

    static void produce(Properties settings) throws Exception {
        var input = new BufferedReader(new InputStreamReader(System.in));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                var parts = line.split(" ");
                producer.send(new ProducerRecord<>(parts[0], parts[1], parts[2]), (stored, error) -> {
                    if (error == null) {
                        System.out.println(parts[2]);
                    } else {
                        System.err.println("not delivered: " + error);
                    }
                });
            }
        }
    }

    static void consume(Properties settings, List<String> topics, String commits) {
        var positions = new HashMap<TopicPartition, Long>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(topics, new Listener(consumer, positions, commits.equals("seek")));
            while (true) {
                var records = consumer.poll(Duration.ofMillis(100));
                for (var record : records) {
                    System.out.println(
                        "record " + record.topic() + " " + record.partition() + " " + record.offset() + " "
                        + record.value());
                    positions.put(new TopicPartition(record.topic(), record.partition()), record.offset() + 1);
                }

                if (!records.isEmpty() && commits.equals("manual")) {
                    try {
                        consumer.commitSync();
                    } catch (KafkaException error) {
                        System.err.println("not committed: " + error);
                    }
                }
            }
        }
    }

    record Listener(KafkaConsumer<?, ?> consumer, Map<TopicPartition, Long> positions, boolean seeks)
        implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            if (seeks) {
                consumer.endOffsets(partitions);
            }

            for (var partition : partitions) {
                System.out.println("assigned " + partition.topic() + " " + partition.partition());
                if (seeks) {
                    consumer.seek(partition, positions.getOrDefault(partition, 0L));
                }
            }
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        }
    }
}
