namespace ClusterLog.Client.Testing.Tests.Transactions;

public sealed class TransactionFailoverTests() : TransactionTestBase(brokers: 3)
{
    [Fact]
    public async Task OpenAndAbortedTransactions_SurviveTheLossOfEachBroker()
    {
        await AbortAsync(Record("aborted"));
        var open = await OpenAsync(Record("0"));
        for (var broker = 1; broker <= 3; broker++)
        {
            await (broker == 3 ? Cluster.KillBrokerAsync(broker) : Cluster.StopBrokerAsync(broker));
            await open.ProduceAsync(Record($"{broker}"), Token);
            Assert.Empty(await ReadAsync());
            await (broker == 3 ? open.CommitAsync(Token) : Cluster.StartBrokerAsync(broker, Token));
        }

        Assert.Equal("0 1 2 3", await ReadAsync());
    }
}
