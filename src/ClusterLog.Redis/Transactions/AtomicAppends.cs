using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;

namespace ClusterLog.Redis.Transactions;

/// <summary>Stores a transaction's XADDs all or none: as one batch, or else in a transaction of the core.</summary>
internal sealed class AtomicAppends(RedisSession session) : IAsyncDisposable
{
    private readonly Dictionary<string, StreamAppend> _appends = [];
    private TransactionalProducer? _producer;
    private string? _transactionalId;
    private bool _needsTransaction;

    public bool IsEmpty => _appends.Count == 0;

    public StreamAppend? Find(string key) => _appends.GetValueOrDefault(key);

    /// <summary>Call it after each entry. Fails if they now need a transaction that the user may not run.</summary>
    public void Include(StreamAppend append)
    {
        _appends.TryAdd(append.Key.Name, append);
        if (_needsTransaction || (_appends.Count == 1 && FitsOneBatch(append)))
        {
            return;
        }

        // It starts with a topic's name, so that it belongs to the same tenant and prefix ACL.
        var id = _transactionalId
            ?? $"{_appends.Values.First().Key.Topic}._redis-{session.Gateway.Shared.BrokerId}-{session.Id}";
        session.Authorize(AclResourceType.TransactionalId, id, AclOperation.Write);
        (_transactionalId, _needsTransaction) = (id, true);
    }

    /// <summary>Gives each append its outcome. False if they have failed, or may have.</summary>
    public async Task<bool> TryStoreAsync()
    {
        var appends = _appends.Values.ToList();
        var commit = _needsTransaction ? CommitAsync(appends) : null;
        foreach (var (index, append) in appends.Index())
        {
            append.Outcome = commit is null ? null : OutcomeAsync(commit, index);
            append.Start();
        }

        Task outcome = appends[0].Outcome!;
        await outcome.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return outcome.IsCompletedSuccessfully
            && (await appends[0].Outcome! ?? []).All(static report => report.Error is null);

        static async Task<DeliveryReport[]?> OutcomeAsync(Task<DeliveryReport[]?[]> all, int index) =>
            (await all)[index];
    }

    public void Clear()
    {
        foreach (var append in _appends.Values)
        {
            append.Dispose();
        }

        _appends.Clear();
        _needsTransaction = false;
    }

    public async ValueTask DisposeAsync()
    {
        await (_producer?.DisposeAsync() ?? default);
        _producer = null;
    }

    /// <summary>If a broker refuses one record of a batch, the producer still sends the others.</summary>
    private bool FitsOneBatch(StreamAppend append)
    {
        var (broker, topic) = (session.Gateway.Broker, append.Key.Topic);
        var recordBytesMax = broker.DescribeTopic(topic)?.RecordBytesMax ?? ProtocolLimits.LargeRecordBytesMax;
        return append.Count == 1
            || (append.Bytes <= StreamAppend.BatchBytesMax
                && append.LargestBytes <= recordBytesMax
                && !broker.ValidatesSchemas(topic));
    }

    private async Task<DeliveryReport[]?[]> CommitAsync(List<StreamAppend> appends)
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
