using System.Net;
using System.Net.Sockets;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Transports;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed class TlsTests : IDisposable
{
    private const int HangsAfterMs = 120_000;

    private readonly TestCertificates _certificates = new();
    private readonly TestCertificates _other = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _certificates.Dispose();
        _other.Dispose();
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Client_WithWrongTlsSettings_GetsAPermanentErrorThatSaysWhy()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancel, options => _certificates.Apply(options));
        var address = cluster.OptionsOf(1).ClientListen;

        await AssertRejectedAsync($"{address}", new(), "requires TLS");
        await AssertRejectedAsync($"{address}", _other.Trust(), "trusted root CA");
        await AssertRejectedAsync($"localhost:{address.Port}", _certificates.Trust(), "not valid for host 'localhost'");
        await AssertRejectedAsync($"{address}", _certificates.Trust(_other.Ca.IssueClient("eve")), "client's TLS certificate 'CN=eve' is issued by");
        await AssertRejectedAsync($"{address}", _certificates.Trust(_certificates.Ca.IssueClient("old", days: 0)), "expired");
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Client_WithTlsAgainstPlaintext_GetsAPermanentErrorThatSaysSo()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancel);

        await AssertRejectedAsync($"{cluster[1].ClientEndPoint}", _certificates.Trust(), "answered in plaintext");
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task ClientInsideABroker_AgainstPlaintext_FallsBackOnlyInOptionalMode()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancel);
        var options = new BrokerOptions { BrokerId = 2 };
        _certificates.Apply(options, TlsMode.Optional);
        await using var store = new CertificateStore(options, TimeProvider.System, NullLogger.Instance);
        await using var optional = TestCertificates.Connect(cluster, new() { Dialer = store.ClientDialer });
        Assert.Empty(await optional.Admin.ListTopicsAsync(Cancel));

        options.Tls.ClientMode = TlsMode.Required;
        await using var required = TestCertificates.Connect(cluster, new() { Dialer = store.ClientDialer });
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => required.Admin.ListTopicsAsync(Cancel));
        Assert.Contains("answered in plaintext", error.Message);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Peer_WithoutABrokerCertificateForItsHost_IsRefused()
    {
        await using var cluster = await TestCluster.StartAsync(2, Cancel, options => _certificates.Apply(options));
        var ca = _certificates.Ca;
        (TlsOptions Tls, string Reason)[] cases =
        [
            (new(), "requires TLS"),
            (_certificates.Trust(), "no certificate"),
            (_certificates.Trust(ca.IssueClient(TlsSettings.DefaultPeerName)), "does not identify a broker"),
            (_certificates.Trust(ca.Issue("both-usages", ["127.0.0.1", "*.clusterlog.invalid"])),
                "does not identify a broker"),
            (_certificates.Trust(ca.IssueBroker("127.0.0.1", ["elsewhere.invalid"])), "not valid for host '127.0.0.1'"),
            (_certificates.Trust(_other.Ca.IssueBroker("foreign", ["127.0.0.1"])), "trusted root CA"),
        ];
        var name = cluster.OptionsOf(1).ClusterName;
        object[] greetings =
        [
            new PeerHello(PeerHello.CurrentVersion, name, "", 1, 1),
            new PeerJoin(PeerHello.CurrentVersion, name, new byte[32], new BrokerInfo(3, "127.0.0.1", 1, "127.0.0.1:2", "127.0.0.1:3", "1", 1)),
        ];
        using var memory = PeerSocket.NewMemory();
        foreach (var (tls, reason) in cases)
        {
            foreach (var greeting in greetings)
            {
                await using var peer = new PeerSocket(await DialAsync(cluster[2].PeerEndPoint.Port, tls), memory);
                await PeerHandshake.SendAsync(peer, greeting, Cancel);
                Assert.Contains(reason, Assert.IsType<PeerRefused>(await PeerHandshake.ReceiveAsync(peer, Cancel)).Reason);
            }
        }
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Http_ByMode_ServesOrRefusesPlaintext()
    {
        await using var cluster = await TestCluster.StartAsync(2, Cancel, o => _certificates.Apply(o, o.BrokerId == 1 ? TlsMode.Required : TlsMode.Optional));
        var policy = _certificates.Trust().ToFiles()!.Load().CreatePolicy();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = policy } });

        using var refused = await http.GetAsync($"http://{cluster[1].HttpEndPoint}/metrics", Cancel);
        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
        Assert.Contains("requires TLS", await refused.Content.ReadAsStringAsync(Cancel));
        foreach (var (scheme, id) in new[] { ("https", 1), ("https", 2), ("http", 2) })
        {
            Assert.Contains("certificate=\"broker\"", await http.GetStringAsync($"{scheme}://{cluster[id].HttpEndPoint}/metrics", Cancel));
        }
    }

    [Fact(Timeout = HangsAfterMs)]
    [Trait("Category", "Sweep")]
    public async Task Cluster_ConvertedAndRotatedUnderLoad_FailsNoProduce()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancel, options => options.Tls.ReloadInterval = TimeSpan.FromMilliseconds(20));
        await using var plain = cluster.CreateClient();
        await plain.Admin.CreateTopicAsync("t", new CreateTopicOptions { Partitions = 3, Replicas = 3 }, Cancel);
        var produced = await ProduceDuringAsync(plain, () => RollAsync(cluster, TlsMode.Optional));

        await using var secure = TestCertificates.Connect(cluster, _certificates.Trust());
        produced += await ProduceDuringAsync(secure, async () =>
        {
            await RollAsync(cluster, TlsMode.Required);
            File.AppendAllText(_certificates.Ca.CaFile, File.ReadAllText(_other.Ca.CaFile));
            foreach (var broker in cluster.Running)
            {
                var (certificate, key) = _other.Ca.IssueBroker("renewed", ["127.0.0.1"]);
                File.Copy(certificate, broker.Options.Tls.CertificateFile, overwrite: true);
                File.Copy(key, broker.Options.Tls.KeyFile, overwrite: true);
                while (await SubjectOfAsync(broker.ClientEndPoint.Port) != "CN=renewed")
                {
                    await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Cancel);
                }
            }

            // Peers and the client now reconnect with the reloaded files.
            await RestartAsync(cluster, 2, static _ => { });
        });

        Assert.Equal(produced, await secure.ConsumeAsync(new ConsumeOptions { Topic = "t", UntilEnd = true }, Cancel).CountAsync(Cancel));
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Close_ByTheBroker_SendsCloseNotify()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancel, options => _certificates.Apply(options));
        await using var transport = await DialAsync(cluster[1].ClientEndPoint.Port, _certificates.Trust());
        await ((TlsStream)transport.Input).ShutdownAsync();

        using var rest = new MemoryStream();
        await new NetworkStream(transport.Socket).CopyToAsync(rest, Cancel);

        // An alert record in TLS 1.2; in TLS 1.3 a record of 2 bytes, their type and a 16-byte tag.
        var bytes = rest.ToArray();
        Assert.True(bytes is [21, ..] || bytes[^24..] is [23, 3, 3, 0, 19, ..]);
    }

    private static async Task AssertRejectedAsync(string address, TlsOptions tls, string reason)
    {
        await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = [address], Tls = tls });
        await using var producer = client.CreateProducer();
        Func<Task>[] calls =
        [
            () => client.Admin.ListTopicsAsync(Cancel),
            async () => await producer.ProduceAsync(new ProducerRecord { Topic = "t", Value = new byte[1] }, Cancel),
            async () => await client.ConsumeAsync(new ConsumeOptions { Topic = "t" }, Cancel).CountAsync(Cancel),
        ];
        foreach (var call in calls)
        {
            var error = await Assert.ThrowsAsync<ClusterLogException>(call);
            Assert.Contains(reason, error.Message);
            Assert.Equal((tls.CaFile is null ? ErrorCode.AuthenticationRequired : ErrorCode.AuthenticationFailed, false), (error.Code, error.IsTransient));
        }
    }

    private static Task<ConnectionTransport> DialAsync(int port, TlsOptions tls) => ConnectionTransport.ConnectAsync(
        "127.0.0.1", port, tls.ToFiles() is { } files ? (raw, host, token) => TlsStream.ConnectAsync(raw, host!, files.Load(), null, token) : null, Cancel);

    private static async Task<int> ProduceDuringAsync(ClusterLogClient client, Func<Task> change)
    {
        await using var producer = client.CreateProducer();
        var (changing, count) = (Task.Run(change, Cancel), 0);
        for (; !changing.IsCompleted || count < 3; count++)
        {
            await producer.ProduceAsync(new ProducerRecord { Topic = "t", Partition = count % 3, Value = new byte[100] }, Cancel);
        }

        await changing;
        return count;
    }

    private static async Task RestartAsync(TestCluster cluster, int id, Action<BrokerOptions> change)
    {
        await cluster.StopBrokerAsync(id);
        change(cluster.OptionsOf(id));
        await cluster.StartBrokerAsync(id, Cancel);
        await cluster.WaitUntilReadyAsync(Cancel);
        while (cluster.Ids.Any(other => other != id && !cluster[id].IsConnectedTo(other)))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Cancel);
        }
    }

    private async Task RollAsync(TestCluster cluster, TlsMode mode)
    {
        // Broker 2 first: it both dials and is dialed by a broker in the previous mode.
        foreach (var id in cluster.Ids.OrderBy(static id => id != 2))
        {
            await RestartAsync(cluster, id, options => _certificates.Apply(options, mode));
        }
    }

    private async Task<string> SubjectOfAsync(int port)
    {
        await using var transport = await DialAsync(port, _certificates.Trust());
        return ((TlsStream)transport.Input).Presented!.Certificate.Subject;
    }
}
