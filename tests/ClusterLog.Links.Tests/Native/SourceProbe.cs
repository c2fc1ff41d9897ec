using System.Buffers;
using System.Text;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Client;
using ClusterLog.Links.Native;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Native;

/// <summary>Drives a native source as the copier would.</summary>
internal static class SourceProbe
{
    public static NativeSource Open(this Site target, LinkDefinition link, LinkSecrets? secrets = null) =>
        new(new(link, secrets ?? new(), target.Services[1]));

    public static async Task<string> CreateWithAsync(this Site site, params string[] settings)
    {
        var config = settings.Select(static one => one.Split('=')).ToDictionary(one => one[0], one => one[1]);
        var options = new CreateTopicOptions { Partitions = 1, Config = config };
        return (await site.Native.Admin.CreateTopicAsync(NewName(), options, Cancelled)).Name;
    }

    public static ProducerRecord Record(string topic, string value) => new(topic, Encoding.UTF8.GetBytes(value));

    /// <summary>Writes one batch for each value.</summary>
    public static async Task WriteAsync(this Site site, string topic, params string[] values)
    {
        await using var producer = site.Native.CreateProducer(new() { Linger = TimeSpan.Zero });
        foreach (var value in values)
        {
            await producer.ProduceAsync(Record(topic, value), Cancelled);
        }
    }

    /// <summary>Fetches partition 0 until the outcome is not Retry. The batches stay valid.</summary>
    public static async Task<FetchedPartition> FetchAsync(
        this NativeSource source, string topic, long offset, long mark = -1, int bytesMax = 1 << 20)
    {
        FetchedPartition? found = null;
        await UntilAsync(async () =>
        {
            try
            {
                var route = (await source.LocateAsync([topic], Cancelled)).Topics[topic];
                await using var reader = source.OpenReader(route.Leaders[0]);
                SourcePosition position = new(new(topic, 0), route.TopicId, offset, mark);
                found = (await reader.FetchAsync([position], bytesMax, TimeSpan.Zero, Cancelled)).Partitions[0];
            }
            catch (SourceException)
            {
                // The source is restarting.
            }

            return found is { Outcome: not FetchOutcome.Retry };
        });
        return found!.Value;
    }

    /// <summary>The records, after checking that a mirror would accept their batches.</summary>
    public static List<(long Offset, string Value, DeliveryAttributes Delivery)> Records(this FetchedPartition fetched)
    {
        List<(long, string, DeliveryAttributes)> records = [];
        foreach (var batch in fetched.Batches.Select(static batch => batch.ToArray()))
        {
            using var memory = new RecordMemory();
            Assert.True(RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid);
            Assert.Null(PartitionImport.FindProblem(batch, reader.Header));
            while (reader.TryRead(out var record))
            {
                var value = Encoding.UTF8.GetString(record.Value.GetValueOrDefault().Span);
                records.Add((record.Offset, value, record.Delivery));
            }
        }

        return records;
    }

    /// <summary>Such as "0=a 2=b".</summary>
    public static string Text(this FetchedPartition fetched) =>
        string.Join(' ', fetched.Records().Select(static one => $"{one.Offset}={one.Value}"));
}
