using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Keys;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;

namespace ClusterLog.Redis.Transactions;

/// <summary>XADDs that are stored all or none: as one batch, or else in a transaction of the core.</summary>
/// <param name="firstAdd">The index of the first of them among the queued commands.</param>
internal sealed class AtomicAppends(RedisSession session, TransactionWriter writer, int firstAdd) : IDisposable
{
    private readonly Dictionary<string, StreamAppend> _appends = [];
    private readonly Dictionary<StreamAppend, List<StreamKey>> _deletes = [];
    private bool _needsTransaction;

    public int FirstAdd => firstAdd;

    /// <summary>The index of the command before which they are stored. At most <see cref="FirstAdd"/>.</summary>
    public int Position { get; set; }

    public StreamAppend? Find(string key) => _appends.GetValueOrDefault(key);

    public StreamAppend Add(StreamKey key) => _appends[key.Name] = new(session, key);

    /// <summary>Call it after each entry. Fails if they now need a transaction that the user may not run.</summary>
    public void Check(StreamAppend append)
    {
        if (!_needsTransaction && (_appends.Count > 1 || !FitsOneBatch(append)))
        {
            writer.Authorize(_appends.Values.First().Key);
            _needsTransaction = true;
        }
    }

    /// <summary>
    /// Takes over a DEL, so that the old entries go in the same commit that adds the new ones. False if the user lacks
    /// a right for that.
    /// </summary>
    public bool TryReplace(StreamKey key)
    {
        var broker = session.Gateway.Broker;
        var groups = broker.DescribeTopic(key.Topic)?.Subscriptions ?? [];
        if (!broker.HasTransactionalTrims
            || !groups.All(group => session.May(AclResourceType.Subscription, group, AclOperation.Delete))
            || !writer.MayRun(key))
        {
            return false;
        }

        writer.Authorize(key);
        _needsTransaction = true;
        _appends[key.Name].Replaces = true;
        return true;
    }

    /// <summary>Notes that the next command to use an append's stream is a DEL of these keys.</summary>
    public void NoteDelete(StreamAppend append, List<StreamKey> keys) => _deletes[append] = keys;

    /// <summary>Gives each append its outcome. False if they have failed, or may have.</summary>
    /// <param name="early">Gets the stored entries.</param>
    public async Task<bool> TryStoreAsync(EarlyEntries early)
    {
        DiscardDeleted();
        var appends = _appends.Values.ToList();
        var commit = _needsTransaction ? writer.CommitAsync(appends) : null;
        foreach (var (index, append) in appends.Index())
        {
            append.Outcome = commit is null ? null : OutcomeAsync(commit, index);
            append.Start();
        }

        Task outcomes = Task.WhenAll(appends.Select(static append => append.Outcome!));
        await outcomes.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!outcomes.IsCompletedSuccessfully || (await appends[0].Outcome! ?? []).Any(static one => one.Error != null))
        {
            return false;
        }

        foreach (var append in appends)
        {
            early.Add(append.Key, (await append.Outcome! ?? []).Select(static report => report.Id!.Value));
        }

        return true;

        static async Task<DeliveryReport[]?> OutcomeAsync(Task<DeliveryReport[]?[]> all, int index) =>
            (await all)[index];
    }

    public void Dispose()
    {
        foreach (var append in _appends.Values)
        {
            append.Dispose();
        }
    }

    /// <summary>A DEL that will be refused for one of its keys must trim none.</summary>
    private void DiscardDeleted()
    {
        var broker = session.Gateway.Broker;
        foreach (var delete in _deletes.GroupBy(static one => one.Value, static one => one.Key))
        {
            var mayTrim = broker.HasTransactionalTrims && delete.Key.All(
                key => KeyCommands.IsOwn(session, key) && broker.DescribeReadOnly(key.Topic) is null);
            foreach (var append in delete.Where(one => mayTrim && writer.MayRun(one.Key)))
            {
                writer.Authorize(append.Key);
                _needsTransaction = true;
                append.IsDiscarded = true;
            }
        }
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
}
