using ClusterLog.Client.Connections;
using ClusterLog.Client.Tests.Support;

namespace ClusterLog.Client.Tests.Connections;

public sealed class PathWatchTests
{
    // One character per check: + the peer is reachable, - it is not, r it is not but a response has come.
    [Theory]
    [InlineData("+++++", false)]
    [InlineData("+--", false)]
    [InlineData("+---", true)]
    [InlineData("+--+--", false)]
    [InlineData("+--r--", false)]
    [InlineData("------", false)]
    [InlineData("--+---", true)]
    public void CheckIsBroken_OnlyAfterSilenceSinceThePeerWasLost(string checks, bool expected)
    {
        var watch = new PathWatch();
        var responses = 0;
        var isBroken = false;
        foreach (var check in checks)
        {
            responses += check == 'r' ? 1 : 0;
            isBroken |= watch.CheckIsBroken(check == '+', responses);
        }

        Assert.Equal(expected, isBroken);
    }

    [Fact]
    public async Task Request_AtASilentBrokerThatTheGatewayHasLost_FailsBeforeItsTimeout()
    {
        var token = TestContext.Current.CancellationToken;
        await using var cluster = new FakeCluster();
        await using var client = cluster.CreateClient(requestTimeout: TimeSpan.FromHours(1));
        var broker = cluster.Brokers[0];
        client.Options.CanReach = _ => !broker.IsFrozen;
        var connection = await client.Access.Connections.GetAsync(new("127.0.0.1", broker.Port));

        broker.IsFrozen = true;
        var asking = client.Access.Metadata.AskAsync(connection, [], TimeSpan.Zero, token);

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => asking);
        Assert.Contains("can no longer reach it", error.Message, StringComparison.Ordinal);
        Assert.True(error.IsTransient);
    }
}
