using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Replication.Peers;

/// <summary>Who is let in, and who stays, at the cluster's feature level.</summary>
public sealed class PeerLevelTests : IAsyncLifetime
{
    private MeshNode[] _nodes = [];

    public ValueTask InitializeAsync() => default;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task Follow_OfALevelThatAPeerDoesNotSpeak_CutsItAndKeepsItOutInWords()
    {
        _nodes = await MeshNode.StartClusterAsync(3, options => options.BrokerId == 1 ? options with { Levels = FeatureLevels.Unannounced } : options);
        await _nodes[0].UpAsync(2, 3);
        await _nodes[1].UpAsync(1, 3);
        Assert.Equal(FeatureLevels.Unannounced, _nodes[1].Mesh.LevelsOf(new ReplicaId(1)));
        Assert.Equal(FeatureLevel.Spoken, _nodes[1].Mesh.LevelsOf(new ReplicaId(3)));
        Raise(_nodes[1]);
        Assert.Equal("down 1", await _nodes[1].Events.NextLinkAsync());
        await EventuallyAsync(() => _nodes[0].Mesh.Status[0].LastFailure is { } failure
            && failure.Contains("refused this broker: broker 1 supports feature level 1", StringComparison.Ordinal)
            && failure.Contains("is at feature level 2", StringComparison.Ordinal));
        Assert.Contains(_nodes[1].Events.Hellos, hello => hello.BrokerId == 1 && hello.Levels == FeatureLevels.Unannounced);
        Assert.True(_nodes[1].Mesh.IsConnected(new ReplicaId(3)));
        Assert.True(_nodes[0].Mesh.IsConnected(new ReplicaId(3)));
    }

    [Fact]
    public async Task RequireLevel_OfALevelToCome_KeepsOutNewcomersAndLeavesThoseConnected()
    {
        _nodes = await MeshNode.StartClusterAsync(2, options => options.BrokerId == 1 ? options with { Levels = FeatureLevels.Unannounced } : options);
        await _nodes[0].UpAsync(2);
        await _nodes[1].UpAsync(1);
        _nodes[1].Mesh.RequireLevel(2);
        Assert.True(_nodes[1].Mesh.IsConnected(new ReplicaId(1)));
        foreach (var connection in _nodes[1].Accepted)
        {
            connection.Abort();
        }

        await EventuallyAsync(() => _nodes[0].Mesh.Status[0].LastFailure?.Contains("feature level 2", StringComparison.Ordinal) == true);
        _nodes[1].Mesh.RequireLevel(FeatureLevel.First);
        await EventuallyAsync(() => _nodes[1].Mesh.IsConnected(new ReplicaId(1)));
    }

    private static void Raise(MeshNode node) => node.Mesh.Follow(
        node.Mesh.Membership with { FeatureLevel = 2, FeatureLevelSince = new LogIndex(7) });

    private static async Task EventuallyAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await Task.Delay(5, TestContext.Current.CancellationToken);
        }
    }
}
