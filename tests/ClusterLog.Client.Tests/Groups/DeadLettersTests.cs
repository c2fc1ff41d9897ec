using ClusterLog.Client.Tests.Support;

namespace ClusterLog.Client.Tests.Groups;

public sealed class DeadLettersTests : GroupTest
{
    [Fact]
    public async Task To_RecordOnWhichTheHandlerFailed_KeepsItAndSaysWhy()
    {
        Cluster.AddTopic("t.failed", 1);
        await using var producer = Client.CreateProducer();
        await producer.ProduceAsync(
            Text.Record("bad", partition: 3, key: "k") with
            {
                Priority = 7,
                DeliverAt = DateTimeOffset.UnixEpoch.AddDays(1),
                RoutingKey = "orders.eu",
                Headers = [RecordHeader.Text("clusterlog.failed.attempts", "9"), RecordHeader.Text("source", "shop"), new RecordHeader("none", null)],
            },
            Cancelled);
        using var stop = new CancellationTokenSource();
        var options = new HandlerOptions
        {
            Retry = new RetryPolicy { Attempts = 2, Backoff = TimeSpan.FromMilliseconds(1) },
            OnFailed = async (failed, cancellationToken) =>
            {
                await DeadLetters.To(producer, "t.failed")(failed, cancellationToken);
                await stop.CancelAsync();
            },
        };
        await Client.ConsumeAsync("g", ["t"], (_, _) => throw new FormatException(new string('x', 2000)), options, stop.Token);

        var letter = Assert.Single(await Text.ReadAsync(Client, new ConsumeOptions { Topic = "t.failed", UntilEnd = true }));
        Assert.Equal(("k", "bad"), (letter.As<string, string>().Key, Text.Value(letter)));
        Assert.Equal((7, null, "orders.eu"), (letter.Priority, letter.DeliverAt, letter.RoutingKey));
        var original = Assert.Single(await Text.ReadAsync(Client, new ConsumeOptions { Topic = "t", UntilEnd = true }));
        var exception = letter.GetHeader("clusterlog.failed.exception");
        Assert.Matches("(?s)^System.FormatException: x{400}\n.*DeadLettersTests", exception);
        Assert.Equal(
            [
                ("source", "shop"), ("none", null), ("clusterlog.failed.reason", $"FormatException: {new string('x', 983)}"),
                ("clusterlog.failed.topic", "t"), ("clusterlog.failed.partition", "3"), ("clusterlog.failed.offset", "0"),
                ("clusterlog.failed.attempts", "2"),
                ("clusterlog.failed.timestamp", $"{original.Timestamp.ToUnixTimeMilliseconds()}"),
                ("clusterlog.failed.group", "g"), ("clusterlog.failed.exception", exception),
            ],
            letter.Headers.Select(header => (header.Name, letter.GetHeader(header.Name))));
        Assert.Equal(1, Group.OffsetOf(Id(3)));
    }

    [Fact]
    public async Task To_TopicThatDoesNotExist_EndsTheConsumerAndLeavesTheRecord()
    {
        await ProduceAsync(1);
        await using var producer = Client.CreateProducer();
        var options = new HandlerOptions { Retry = RetryPolicy.None, OnFailed = DeadLetters.To(producer, "nowhere") };
        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => Client.ConsumeAsync("g", ["t"], (_, _) => throw new FormatException(), options, Cancelled));
        Assert.Equal(Protocol.ErrorCode.UnknownTopic, error.Code);
        Assert.Equal(0, Group.OffsetOf(Id(0)));
    }
}
