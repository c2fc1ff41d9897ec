import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/**
 * The workloads produce-rounds, consume-rounds and latency-rounds of ClusterLog.Peers, with Kafka's Java client.
 * Usage: KafkaLoad WORKLOAD BOOTSTRAP --NAME=VALUE... Each input line, "SECONDS RATE", runs one round.
 */
public class KafkaLoad {
    static final int RECORD_BYTES = 1024;
    static final Map<String, String> options = new HashMap<>();

    interface Round {
        void run(double seconds, double rate) throws Exception;
    }

    public static void main(String[] arguments) throws Exception {
        for (var option : Arrays.copyOfRange(arguments, 2, arguments.length)) {
            var parts = option.substring(2).split("=", 2);
            options.put(parts[0], parts[1]);
        }
        Round round = switch (arguments[0]) {
            case "produce-rounds" -> new Producing(arguments[1]);
            case "consume-rounds" -> new Consuming(arguments[1]);
            case "latency-rounds" -> new Latency(arguments[1]);
            default -> throw new IllegalArgumentException("no workload is named " + arguments[0]);
        };
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null;) {
            var words = line.split(" ");
            round.run(Double.parseDouble(words[0]), Double.parseDouble(words[1]));
        }
        System.exit(0);
    }

    static int number(String option) {
        return Integer.parseInt(options.get(option));
    }

    static void report(long records, long started, double p50) {
        double seconds = (System.nanoTime() - started) / 1e9;
        System.out.printf(Locale.ROOT, "{\"records\": %d, \"mbPerSecond\": %f, \"latencyMs\": {\"p50\": %f}}%n",
            records, records * RECORD_BYTES / seconds / 1e6, p50);
    }

    static KafkaConsumer<ByteBuffer, ByteBuffer> newConsumer(String bootstrap, int waitMs) {
        Map<String, Object> config = Map.of(
            "bootstrap.servers", bootstrap, "fetch.max.wait.ms", waitMs, "auto.offset.reset", "earliest");
        var consumer = new KafkaConsumer<>(config, new ByteBufferDeserializer(), new ByteBufferDeserializer());
        var partitions = IntStream.range(0, number("partitions"));
        consumer.assign(partitions.mapToObj(p -> new TopicPartition(options.get("topic"), p)).toList());
        return consumer;
    }

    static class Producing implements Round {
        final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
        final Semaphore window = new Semaphore(number("window"));
        final boolean keyed = Boolean.parseBoolean(options.get("keyed"));
        final byte[][] values;

        Producing(String bootstrap) throws Exception {
            var file = Files.readAllBytes(Path.of(options.get("values")));
            values = new byte[file.length / RECORD_BYTES][];
            Arrays.setAll(values, i -> Arrays.copyOfRange(file, i * RECORD_BYTES, (i + 1) * RECORD_BYTES));
            Map<String, Object> config = Map.of(
                "bootstrap.servers", bootstrap,
                "acks", "all",
                "batch.size", number("batch-bytes"),
                "linger.ms", number("linger"),
                "compression.type", Boolean.parseBoolean(options.get("zstd")) ? "zstd" : "none");
            for (int i = 0; i < number("producers"); i++) {
                producers.add(new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer()));
            }
        }

        /** Latency is measured only with a rate, from each record's scheduled start. */
        public void run(double seconds, double rate) throws Exception {
            var latencies = new long[(int) Math.round(seconds * rate)];
            long started = System.nanoTime();
            int sent = 0;
            for (; rate > 0 ? sent < latencies.length : System.nanoTime() - started < seconds * 1e9; sent++) {
                long due = rate > 0 ? started + (long) (sent * 1e9 / rate) : started;
                while (due > System.nanoTime()) {
                    LockSupport.parkNanos(due - System.nanoTime());
                }
                send(sent, due, latencies);
            }
            window.acquire(number("window"));
            window.release(number("window"));
            finish(sent, started, latencies);
        }

        void finish(int sent, long started, long[] latencies) throws InterruptedException {
            Arrays.sort(latencies);
            report(sent, started, latencies.length > 0 ? latencies[latencies.length / 2] / 1e6 : 0);
        }

        byte[] value(int index, long due) {
            return values[index % values.length];
        }

        void send(int index, long due, long[] latencies) throws InterruptedException {
            window.acquire();
            var key = keyed ? ByteBuffer.allocate(8).putLong(ThreadLocalRandom.current().nextLong()).array() : null;
            var record = new ProducerRecord<>(options.get("topic"), key, value(index, due));
            producers.get(index % producers.size()).send(record, (metadata, error) -> {
                if (error != null) {
                    error.printStackTrace();
                    Runtime.getRuntime().halt(1);
                }
                if (index < latencies.length) {
                    latencies[index] = System.nanoTime() - due;
                }
                window.release();
            });
        }
    }

    /** A paced producer and a consumer. Each value starts with the time at which it was due. */
    static class Latency extends Producing {
        final BlockingQueue<Long> consumed = new LinkedBlockingQueue<>();

        Latency(String bootstrap) throws Exception {
            super(bootstrap);
            var thread = new Thread(() -> consume(newConsumer(bootstrap, 500)));
            thread.setDaemon(true);
            thread.start();
        }

        void consume(KafkaConsumer<ByteBuffer, ByteBuffer> consumer) {
            while (true) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    consumed.add(System.nanoTime() - record.value().getLong());
                }
            }
        }

        @Override
        byte[] value(int index, long due) {
            return ByteBuffer.wrap(super.value(index, due).clone()).putLong(due).array();
        }

        @Override
        void finish(int sent, long started, long[] latencies) throws InterruptedException {
            var endToEnd = new long[sent];
            for (int i = 0; i < sent; i++) {
                Long latency = consumed.poll(60, TimeUnit.SECONDS);
                if (latency == null) {
                    throw new IllegalStateException("consumed only " + i + " of " + sent + " records");
                }
                endToEnd[i] = latency;
            }
            System.out.printf(Locale.ROOT, "{\"records\": %d, \"latencyMs\": %s, \"endToEndMs\": %s}%n",
                sent, summary(latencies), summary(endToEnd));
        }

        static String summary(long[] nanoseconds) {
            Arrays.sort(nanoseconds);
            return String.format(Locale.ROOT, "{\"p50\": %f, \"p99\": %f}",
                nanoseconds[nanoseconds.length / 2] / 1e6, nanoseconds[(int) (nanoseconds.length * 0.99)] / 1e6);
        }
    }

    static class Consuming implements Round {
        final KafkaConsumer<ByteBuffer, ByteBuffer> consumer;

        Consuming(String bootstrap) {
            // A seek has to wait for the fetch that is parked at the end of the topic, so that wait is short.
            consumer = newConsumer(bootstrap, 10);
        }

        public void run(double seconds, double rate) {
            long started = System.nanoTime();
            long records = 0;
            do {
                consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
                for (long end = records + number("count"); records < end;) {
                    records += consumer.poll(Duration.ofSeconds(1)).count();
                }
            } while (System.nanoTime() - started < seconds * 1e9);
            report(records, started, 0);
        }
    }
}
