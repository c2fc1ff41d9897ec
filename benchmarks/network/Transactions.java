import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Prints the milliseconds of each of a series of transactions on "pair". Usage: BOOTSTRAP COUNT */
public final class Transactions {
    public static void main(String[] args) {
        Map<String, Object> settings = Map.of("bootstrap.servers", args[0], "transactional.id", "java", "linger.ms", 0);
        var serializer = new ByteArraySerializer();
        try (var producer = new KafkaProducer<>(settings, serializer, serializer)) {
            producer.initTransactions();
            for (int left = Integer.parseInt(args[1]); left > 0; left--) {
                long started = System.nanoTime();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("pair", 0, null, new byte[100]));
                producer.send(new ProducerRecord<>("pair", 1, null, new byte[100]));
                producer.commitTransaction();
                System.out.println((System.nanoTime() - started) / 1e6);
            }
        }
    }
}
