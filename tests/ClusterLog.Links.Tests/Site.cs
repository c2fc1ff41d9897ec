using System.Text;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Kafka.Tests;
using ClusterLog.Links.Control;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Links.Tests;

/// <summary>An in-process cluster that can be the source or the target of a link. One broker by default.</summary>
public class Site : KafkaCluster
{
    public Site() => Size = 1;

    internal LinkTimings Timings { get; init; } = new()
    {
        Poll = TimeSpan.FromMilliseconds(50),
        Status = TimeSpan.FromMilliseconds(100),
        Discovery = TimeSpan.FromMilliseconds(150),
        Absence = TimeSpan.FromMilliseconds(300),
        Quiet = TimeSpan.FromMilliseconds(150),
        Progress = TimeSpan.FromMilliseconds(300),
        LastRead = TimeSpan.FromSeconds(30),
        RoundIntervalMax = TimeSpan.FromMilliseconds(300),
    };

    /// <summary>The newest metadata of any broker.</summary>
    internal MetadataSnapshot Snapshot =>
        Hosts.Select(static host => host.Metadata.Snapshot).MaxBy(static snapshot => snapshot.Version.Value)!;

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        await Task.WhenAll(Hosts.Select(static one => one.WaitForFeatureLevelAsync(FeatureLevel.Failover, Cancelled)));
    }

    /// <summary>A link from this site, for the topics and for the groups whose names start with the prefix.</summary>
    public LinkDefinition LinkTo(LinkProtocol protocol, string prefix)
    {
        var addresses = Hosts.Select(host =>
            $"{(protocol == LinkProtocol.Kafka ? host.Options.Kafka.Listen : host.Options.ClientListen)}");
        return new(NewName(), protocol, [.. addresses], [$"{prefix}*"]) { Groups = [$"{prefix}*"] };
    }

    /// <summary>Writes records with a key, a value and a header to each of the first partitions.</summary>
    public async Task<DeliveryReport[]> ProduceAsync(string topic, int records = 1, int partitions = 1)
    {
        await using var producer = Native.CreateProducer();
        return await Task.WhenAll(
            from partition in Enumerable.Range(0, partitions)
            from number in Enumerable.Range(0, records)
            let record = new ProducerRecord(topic, Encoding.UTF8.GetBytes(NewName()))
            {
                Partition = partition,
                Key = Encoding.UTF8.GetBytes($"key{number}"),
                Headers = [new("origin", "test"u8.ToArray())],
            }
            select producer.ProduceAsync(record, Cancelled));
    }

    /// <summary>One line for each committed record, ordered by partition and offset.</summary>
    public async Task<string[]> DumpAsync(string topic)
    {
        return
        [
            .. from record in await ReadNativeAsync(topic)
               orderby record.Partition, record.Offset.Value
               let headers = string.Join(',', record.Headers.Select(header => $"{header.Name}={Hex(header.Value)}"))
               select $"{record.Partition}@{record.Offset} {record.Timestamp:O} {Hex(record.Key)} {Hex(record.Value)} "
                   + headers,
        ];

        static string Hex(ReadOnlyMemory<byte>? bytes) => bytes is { } some ? Convert.ToHexString(some.Span) : "null";
    }

    /// <summary>Commits a group's offset in partition 0.</summary>
    public Task CommitAsync(string group, string topic, long offset) => Native.Admin.SetGroupOffsetsAsync(
        group, [new(new(topic, 0), StartPosition.AtOffset(offset))], cancellationToken: Cancelled);

    /// <summary>A group's offset in partition 0; null if it has none.</summary>
    public async Task<long?> CommittedAsync(string group, string topic)
    {
        try
        {
            var partitions = (await Native.Admin.DescribeGroupAsync(group, Cancelled)).Partitions;
            var first = partitions.FirstOrDefault(one => one.Partition == new TopicPartition(topic, 0));
            return first?.CommittedOffset?.Value;
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownGroup)
        {
            return null;
        }
    }

    internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
    {
        LinkHost.AddTo(broker, (services, loggers) => new LinkEngine(services, loggers, Timings));
        broker.Links.AllowedSources = "127.0.0.1";
        broker.Kafka.AutoCreateTopics = false;
        broker.Raft.TickInterval = TimeSpan.FromMilliseconds(Size == 1 ? 10 : 50);
    }
}
