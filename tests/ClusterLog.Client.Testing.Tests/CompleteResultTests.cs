using ClusterLog.Client.Testing.Tests.Transactions;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>Calls that one response, or an open transaction, could cut short.</summary>
public sealed class CompleteResultTests : TransactionTestBase
{
    [Theory]
    [InlineData(2_500, 1, 2_300)]
    [InlineData(12, 900_000, 100)]
    public async Task Peek_MoreThanOneResponseHolds_ReturnsAllInDeliveryOrder(int count, int bytes, int recordsMax)
    {
        await Client.Admin.CreateSubscriptionAsync("work", "out", cancellationToken: Token);
        await using var producer = Client.CreateProducer();

        // The last record is the most urgent, so delivery order is not offset order.
        await Task.WhenAll(Enumerable.Range(0, count).Select(i => producer.ProduceAsync(
            new ProducerRecord("out", new byte[bytes]) { Priority = (byte)(i == count - 1 ? 1 : 0) }, Token)));
        await UntilAsync(async () =>
            (await Client.Admin.PeekAsync("work", new() { RecordsMax = 1 }, Token))[0].Record.Priority == 1);

        var peeked = await Client.Admin.PeekAsync("work", new() { RecordsMax = recordsMax }, Token);

        var expected = Enumerable.Range(0, count - 1).Prepend(count - 1).Take(recordsMax);
        Assert.Equal(expected, peeked.Select(static one => (int)one.Record.Offset.Value));
    }

    [Fact]
    public async Task Purge_BehindAnOpenTransaction_DeletesNothingUntilItEnds()
    {
        await using var producer = Client.CreateProducer();
        await producer.ProduceAsync(Record("before"), Token);
        var transaction = await OpenAsync(Record("open"));
        var behind = await producer.ProduceAsync(Record("behind"), Token);
        await using var hasty = Cluster.CreateClient(static options =>
            options.RequestTimeout = TimeSpan.FromSeconds(1));

        // An overloaded machine may time out before the first answer.
        await UntilAsync(async () =>
        {
            var error = await Assert.ThrowsAsync<ClusterLogException>(() =>
                hasty.Admin.PurgeTopicAsync("out", null, Token));
            return error.Message.Contains("out/0 has an open transaction at offset 1", StringComparison.Ordinal);
        });
        Assert.Equal("before", await ReadAsync());

        // An offset behind the transaction is not out of range.
        var options =
            new ConsumeOptions { Topic = "out", From = StartPosition.AtOffset(behind.Offset), UntilEnd = true };
        Assert.Empty(await Client.ConsumeAsync(options, Token).ToListAsync(Token));

        await transaction.CommitAsync(Token);
        await Client.Admin.PurgeTopicAsync("out", null, Token);
        Assert.Equal("", await ReadAsync());
    }
}
