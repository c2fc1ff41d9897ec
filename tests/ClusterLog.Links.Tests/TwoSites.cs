using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Tests;
using ClusterLog.Links.Tests;
using ClusterLog.Replication.Shards;

[assembly: AssemblyFixture(typeof(TwoSites))]

// Most tests wait for the rounds of a link.
[assembly: CollectionBehavior(MaxParallelThreads = 8)]

namespace ClusterLog.Links.Tests;

/// <summary>A source and a target that the assembly's tests share. Each test uses names of its own.</summary>
public sealed class TwoSites : IAsyncLifetime
{
    public Site Source { get; } = new();

    public Site Target { get; } = new();

    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(Source.InitializeAsync().AsTask(), Target.InitializeAsync().AsTask());

        // The first group creates the coordinators. Reading offsets fails until all of them have a leader.
        var topic = await Source.CreateTopicAsync();
        await Source.CommitAsync(topic, topic, 0);
        foreach (var group in Source.Snapshot.Topics[InternalTopics.Groups].Partitions.Select(static one => one.Group))
        {
            await KafkaCluster.UntilAsync(
                () => Source.Services[1].Shards.AskAsync(group, shard => shard.Find(group)?.IsReadyToServe == true));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Target.DisposeAsync();
        await Source.DisposeAsync();
    }
}
