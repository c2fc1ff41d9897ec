using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Queues;

/// <summary>
/// Tells brokers what has become of a subscription's records, each partition by itself. Goes on while they cannot be reached, until it is
/// disposed. Thread safe.
/// </summary>
internal sealed class SettleSender : IAsyncDisposable
{
    private readonly ConcurrentDictionary<(TopicPartition Partition, Guid TopicId), PartitionSettler> _partitions = new();
    private readonly CancellationTokenSource _stopping;
    private readonly ClusterAccess _access;
    private readonly Func<(TopicPartition Partition, Guid TopicId), PartitionSettler> _open;

    /// <param name="access">The cluster.</param>
    /// <param name="subscription">The subscription's name.</param>
    public SettleSender(ClusterAccess access, string subscription, bool discardsRejected = false)
    {
        _access = access;
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(access.Stopping);
        var stopping = _stopping.Token;
        _open = id => new PartitionSettler(access, subscription, id.Partition, id.TopicId, stopping)
        {
            DiscardsRejected = discardsRejected,
        };
    }

    /// <summary>Completes when each record of the call has its answer. Does not fail: the call tells what has come of it.</summary>
    public Task SendAsync(SettleCall call)
    {
        if (call.Records.Count == 0)
        {
            return Task.CompletedTask;
        }

        if (call.Records is [var only])
        {
            _partitions.GetOrAdd((only.Record.Partition, only.Record.TopicId), _open).Add([new SettlingRecord(call, 0, only)]);
            return call.Answered;
        }

        var parts = new Dictionary<(TopicPartition, Guid), List<SettlingRecord>>();
        (TopicPartition, Guid) last = default;
        List<SettlingRecord>? part = null;
        for (var i = 0; i < call.Records.Count; i++)
        {
            var leased = call.Records[i];
            var record = leased.Record;
            if (part is null || last != (record.Partition, record.TopicId))
            {
                last = (record.Partition, record.TopicId);
                part = CollectionsMarshal.GetValueRefOrAddDefault(parts, last, out _) ??= [];
            }

            part.Add(new SettlingRecord(call, i, leased));
        }

        foreach (var (id, records) in parts)
        {
            _partitions.GetOrAdd(id, _open).Add(records);
        }

        return call.Answered;
    }

    /// <summary>Waits for the answers that are missing, for the client's request timeout at most. What is sent later fails.</summary>
    public async ValueTask DisposeAsync()
    {
        using var deadline = new CancellationTokenSource(_access.Options.RequestTimeout, _access.Time);
        await CloseAsync(deadline.Token).ConfigureAwait(false);
    }

    /// <summary>As <see cref="DisposeAsync"/>, with the caller's deadline.</summary>
    public async Task CloseAsync(CancellationToken deadline)
    {
        var done = Task.WhenAll(_partitions.Values.Select(static partition => partition.Run));
        await done.WaitAsync(deadline).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _stopping.CancelAsync().ConfigureAwait(false);
        await done.ConfigureAwait(false);
        _stopping.Dispose();
    }
}
