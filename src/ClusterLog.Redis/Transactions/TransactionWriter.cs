using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;

namespace ClusterLog.Redis.Transactions;

/// <summary>A connection's transactional producer.</summary>
internal sealed class TransactionWriter(RedisSession session) : IAsyncDisposable
{
    private const int BytesPerTimeout = 16 << 20;
    private const int StreamsPerTimeout = 100;

    /// <summary>If this broker dies, the streams' readers wait for the timeout. So it is short, and retried.</summary>
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(3);

    private TransactionalProducer? _producer;
    private string? _transactionalId;

    /// <summary>Fails unless the user may run transactions. The first success names the transactional id.</summary>
    public void Authorize(StreamKey first)
    {
        var id = IdFor(first);
        session.Authorize(AclResourceType.TransactionalId, id, AclOperation.Write);
        _transactionalId = id;
    }

    public bool MayRun(StreamKey key) => session.May(AclResourceType.TransactionalId, IdFor(key), AclOperation.Write);

    /// <summary>Returns the reports of each append, or null for one whose NOMKSTREAM found no stream.</summary>
    public async Task<DeliveryReport[]?[]> CommitAsync(List<StreamAppend> appends)
    {
        var (streams, reports) = await StoreAsync(appends);
        await Task.WhenAll(appends.Select((append, index) =>
            streams[index] is { } stream ? append.FinishAsync(stream, reports[index]!) : Task.CompletedTask));
        return reports;
    }

    public async ValueTask DisposeAsync()
    {
        await (_producer?.DisposeAsync() ?? default);
        _producer = null;
    }

    /// <summary>Whether the transaction is surely aborted, by its timeout or because a stream was deleted.</summary>
    private static bool MayRepeat(ClusterLogException error) =>
        error is not TransactionException { Outcome: TransactionOutcome.Unknown }
        && (IsDeleted(error)
            || error.Code is ErrorCode.TransactionNotOpen or ErrorCode.ProducerFenced or ErrorCode.UnknownTransaction);

    private static bool IsDeleted(ClusterLogException error) =>
        StreamLookup.IsGone(error) || error.Code == ErrorCode.UnknownPartition;

    private async Task<(RedisStream?[], DeliveryReport[]?[])> StoreAsync(List<StreamAppend> appends)
    {
        var (time, timeoutMax) = (session.Gateway.Time, session.Gateway.Shared.RequestTimeout);
        var startedAt = time.GetTimestamp();
        var size = (appends.Sum(static append => append.Bytes) / BytesPerTimeout) + (appends.Count / StreamsPerTimeout);
        var timeout = FirstTimeout * (1 + size);
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var streams = await Task.WhenAll(appends.Select(static append => append.OpenAsync().AsTask()));
                return (streams, await RunAsync(appends, streams, timeout < timeoutMax ? timeout : timeoutMax));
            }
            catch (ClusterLogException error)
            {
                // After an unknown outcome or a fencing, the producer cannot begin another transaction.
                await DisposeAsync();
                if (!MayRepeat(error)
                    || attempt == StreamLookup.AttemptsMax
                    || time.GetElapsedTime(startedAt) > timeoutMax)
                {
                    throw;
                }

                timeout *= IsDeleted(error) ? 1 : 2;
                await session.CatchUpAsync(attempt);
            }
        }
    }

    private async Task<DeliveryReport[]?[]> RunAsync(
        List<StreamAppend> appends, RedisStream?[] streams, TimeSpan timeout)
    {
        await (_producer?.Options.Timeout == timeout ? default : DisposeAsync());
        _producer ??= session.Lease.Client.CreateTransactionalProducer(_transactionalId!, CreateOptions(timeout));
        var closing = session.Closing;
        await using var transaction = await _producer.BeginTransactionAsync(closing);
        var reports = await Task.WhenAll(appends.Select(async (append, index) => streams[index] is null
            ? null
            : await Task.WhenAll(append.ToRecords().Select(one => transaction.ProduceAsync(one, closing)))));
        foreach (var (append, stored) in appends.Zip(reports).Where(static one => one.First.Replaces))
        {
            await transaction.TrimBeforeAsync(stored![0], closing);
            await DeleteGroupsAndExpiryAsync(append.Key);
        }

        foreach (var (append, stored) in appends.Zip(reports))
        {
            if (append.IsDiscarded && stored is [.., var last])
            {
                await transaction.TrimBeforeAsync(last with { Offset = new(last.Offset.Value + 1) }, closing);
            }
        }

        await transaction.CommitAsync(closing);
        return reports;
    }

    // Before the commit, so that no old group gets a new entry. Readers wait for the open transaction meanwhile.
    private async Task DeleteGroupsAndExpiryAsync(StreamKey key)
    {
        var (broker, admin) = (session.Gateway.Broker, session.Lease.Client.Admin);
        foreach (var group in broker.DescribeTopic(key.Topic)?.Subscriptions ?? [])
        {
            await admin.DeleteSubscriptionAsync(group, session.Closing);
            await session.SyncAsync();
        }

        if (broker.Catalog.Find(ExpiryEntry.KeyOf(key.Topic)) is { } expiry)
        {
            await admin.Catalog.ChangeAsync([CatalogChange.Delete(expiry.Key)], session.Closing);
        }
    }

    // It starts with a topic's name, so that it belongs to the same tenant and prefix ACL.
    private string IdFor(StreamKey first) =>
        _transactionalId ?? $"{first.Topic}._redis-{session.Gateway.Shared.BrokerId}-{session.Id}";

    private TransactionalProducerOptions CreateOptions(TimeSpan timeout) => new()
    {
        Timeout = timeout,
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
