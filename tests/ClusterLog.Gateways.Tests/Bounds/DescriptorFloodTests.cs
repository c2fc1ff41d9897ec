using System.Net;
using System.Net.Sockets;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client.Testing.Brokers;
using ClusterLog.Protocol;
using ClusterLog.Server.Tests;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Bounds;

/// <summary>A server process whose open-file limit is far below its Limits.ConnectionsMax.</summary>
public sealed class DescriptorFloodTests : IAsyncDisposable
{
    private const int Limit = 1024;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-flood-");
    private readonly List<RawClient> _clients = [];

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients)
        {
            await client.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }

    [Theory(Timeout = 240_000)]
    [Trait("Category", "Sweep")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Listener_FloodedFromOneAddress_ServesAnother(bool logsIn)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "It needs 127.0.0.2 and an open-file limit.");
        using ReservedPort port = new(), peer = new(), http = new();
        string[] settings =
        [
            "BrokerId=1", $"Cluster=1={Host}:{peer.Number}", $"DataDirectory={_folder.FullName}", "Shards=1",
            $"ClientListen={Host}:{port.Number}", $"PeerListen={Host}:{peer.Number}",
            $"HttpListen={Host}:{http.Number}", "Limits.HandshakeTimeout=10m",
        ];
        Array.ForEach([port, peer, http], static one => one.AllowListener());
        await using var server = ServerProcess.Start(
            [], ["run", .. settings.SelectMany(static setting => new[] { "--set", setting })], Limit);
        var broker = new IPEndPoint(IPAddress.Loopback, port.Number);
        await UntilAsync(() => TryConnectAsync(broker, logsIn: true));
        while (logsIn)
        {
            logsIn = await TryConnectAsync(broker, logsIn: true);
        }

        for (var i = 0; i < Limit; i++)
        {
            await TryConnectAsync(broker, logsIn: false);

            // A round trip, so that the flood does not run ahead of the broker's accept loop.
            await _clients[0].TryAskAsync(new Protocol.Messages.MetadataRequest([]));
        }

        for (var i = 0; i < 50; i++)
        {
            _clients.Add(await RawClient.OpenFromAsync(IPAddress.Parse("127.0.0.2"), broker, Cancellation));
        }
    }

    private async Task<bool> TryConnectAsync(IPEndPoint broker, bool logsIn)
    {
        try
        {
            _clients.Add(await RawClient.ConnectAsync(broker, Cancellation));
            return logsIn && (await _clients[^1].TryAskAsync(RawFrames.Handshake)).Error == ErrorCode.None;
        }
        catch (SocketException)
        {
            // It does not listen yet, or has refused before the connect call returned.
            return false;
        }
    }
}
