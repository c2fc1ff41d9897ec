using System.Text;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Testing.Tests.Transactions;

/// <summary>A cluster with the topics "in" and "out", and a transactional producer with the id "app".</summary>
public abstract class TransactionTestBase(int brokers = 1) : IAsyncLifetime
{
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(90));

    protected TestCluster Cluster { get; private set; } = null!;

    protected ClusterLogClient Client { get; private set; } = null!;

    protected TransactionalProducer App { get; private set; } = null!;

    protected CancellationToken Token => _limit.Token;

    public async ValueTask InitializeAsync()
    {
        Cluster = await TestCluster.StartAsync(new() { Brokers = brokers, Topics = ["in", "out"] }, Token);
        Client = Cluster.CreateClient();
        App = Client.CreateTransactionalProducer("app");
    }

    public async ValueTask DisposeAsync()
    {
        await App.DisposeAsync();
        await Client.DisposeAsync();
        await Cluster.DisposeAsync();
        _limit.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static ProducerRecord Record(string value, string topic = "out") => new(topic, Encoding.UTF8.GetBytes(value)) { Key = "key"u8.ToArray() };

    protected static string Text(ConsumedRecord record) => Encoding.UTF8.GetString(record.Value!.Value.Span);

    protected async Task<Transaction> OpenAsync(ProducerRecord record, TransactionalProducer? producer = null)
    {
        var transaction = await (producer ?? App).BeginTransactionAsync(Token);
        await transaction.ProduceAsync(record, Token);
        return transaction;
    }

    protected async Task CommitAsync(ProducerRecord record, TransactionalProducer? producer = null) => await (await OpenAsync(record, producer)).CommitAsync(Token);

    protected async Task AbortAsync(ProducerRecord record) => await (await OpenAsync(record)).AbortAsync(Token);

    protected async Task AssertFailsAsync(Transaction transaction, TransactionOutcome outcome, ErrorCode code)
    {
        var error = await Assert.ThrowsAsync<TransactionException>(() => transaction.CommitAsync(Token));
        Assert.Equal((outcome, outcome, code), (error.Outcome, transaction.Outcome!.Value, error.Code));
    }

    /// <summary>The visible values, once no decided transaction is still writing its markers.</summary>
    protected async Task<string> ReadAsync(string topic = "out")
    {
        await UntilAsync(async () => (await Client.Admin.Transactions.ListAsync(Token)).All(one => one.Age is null || one.Phase == TransactionPhase.Open));
        return string.Join(' ', await Client.ConsumeAsync(new() { Topic = topic, UntilEnd = true }, Token).Select(Text).ToArrayAsync(Token));
    }

    protected async Task UntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Token);
        }
    }

    protected async Task AbortAsOperatorAsync() => await Client.Admin.Transactions.AbortAsync(await Client.Admin.Transactions.DescribeAsync("app", Token), Token);
}
