using ClusterLog.Client.Consuming;
using ClusterLog.Client.Tests.Support;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Consuming;

/// <summary>Broker 1 leads, and sends consumers with a rack to broker 2, which has no records.</summary>
public sealed class FollowerFetchTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory(Timeout = 60_000)]
    [InlineData("refuses")]
    [InlineData("down")]
    [InlineData("silent")]
    [InlineData("unknown")]
    public async Task Consumer_WhoseFollowerFails_ReadsFromTheLeader(string fault)
    {
        var (time, fetches, wait) = (new ManualTimeProvider(), 0, TimeSpan.FromMinutes(2));
        await using var cluster = new FakeCluster(brokers: 2) { Follower = fault == "unknown" ? 9 : 2 };
        cluster.AddTopic("t");
        cluster.BeforeFetch = _ => fetches++;
        cluster.Unaware.Add(fault == "silent" ? 2 : 0);
        await (fault == "down" ? cluster.Brokers[1].StopAsync() : Task.CompletedTask);
        await using var client = cluster.CreateClient(time, TimeSpan.FromDays(1), bootstrap: 1);
        await using var producer = client.CreateProducer(new() { Linger = TimeSpan.Zero });
        await producer.ProduceAsync(Text.Record("first"), Cancel);

        var first = client.ConsumeAsync(new() { Topic = "t", Rack = "b", FetchWaitMax = wait }, Cancel).FirstAsync(Cancel).AsTask();
        while (fault == "silent" && !first.IsCompleted)
        {
            time.Advance(Volatile.Read(ref fetches) > 0 ? FollowerRouting.Patience : TimeSpan.Zero);
            await Task.WhenAny(first, Task.Delay(5, Cancel));
        }

        Assert.Equal("first", Text.Value(await first));
        Assert.NotEqual(0, cluster.Redirects);
    }
}
