using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Raft;

namespace ClusterLog.Features.Forwarding;

/// <summary>
/// Stores one buffer's letters in the queues behind its exchange. A queue that refuses a letter gets no later ones
/// until the next pass, which keeps its order, and does not hold up the other queues. One call at a time.
/// </summary>
/// <param name="append">Appends a batch to a partition, using the disk reserve.</param>
/// <param name="batchBytesMax">A larger batch is compressed.</param>
/// <param name="time">The cluster time.</param>
/// <param name="dropped">Counts the letters that no queue gets.</param>
internal sealed class LetterForwarding(
    Func<GroupId, Memory<byte>, CancellationToken, Task<(ErrorCode Error, string Message)>> append,
    int batchBytesMax,
    TimeProvider time,
    DroppedCopies dropped)
{
    /// <summary>Bounds the memory of the copies.</summary>
    private const int QueuesAtOnceMax = 16;

    /// <summary>The key of the refusal of letters that reach no queue.</summary>
    private const string NoQueue = "";

    /// <summary>
    /// By queue, the letters that it has but that wait for another queue, so that a retry skips them.
    /// </summary>
    private readonly Dictionary<string, OffsetSet> _stored = [];
    private readonly Dictionary<string, string> _refusals = [];

    /// <summary>Those of them whose letter is stored, so that a new binding does not get a second one.</summary>
    private readonly OffsetSet _held = new();

    /// <summary>Why letters of this pass stay in the buffer; null if none do.</summary>
    public string? Refusal => _refusals.Values.FirstOrDefault();

    public void BeginPass()
    {
        if (_refusals.Count == 0)
        {
            _stored.Clear();
            _held.Remove(0, long.MaxValue);
        }

        _refusals.Clear();
    }

    /// <returns>The offsets of the letters that some queue lacks.</returns>
    public async Task<SortedSet<long>> ForwardAsync(
        IEnumerable<BatchRecord> records,
        DeadLetterRoute route,
        LetterRouter router,
        CancellationToken cancellationToken)
    {
        SortedSet<long> kept = [];
        List<Copy> copies = [];
        foreach (var record in records)
        {
            var letter = new RoutedLetter(record, route);
            var routed = router.Route(route, letter);
            if (routed.Count == 0 && route is { Exchange: not null, KeepsUnroutable: true })
            {
                _refusals[NoQueue] = $"Exchange '{route.Exchange}' routes them to no queue.";
                kept.Add(record.Offset);
            }
            else if (routed.Count == 0 && route.Exchange is not null)
            {
                dropped.Add(route.Queue, route.Exchange, DropReason.Unroutable);
            }

            var holder = _held.Contains(record.Offset)
                ? null
                : letter.ChooseHolder(routed.ConvertAll(static one => one.Target));
            foreach (var (target, refusal) in routed)
            {
                if (_stored.GetValueOrDefault(target.Queue)?.Contains(record.Offset) == true)
                {
                    continue;
                }

                if ((refusal ?? _refusals.GetValueOrDefault(target.Queue)) is { } reason)
                {
                    _refusals[target.Queue] = reason;
                    kept.Add(record.Offset);
                }
                else
                {
                    copies.Add(new(target, record.Offset, letter, IsLetter: target == holder));
                }
            }
        }

        await SendAllAsync(copies, kept, cancellationToken);
        return kept;
    }

    /// <param name="kept">Gets the offsets of the copies that may not be stored.</param>
    private async Task SendAllAsync(List<Copy> copies, SortedSet<long> kept, CancellationToken cancellationToken)
    {
        List<Copy> stored = [];
        foreach (var some in copies.GroupBy(static copy => copy.Target).Chunk(QueuesAtOnceMax))
        {
            var results = await Task.WhenAll(some.Select(batch => FittingBatches.SendAsync(
                [.. batch], (List<Copy> part) => SendAsync(batch.Key, part, cancellationToken))));
            foreach (var (batch, (count, problem)) in some.Zip(results))
            {
                stored.AddRange(batch.Take(count));
                if (problem is not null)
                {
                    _refusals[batch.Key.Queue] = problem;
                    kept.UnionWith(batch.Skip(count).Select(static copy => copy.Offset));
                }
            }
        }

        foreach (var (target, offset, _, isLetter) in stored.Where(copy => kept.Contains(copy.Offset)))
        {
            _stored.TryAdd(target.Queue, new OffsetSet());
            _stored[target.Queue].Add(offset, offset + 1);
            if (isLetter)
            {
                _held.Add(offset, offset + 1);
            }
        }
    }

    private async Task<(ErrorCode Error, string Message)> SendAsync(
        LetterTarget target, List<Copy> copies, CancellationToken cancellationToken)
    {
        using var batch = new RecordBatchBuilder();
        return await append(target.Partition.Group, Build(batch, target, copies), cancellationToken);
    }

    private Memory<byte> Build(RecordBatchBuilder batch, LetterTarget target, IEnumerable<Copy> copies)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var copy in copies)
        {
            copy.Message.AppendTo(batch, target, copy.IsLetter, now);
        }

        batch.Compress(batch.SizeBytes > batchBytesMax ? CompressionType.Gzip : CompressionType.None);
        return batch.Build();
    }

    private readonly record struct Copy(LetterTarget Target, long Offset, RoutedLetter Message, bool IsLetter);
}
