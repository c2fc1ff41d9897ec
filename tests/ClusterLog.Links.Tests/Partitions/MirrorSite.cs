using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Features.Links;
using ClusterLog.Kafka.Tests;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Links.Tests.Partitions;

/// <summary>One broker without a link engine, so that tests write to mirrors themselves, one at a time.</summary>
[CollectionDefinition(nameof(MirrorSite))]
public sealed class MirrorSite : KafkaCluster, ICollectionFixture<MirrorSite>
{
    private long _lastLinkId;

    public MirrorSite() => Size = 1;

    /// <summary>Creates a link, and a mirror with one partition and the link's name.</summary>
    internal async Task<TestMirror> CreateMirrorAsync(TopicConfig? config = null)
    {
        var name = NewName();
        var link = new LinkInfo(++_lastLinkId, new(name, LinkProtocol.Kafka, ["127.0.0.1:1"], [name]));
        await Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.Links, Cancelled);
        await CommitAsync(new CreateLinkCommand(link));
        await new LinkStore(Services[1]).CreateMirrorAsync(link, name, Guid.Empty, 1, config ?? new(), Cancelled);
        var mirror = new TestMirror(this, link);
        await mirror.WaitForLeaderAsync();
        return mirror;
    }

    /// <summary>Restarts the broker, and waits until it serves the mirror.</summary>
    internal async Task RestartAsync(TestMirror mirror, bool isDiskFull = false)
    {
        Hosts[0].Options.Storage.MinFreeBytes = isDiskFull ? 1L << 60 : new BrokerOptions().Storage.MinFreeBytes;
        await KillAsync(1);
        await StartAsync(1);
        await mirror.WaitForLeaderAsync();
    }

    internal Task CommitAsync(MetadataCommand command) =>
        Services[1].MetadataService.CommitAsync(command, Patience, Cancelled);

    internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client) =>
        broker.Raft.TickInterval = TimeSpan.FromMilliseconds(10);
}
