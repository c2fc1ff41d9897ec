using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class ProblemDetailTests(SecureCluster secure)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Resize_CountOutOfRange_SaysWhichLimitApplies()
    {
        await secure.Admin.OkAsync("POST topics", "{'name':'detail-resize','partitions':2}");
        await using var client = secure.ConnectAdmin();

        Assert.Contains("cannot have 1 partition: it has 2, and partitions cannot be removed", await ResizeAsync(1));
        Assert.Contains("is 1000 (the broker setting Topics.PartitionsPerTopicMax)", await ResizeAsync(2_000));

        async Task<string> ResizeAsync(int partitions) => (await Assert.ThrowsAsync<ClusterLogException>(
            () => client.Admin.ResizeTopicAsync("detail-resize", partitions, cancellationToken: Token))).Message;
    }

    [Fact]
    public async Task ReadDeadLetters_TheirTopicWasDeleted_NamesItsRole()
    {
        await secure.Admin.OkAsync("POST topics", "{'name':'detail-jobs'}");
        await secure.Admin.OkAsync("POST subscriptions", "{'name':'detail-jobs','topic':'detail-jobs'}");
        await secure.Admin.OkAsync("DELETE topics/detail-jobs.dead");

        var reply = await secure.Admin.SendAsync("GET subscriptions/detail-jobs/dead-letters");

        Assert.Equal(
            "The dead-letter topic 'detail-jobs.dead' of subscription 'detail-jobs' does not exist.",
            reply.IsProblem(404, "UnknownTopic")["detail"]);
    }

    [Fact]
    public async Task Read_TopicThatTheCallerCannotDescribe_NamesTheRights()
    {
        var user = await secure.CreateUserAsync("detail-denied");

        var replies = await Task.WhenAll(
            user.SendAsync("GET topics/detail-denied/latest?key=k"), user.SendAsync("GET topics/__audit/latest?key=k"));

        Assert.Contains("Describe on topic 'detail-denied'", replies[0].IsProblem(403, "AccessDenied")["detail"]);
        Assert.Contains("Describe on the cluster", replies[1].IsProblem(403, "AccessDenied")["detail"]);
    }
}
