import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Produces or consumes lines KEY:VALUE. Usage: LineClient produce|consume TOPIC [NAME=VALUE]... */
public class LineClient {
    public static void main(String[] args) throws Exception {
        var settings = new Properties();
        for (int i = 2; i < args.length; i++) {
            var pair = args[i].split("=", 2);
            settings.put(pair[0], pair[1]);
        }

        if (args[0].equals("produce")) {
            System.exit(produce(args[1], settings) == 0 ? 0 : 1);
        }

        consume(args[1], settings);
    }

    /** Returns the number of records that were not delivered. */
    static int produce(String topic, Properties settings) throws Exception {
        var failures = new AtomicInteger();
        var input = new BufferedReader(new InputStreamReader(System.in));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                var parts = line.split(":", 2);
                producer.send(new ProducerRecord<>(topic, parts[0], parts[1]), (stored, error) -> {
                    if (error != null) {
                        failures.incrementAndGet();
                    }
                });
            }
        }

        return failures.get();
    }

    static void consume(String topic, Properties settings) {
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (true) {
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    System.out.println(record.key() + ":" + record.value());
                }
            }
        }
    }
}
