using ClusterLog.Client;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;

namespace ClusterLog.Redis.Transactions;

/// <summary>A connection's transactional producer.</summary>
internal sealed class TransactionWriter(RedisSession session) : IAsyncDisposable
{
    private TransactionalProducer? _producer;
    private string? _transactionalId;

    /// <summary>Fails unless the user may run transactions. The first success names the transactional id.</summary>
    public void Authorize(StreamKey first)
    {
        // It starts with a topic's name, so that it belongs to the same tenant and prefix ACL.
        var id = _transactionalId ?? $"{first.Topic}._redis-{session.Gateway.Shared.BrokerId}-{session.Id}";
        session.Authorize(AclResourceType.TransactionalId, id, AclOperation.Write);
        _transactionalId = id;
    }

    /// <summary>Returns the reports of each append, or null for one whose NOMKSTREAM found no stream.</summary>
    public async Task<DeliveryReport[]?[]> CommitAsync(List<StreamAppend> appends)
    {
        List<RedisStream?> streams = [];
        foreach (var append in appends)
        {
            streams.Add(await append.OpenAsync());
        }

        DeliveryReport[]?[] reports;
        var closing = session.Closing;
        try
        {
            _producer ??= session.Lease.Client.CreateTransactionalProducer(_transactionalId!, CreateOptions());
            await using var transaction = await _producer.BeginTransactionAsync(closing);
            reports = await Task.WhenAll(appends.Select(async (append, index) => streams[index] is null
                ? null
                : await Task.WhenAll(append.ToRecords().Select(one => transaction.ProduceAsync(one, closing)))));
            await transaction.CommitAsync(closing);
        }
        catch (ClusterLogException)
        {
            // After an unknown outcome or a fencing, the producer cannot begin another transaction.
            await DisposeAsync();
            throw;
        }

        await Task.WhenAll(appends.Select((append, index) =>
            streams[index] is { } stream ? append.FinishAsync(stream, reports[index]!) : Task.CompletedTask));
        return reports;
    }

    public async ValueTask DisposeAsync()
    {
        await (_producer?.DisposeAsync() ?? default);
        _producer = null;
    }

    private TransactionalProducerOptions CreateOptions() => new()
    {
        Timeout = session.Gateway.Shared.RequestTimeout,
        CommitInterval = TimeSpan.Zero,
        Producer = new()
        {
            Name = "redis",
            Linger = TimeSpan.Zero,
            ReportIds = true,
            DeliveryTimeout = session.Gateway.Shared.RequestTimeout,
            WaitingRecordsMax = int.MaxValue,
        },
    };
}
