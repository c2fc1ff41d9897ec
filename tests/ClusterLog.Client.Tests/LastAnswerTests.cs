using System.Net;
using System.Net.Sockets;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests;

/// <summary>A broker that does not answer must not hide what another one said.</summary>
public sealed class LastAnswerTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = 60_000)]
    public async Task Retry_TimesOutAtASilentBroker_ShowsTheEarlierAnswer()
    {
        await using var cluster = new FakeCluster { AlterRefusal = ErrorCode.MetadataNotAvailable };
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var (time, port) = (new ManualTimeProvider(), cluster.Brokers[0].Port);
        await using var client = new ClusterLogClient(new ClusterLogClientOptions
        {
            Bootstrap = [$"127.0.0.1:{port}", $"{silent.LocalEndpoint}"],
            RequestTimeout = TimeSpan.FromSeconds(3),
            ConnectTimeout = TimeSpan.FromSeconds(30),
            TimeProvider = time,
        });

        // Connected brokers are asked first.
        await client.Access.Connections.GetAsync(new("127.0.0.1", port));
        var request = new AlterTopicRequest("t", 1000, []);
        var call = client.Access.RetryAsync(
            token => client.Access.CallAnyOnceAsync<AlterTopicRequest, AlterTopicResponse>(request, token), Cancel);
        using var accepted = await silent.AcceptTcpClientAsync(Cancel);
        time.Advance(TimeSpan.FromSeconds(3));

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => call);
        Assert.Equal((ErrorCode.RequestTimedOut, true), (error.Code, error.IsOutcomeUnknown));
        Assert.Matches("^The request did not succeed within 3 s. Last answer: MetadataNotAvailable, as", error.Message);
    }

    [Fact]
    public async Task CallAny_LastBrokerIsDown_ShowsTheEarlierAnswer()
    {
        await using var cluster = new FakeCluster(2) { AlterRefusal = ErrorCode.MetadataNotAvailable };
        await cluster.Brokers[1].StopAsync();
        await using var client = cluster.CreateClient();
        await client.Access.Connections.GetAsync(new("127.0.0.1", cluster.Brokers[0].Port));

        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => client.Access.CallAnyOnceAsync<AlterTopicRequest, AlterTopicResponse>(new("t", 1000, []), Cancel));

        Assert.Equal(ErrorCode.LeaderNotAvailable, error.Code);
        Assert.Matches("cannot be reached: .* Last answer: MetadataNotAvailable, as", error.Message);
    }

    [Fact]
    public void At_BrokerThatNoLongerLeads_IsNotCalledTheLeader()
    {
        var error = new ClusterLogException(ErrorCode.NotLeader, "t/0 has no leader.");
        Assert.Equal(
            "The leader of t/0 was broker 1 at a:1. t/0 has no leader.",
            error.At(new TopicPartition("t", 0), new PartitionLeader(1, 1, new("a", 1))).Message);
    }
}
