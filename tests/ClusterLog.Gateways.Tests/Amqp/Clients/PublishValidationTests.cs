using ClusterLog.Gateways.Tests.Amqp.Clusters;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

/// <summary>Unusual properties get the answers of RabbitMQ 4.2.</summary>
public sealed class PublishValidationTests(SharedCluster shared) : AmqpTest(shared)
{
    [Fact]
    public async Task Publish_ExpirationWithSign_IsAcceptedUnlessNegative()
    {
        await One.DeclareAsync("q");

        await One.SendAsync("q", "a", new() { Expiration = "+600000" });

        Assert.Equal("a", await One.DrainAsync("q"));
        await FailsAsync(406, () => One.SendAsync("q", "b", new() { Expiration = "-1" }));
    }

    [Fact]
    public async Task Publish_CopyKeysThatAreNotStrings_AreSkippedAlsoInItsDeadLetter()
    {
        await One.DeclareAsync("copy");
        await One.DeclareAsync("q", ("x-dead-letter-exchange", "amq.direct"));
        await One.QueueBindAsync("copy", "amq.direct", "copy");
        List<object> keys = [1, new List<object> { "nested" }, "copy"];

        await One.SendAsync("q", "a", new() { Headers = Table(("CC", keys)) });
        var inbox = await One.ListenAsync("copy");
        var copy = await inbox.NextAsync();
        await One.BasicRejectAsync((await One.BasicGetAsync("q", autoAck: false))!.DeliveryTag, requeue: false);
        var letter = await inbox.NextAsync();

        Assert.Equal(("a", "a"), (copy.Body, letter.Body));
        Assert.Contains("x-death", letter.Properties.Headers!);
    }

    [Fact]
    public async Task Publish_InvalidCopyHeaderInTransaction_ClosesTheChannelBeforeAnythingIsStored()
    {
        await One.DeclareAsync("q");
        var channel = await OpenAsync(confirms: false);
        await channel.TxSelectAsync();

        await channel.SendAsync("q", "a");
        await FailsAsync(406, async () =>
        {
            await channel.SendAsync("q", "b", new() { Headers = Table(("BCC", "q")) });
            await channel.TxCommitAsync();
        });

        Assert.Equal((60, 40), ((int)channel.CloseReason!.ClassId, (int)channel.CloseReason.MethodId));
        Assert.Equal("", await One.DrainAsync("q"));
    }

    [Fact]
    public async Task TxCommit_FullQueueDroppedAMessageBeforeTxSelect_Succeeds()
    {
        await One.DeclareAsync("full", ("x-max-length", 1), ("x-overflow", "reject-publish"));
        await One.DeclareAsync("q");
        await One.SendAsync("full", "a");
        var channel = await OpenAsync(confirms: false);
        await channel.SendAsync("full", "b");

        await channel.TxSelectAsync();
        await channel.SendAsync("q", "c");
        await channel.TxCommitAsync();

        Assert.Equal(("a", "c"), (await One.DrainAsync("full"), await One.DrainAsync("q")));
    }
}
