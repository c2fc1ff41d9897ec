using System.Collections.Concurrent;
using System.Text;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.GroupMember;

/// <summary>The native line client. See tests/interop/growth/README.md.</summary>
internal static class LineClient
{
    private const int RecordsPerCommit = 100;

    public static async Task RunAsync(string[] args)
    {
        await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = args[1].Split(',') });
        if (args[0] == "produce")
        {
            await ProduceAsync(client);
            return;
        }

        var options = new GroupConsumerOptions
        {
            Topics = args[2].Split(','),
            Group = args[3],
            CommitMode = args[4] == "auto" ? CommitMode.AfterProcessing : CommitMode.Manual,
            WhenNotCommitted = Enum.Parse<OffsetResetPolicy>(args[5], ignoreCase: true),
        };
        await ConsumeAsync(client, options, args[4]);
    }

    private static async Task ProduceAsync(ClusterLogClient client)
    {
        await using var producer = client.CreateProducer();
        while (await Console.In.ReadLineAsync() is { } line)
        {
            var parts = line.Split(' ');
            var key = Encoding.UTF8.GetBytes(parts[1]);
            var record = new ProducerRecord(parts[0], Encoding.UTF8.GetBytes(parts[2])) { Key = key };
            await producer.EnqueueAsync(record, report => Report(report, parts[2]));
        }

        await producer.FlushAsync();
    }

    private static void Report(DeliveryReport report, string value)
    {
        if (report.Error is null)
        {
            Console.WriteLine(value);
        }
        else
        {
            Console.Error.WriteLine($"not delivered: {report.Error.Message}");
        }
    }

    private static async Task ConsumeAsync(ClusterLogClient client, GroupConsumerOptions options, string commits)
    {
        var positions = new ConcurrentDictionary<TopicPartition, long>();
        await using var consumer = client.JoinGroup(options with { OnAssigned = OnAssignedAsync });
        var count = 0;
        await foreach (var record in consumer.ConsumeAsync())
        {
            var (topic, partition) = record.Partition;
            var value = Encoding.UTF8.GetString(record.Value!.Value.Span);
            Console.WriteLine($"record {topic} {partition} {record.Offset.Value} {value}");
            positions[record.Partition] = record.Offset.Value + 1;
            if (commits == "manual" && ++count % RecordsPerCommit == 0)
            {
                await CommitAsync(consumer, positions);
            }
        }

        async Task OnAssignedAsync(
            GroupConsumer member, IReadOnlyList<AssignedPartition> partitions, CancellationToken cancellationToken)
        {
            foreach (var partition in partitions.Select(static assigned => assigned.Partition))
            {
                await Console.Out.WriteLineAsync($"assigned {partition.Topic} {partition.Partition}");
                if (commits == "seek")
                {
                    member.Seek(partition, StartPosition.AtOffset(positions.GetValueOrDefault(partition)));
                }
            }
        }
    }

    private static async Task CommitAsync(GroupConsumer consumer, IReadOnlyDictionary<TopicPartition, long> positions)
    {
        try
        {
            await consumer.CommitAsync(positions.ToDictionary(pair => pair.Key, pair => new Offset(pair.Value)));
        }
        catch (ClusterLogException error)
        {
            await Console.Error.WriteLineAsync($"not committed: {error.Message}");
        }
    }
}
