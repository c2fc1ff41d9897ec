using System.Buffers.Binary;
using System.Net.Sockets;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed class StreamLayerTests : IDisposable
{
    private const string Token = "a token of the tests";
    private const int HangsAfterMs = 120_000;

    private static readonly byte[] Marker = "plaintext-marker"u8.ToArray();

    private readonly TestCertificates _certificates = new();
    private readonly List<RecordingProxy> _proxies = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _certificates.Dispose();

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(true)]
    [InlineData(false)] // Shows that the captures reveal plaintext.
    public async Task Traffic_OfClientsPeersAndJoins_IsTlsExactlyWithALayer(bool usesTls)
    {
        try
        {
            await JoinProduceAndConsumeAsync(usesTls ? TlsMode.Required : TlsMode.Off, Cancel);
        }
        finally
        {
            await Task.WhenAll(_proxies.Select(static proxy => proxy.DisposeAsync().AsTask()));
        }

        // Both client ports, broker 1's peer port (the join) and broker 2's (the link).
        Assert.Equal(4, _proxies.Count(static proxy => proxy.Captures.Count(static bytes => bytes.Length > 0) >= 2));
        var captures = _proxies.SelectMany(static proxy => proxy.Captures).Where(static bytes => bytes.Length > 0).ToArray();
        Assert.All(captures, bytes => Assert.Equal(usesTls, HasOnlyTlsRecords(bytes)));
        Assert.Equal(!usesTls, captures.Any(static bytes => bytes.AsSpan().IndexOf(Marker) >= 0));
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Handshake_ThatFails_EndsOnlyThatConnection()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancel, options => _certificates.Apply(options));
        var address = cluster.OptionsOf(1).ClientListen;
        using var stranger = new TestCertificates();
        await using var distrustful = TestCertificates.Connect(cluster, stranger.Trust());

        await Assert.ThrowsAsync<ClusterLogException>(() => distrustful.Admin.ListTopicsAsync(Cancel));

        await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = [$"{address}"], Tls = _certificates.Trust() });
        await client.Admin.CreateTopicAsync("t", partitions: 1, cancellationToken: Cancel);
        Assert.Contains("t", cluster[1].Metadata.Snapshot.Topics.Keys.Select(static name => $"{name}"));
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Handshake_OfASilentClient_TimesOut()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancel, options =>
        {
            _certificates.Apply(options);
            options.Limits.HandshakeTimeout = TimeSpan.FromMilliseconds(50);
        });
        using var silent = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await silent.ConnectAsync(cluster[1].ClientEndPoint, Cancel);

        Assert.Equal(0, await silent.ReceiveAsync(new byte[1], Cancel));
    }

    private async Task JoinProduceAndConsumeAsync(TlsMode mode, CancellationToken cancellationToken)
    {
        await using var cluster = await TestCluster.StartAsync(1, cancellationToken, options =>
        {
            options.JoinToken = Token;
            RouteThroughProxies(options, mode);
        });
        var (first, second) = (cluster.OptionsOf(1), cluster.AddJoining(2, Token));
        RouteThroughProxies(second, mode);
        second.Join = [first.PeerAdvertised!];
        await cluster.StartBrokerAsync(2, cancellationToken);
        await cluster.WaitUntilReadyAsync(cancellationToken);

        // Sizes that are copied, borrowed, and read straight into their frame.
        byte[][] values = [.. new[] { 1, 600, 20_000, 2 }.Select(static n => Enumerable.Repeat(Marker, n).SelectMany(m => m).ToArray())];
        foreach (var broker in new[] { first, second })
        {
            await using var client = new ClusterLogClient(
                new ClusterLogClientOptions { Bootstrap = [$"{broker.ClientAdvertised}"], Tls = mode == TlsMode.Off ? new() : _certificates.Trust() });
            var topic = $"t{broker.BrokerId}";
            await client.Admin.CreateTopicAsync(topic, new CreateTopicOptions { Partitions = 2, Replicas = 2 }, cancellationToken);
            await using var producer = client.CreateProducer();
            for (var partition = 0; partition < 2; partition++)
            {
                foreach (var value in values)
                {
                    await producer.ProduceAsync(new ProducerRecord { Topic = topic, Partition = partition, Value = value }, cancellationToken);
                }

                var records = client.ConsumeAsync(new ConsumeOptions { Topic = topic, Partitions = [partition], UntilEnd = true }, cancellationToken);
                var found = await records.Select(static record => Convert.ToHexString(record.Value!.Value.Span)).ToArrayAsync(cancellationToken);
                Assert.Equal(values.Select(static value => Convert.ToHexString(value)), found);
            }
        }
    }

    private void RouteThroughProxies(BrokerOptions options, TlsMode mode)
    {
        var (client, peer) = (new RecordingProxy(options.ClientListen.Port), new RecordingProxy(options.PeerListen.Port));
        _proxies.AddRange(client, peer);
        options.ClientAdvertised = options.ClientListen with { Port = client.Port };
        options.PeerAdvertised = options.PeerListen with { Port = peer.Port };
        _certificates.Apply(options, mode);
    }

    /// <summary>A record is a content type, version 3.x, a length and its body. A close may cut the last one short.</summary>
    private static bool HasOnlyTlsRecords(ReadOnlySpan<byte> bytes)
    {
        while (bytes is [>= 20 and <= 23, 3, 1 or 3, _, _, ..])
        {
            bytes = bytes[Math.Min(bytes.Length, 5 + BinaryPrimitives.ReadUInt16BigEndian(bytes[3..]))..];
        }

        return bytes.IsEmpty;
    }
}
