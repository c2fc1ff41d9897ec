using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.Replication.Peers;

public sealed class PeerFloodTests
{
    [Fact]
    public async Task Accept_AllHandshakesHeldBySilentConnections_AdmitsABroker()
    {
        await using var node = await MeshNode.ListenAsync();
        var options = MeshNode.OptionsOf(2, [new(1, "127.0.0.1", node.Port), new(2, "127.0.0.1", node.Port)]);
        node.Start(options with { HandshakesMax = 2 });
        using var oldest = RawPeer.Dial(node.Port);
        using var silent = RawPeer.Dial(node.Port);

        using var broker = RawPeer.Dial(node.Port);
        await broker.SendAsync(new PeerHello(PeerHello.CurrentVersion, "test", "1,2", 1, 1));

        Assert.IsType<PeerHello>(await broker.ReceiveAsync());
        Assert.Null(await oldest.ReceiveAsync());
    }
}
