using ClusterLog.Broker.Controllers.Features;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Replication.Peers;
using ClusterLog.Broker.Tests.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Controllers.Features;

public sealed class LevelRaiserTests : IAsyncLifetime
{
    private const string Earlier = "0.1.0";
    private const string Current = "0.1.0+levels.1-2";

    private readonly FakeMetadataGroup _group = new() { IsLeader = true, Leader = new ReplicaId(1) };
    private readonly FakePeers _peers = new();
    private MeshNode[] _nodes = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => default;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task TryRaise_WhenAllHaveAnnouncedIt_RaisesOnce()
    {
        var raiser = await StartAsync(FeatureLevel.Spoken);
        Register(1, Current);
        Assert.False(await raiser.TryRaiseAsync(Token));
        Register(2, Current);
        Assert.True(await raiser.TryRaiseAsync(Token));
        Assert.Equal(FeatureLevel.Joining, _group.Snapshot.FeatureLevel);
        Assert.Equal(new LogIndex(3), _group.Snapshot.FeatureLevelSince);
        Assert.False(await raiser.TryRaiseAsync(Token));
        Assert.Equal(1, _group.Proposals);
    }

    [Fact]
    public async Task TryRaise_WhileOneIsOfAnEarlierVersion_Waits()
    {
        var raiser = await StartAsync(FeatureLevel.Spoken);
        Register(1, Current);
        Register(2, Earlier);
        Assert.False(await raiser.TryRaiseAsync(Token));
        Assert.Equal(0, _group.Proposals);
    }

    [Fact]
    public async Task TryRaise_WhileOneHasGoneBackAndNotSaidSo_Waits()
    {
        var raiser = await StartAsync(FeatureLevels.Unannounced);
        Register(1, Current);
        Register(2, Current);
        Assert.False(await raiser.TryRaiseAsync(Token));
        Assert.Equal(0, _group.Proposals);
    }

    [Fact]
    public async Task TryRaise_WhileOneIsAway_GoesByWhatItHasAnnounced()
    {
        var raiser = await StartAsync(FeatureLevels.Unannounced);
        Register(1, Current);
        Register(2, Current);
        await _nodes[1].DisposeAsync();
        _nodes = [_nodes[0]];
        Assert.Equal("down 2", await _nodes[0].Events.NextLinkAsync());
        Assert.True(await raiser.TryRaiseAsync(Token));
        Assert.Equal(FeatureLevel.Joining, _group.Snapshot.FeatureLevel);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task TryRaise_WithAHold_WaitsForFinalize(bool isBySetting)
    {
        var (raiser, newest) = (await StartAsync(FeatureLevel.Spoken), FeatureLevel.Spoken.Highest);
        Register(1, FeatureLevel.Spoken.Announce("v"));
        Register(2, FeatureLevel.Spoken.Announce(isBySetting ? "v" + UpgradeHold.VersionMark : "v"));
        _group.Apply(new SetFeatureLevelCommand(newest - 1));
        _group.Apply(new NameClusterCommand(7, [1, 2]));

        // The setting outlasts the finalizing of an earlier upgrade.
        _group.Apply(new AlterCatalogCommand(1, [isBySetting ? UpgradeHold.Allow(newest - 1) : UpgradeHold.Hold()]));
        Assert.False(await raiser.TryRaiseAsync(Token));
        Assert.True(FeatureGate.AwaitsFinalize(_group.Snapshot));
        Assert.False(FeatureGate.IsAboutToRise(newest, _group.Snapshot));

        _group.Apply(new AlterCatalogCommand(2, [UpgradeHold.Allow(newest)]));
        Assert.True(await raiser.TryRaiseAsync(Token));
        Assert.False(FeatureGate.AwaitsFinalize(_group.Snapshot));
    }

    /// <summary>Two brokers, connected, of which the second one speaks these levels.</summary>
    private async Task<LevelRaiser> StartAsync(FeatureLevels second)
    {
        _nodes = await MeshNode.StartClusterAsync(
            2, options => options.BrokerId == 2 ? options with { Levels = second } : options);
        await _nodes[0].UpAsync(2);
        await _nodes[1].UpAsync(1);
        var metadata = new MetadataService(
            new MetadataOptions { BrokerCount = 2, RetryDelay = TimeSpan.FromMilliseconds(2) },
            _group,
            _peers,
            _peers,
            TimeProvider.System,
            new Random(1),
            NullLogger<MetadataService>.Instance);
        var cluster = _nodes.Select((node, i) => new PeerAddress(i + 1, "127.0.0.1", node.Port)).ToArray();
        return new LevelRaiser(MeshNode.OptionsOf(1, cluster), _group, metadata, _nodes[0].Mesh, NullLogger.Instance);
    }

    private void Register(int id, string version) =>
        _group.Apply(new RegisterBrokerCommand(new BrokerInfo(id, "h", 9000, "p:1", "", version, id)));
}
