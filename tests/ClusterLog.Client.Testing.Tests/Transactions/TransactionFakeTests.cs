using System.Text;
using ClusterLog.Client.Abstractions;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Testing.Tests.Transactions;

/// <summary>What an application's unit test does, with only the public API and no broker.</summary>
public sealed class TransactionFakeTests
{
    [Fact]
    public async Task TypedOverloads_OnAFake_PassRecordsThatItCanKeep()
    {
        var fake = new Fake();

        await TransferAsync(fake, TestContext.Current.CancellationToken);

        Assert.Equal(TransactionOutcome.Committed, fake.Outcome);
        Assert.Equal(
            ["""debits alice {"cents":5}""", """credits bob {"cents":7}""", "holds alice null"],
            fake.Records.Select(record => $"{record.Topic} {Text(record.Key)} {Text(record.Value)}"));
        Assert.Equal(3, fake.Records[1].Partition);
    }

    [Fact]
    public async Task Fake_CanThrowWhatARealCommitThrows()
    {
        var fake = new Fake { Failure = new(TransactionOutcome.Unknown, new(ErrorCode.RequestTimedOut, "No answer.")) };

        var error = await Assert.ThrowsAsync<TransactionException>(() =>
            TransferAsync(fake, TestContext.Current.CancellationToken));

        Assert.True(error is { Outcome: TransactionOutcome.Unknown, IsOutcomeUnknown: true, IsTransient: true });
    }

    private static async Task TransferAsync<TProducer>(TProducer producer, CancellationToken token)
        where TProducer : ITransactionalProducer
    {
        await using var transaction = await producer.BeginTransactionAsync(token);
        await transaction.EnqueueAsync("debits", "alice", new Entry(5), token);
        await transaction.ProduceAsync(new ProducerRecord("credits") { Partition = 3 }, "bob", new Entry(7), token);
        await transaction.EnqueueAsync<string, Entry>("holds", "alice", null, token);
        await transaction.CommitAsync(token);
    }

    private static string Text(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } some ? Encoding.UTF8.GetString(some.Span) : "null";

    private sealed record Entry(int Cents);

    private sealed class Fake : ITransactionalProducer, ITransaction
    {
        public List<ProducerRecord> Records { get; } = [];

        public TransactionException? Failure { get; init; }

        public TransactionOutcome? Outcome { get; private set; }

        public Task<ITransaction> BeginTransactionAsync(CancellationToken cancellationToken) =>
            Task.FromResult<ITransaction>(this);

        public ValueTask EnqueueAsync(ProducerRecord record, CancellationToken cancellationToken) =>
            new(ProduceAsync(record, cancellationToken));

        public Task<DeliveryReport> ProduceAsync(ProducerRecord record, CancellationToken cancellationToken)
        {
            Records.Add(record);
            return Task.FromResult(default(DeliveryReport));
        }

        public Task CommitAsync(CancellationToken cancellationToken)
        {
            Outcome = Failure?.Outcome ?? TransactionOutcome.Committed;
            return Failure is null ? Task.CompletedTask : Task.FromException(Failure);
        }

        public Task AbortAsync(CancellationToken cancellationToken)
        {
            Outcome ??= TransactionOutcome.Aborted;
            return Task.CompletedTask;
        }

        public ValueTask DisposeAsync() => new(AbortAsync(CancellationToken.None));
    }
}
