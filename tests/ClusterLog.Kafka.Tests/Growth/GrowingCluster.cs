using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;

namespace ClusterLog.Kafka.Tests.Growth;

/// <summary>Three brokers that grow and compact topics at once, with little memory for keys and ids.</summary>
public sealed class GrowingCluster : KafkaCluster
{
    public async Task<string> CreateAsync(params string[] settings)
    {
        var name = NewName();
        var config = settings.Select(setting => setting.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]);
        await Native.Admin.CreateTopicAsync(name, new() { Partitions = 1, Config = config }, Cancelled);
        await SettleAsync();
        return name;
    }

    public async Task GrowAsync(string name, int partitions)
    {
        await Native.Admin.GrowTopicAsync(name, partitions, cancellationToken: Cancelled);
        await SettleAsync();
    }

    internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
    {
        broker.Topics.GrowthQuietTime = TimeSpan.FromMilliseconds(100);
        broker.Compaction.Interval = TimeSpan.FromMilliseconds(100);
        broker.Compaction.SegmentAgeMax = TimeSpan.FromMilliseconds(1);
        broker.Compaction.MapBytesMax = 4 << 10;
        broker.Limits.MessageIdsInMemoryMax = 1_000;
        broker.Storage.SegmentFlushBytes = 1;
        broker.Storage.SegmentFlushInterval = TimeSpan.Zero;
    }
}
