using System.Globalization;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Microsoft.Extensions.Logging.Abstractions;
using Streamiz.Kafka.Net;
using Streamiz.Kafka.Net.SerDes;
using Streamiz.Kafka.Net.Table;

namespace ClusterLog.Frameworks;

/// <summary>A word count with exactly-once processing, a repartition topic and a store with a changelog.</summary>
public static class StreamizApplication
{
    private const string Lines = "lines";
    private const string Counts = "counts";
    private const int LineCount = 100;

    private static readonly string[] Words = ["red", "green", "blue"];

    public static async Task RunAsync(string bootstrap)
    {
        using var admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = bootstrap }).Build();
        await admin.CreateTopicsAsync([Topic(Lines), Topic(Counts)]);
        using var consumer = new ConsumerBuilder<string, string>(new ConsumerConfig
        {
            BootstrapServers = bootstrap,
            GroupId = "totals",
            AutoOffsetReset = AutoOffsetReset.Earliest,
        }).Build();
        consumer.Subscribe(Counts);
        var totals = Words.ToDictionary(static word => word, static _ => 0);

        // The second instance has no local state, so its counts continue only if it restores the changelog.
        foreach (var round in (int[])[1, 2])
        {
            Produce(bootstrap);
            using var stream = CreateStream(bootstrap);
            await stream.StartAsync();
            using var patience = new CancellationTokenSource(Expect.Patience);
            while (totals.Values.Any(total => total < round * LineCount))
            {
                var message = consumer.Consume(patience.Token).Message;
                Expect.Equal(Text(++totals[message.Key]), message.Value, $"The count of '{message.Key}'");
            }
        }

        Expect.Equal(Words.Length * 2 * LineCount, totals.Values.Sum(), "The sum of the counts");
        consumer.Close();
    }

    private static TopicSpecification Topic(string name) => new() { Name = name, NumPartitions = 2 };

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Writes each line twice, in a transaction that is aborted and in one that is committed.</summary>
    private static void Produce(string bootstrap)
    {
        var config = new ProducerConfig { BootstrapServers = bootstrap, TransactionalId = "lines" };
        using var producer = new ProducerBuilder<string, string>(config).Build();
        producer.InitTransactions(Expect.Patience);
        foreach (var end in (Action<TimeSpan>[])[producer.AbortTransaction, producer.CommitTransaction])
        {
            producer.BeginTransaction();
            for (var line = 0; line < LineCount; line++)
            {
                producer.Produce(Lines, new() { Key = Text(line), Value = string.Join(' ', Words) });
            }

            producer.Flush(Expect.Patience);
            end(Expect.Patience);
        }
    }

    private static KafkaStream CreateStream(string bootstrap)
    {
        var builder = new StreamBuilder();
        builder.Stream<string, string>(Lines)
            .FlatMapValues(static (line, _) => line.Split(' '))
            .GroupBy(static (_, word, _) => word)
            .Count(InMemory.As<string, long>("words").WithValueSerdes<Int64SerDes>())
            .ToStream()
            .MapValues(static (count, _) => Text(count))
            .To(Counts);
        return new(builder.Build(), new StreamConfig<StringSerDes, StringSerDes>
        {
            ApplicationId = "word-count",
            BootstrapServers = bootstrap,
            Guarantee = ProcessingGuarantee.EXACTLY_ONCE,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            Logger = NullLoggerFactory.Instance,
        });
    }
}
