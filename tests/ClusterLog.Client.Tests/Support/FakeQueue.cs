using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Tests.Support;

/// <summary>
/// What one partition knows of the work for a subscription, with the rules that a leader has for leases. Time does not pass in it: a lease
/// runs out when a test says so, and what has failed or was given back comes again at once.
/// </summary>
internal sealed class FakeQueue
{
    private static ulong _lastToken = 100;

    /// <summary>The first record that was never given out.</summary>
    public long Next { get; set; }

    /// <summary>Those below it that are not done, by offset.</summary>
    public SortedDictionary<long, FakeLease> Outstanding { get; } = [];

    public HashSet<long> Acked { get; } = [];

    /// <summary>How many may be rejected.</summary>
    public int DeadMax { get; set; } = int.MaxValue;

    /// <summary>What was rejected, with the reason.</summary>
    public Dictionary<long, string> Dead { get; } = [];

    /// <summary>What was rejected and holds back its key.</summary>
    public HashSet<long> Parked { get; } = [];

    /// <summary>Whether this is a broker that parks nothing, and does not know that others do.</summary>
    public bool IsOld { get; set; }

    public IReadOnlyList<LeasedRecords> Lease(int recordsMax, long highWatermark)
    {
        var token = Interlocked.Increment(ref _lastToken);
        var leases = new List<LeasedRecords>();
        foreach (var (offset, lease) in Outstanding.Where(static one => one.Value.IsReady).Take(recordsMax).ToArray())
        {
            (lease.IsReady, lease.Token, lease.Deliveries) = (false, token, lease.Deliveries + 1);
            leases.Add(new LeasedRecords(offset, 1, token, lease.Deliveries, lease.Failures));
        }

        var fresh = (int)Math.Min(recordsMax - leases.Count, highWatermark - Next);
        if (fresh > 0)
        {
            leases.Add(new LeasedRecords(Next, fresh, token, 1, 0));
            for (; fresh > 0; fresh--)
            {
                Outstanding.Add(Next++, new FakeLease { Token = token, Deliveries = 1 });
            }
        }

        return [.. leases.OrderBy(static lease => lease.Offset)];
    }

    /// <summary>The lease runs out, and the record is to come again.</summary>
    public void RunOut(long offset)
    {
        Outstanding[offset].IsReady = true;
        Outstanding[offset].Failures++;
    }

    /// <summary>The lease has run out, and somebody else has got the record.</summary>
    public void GiveToAnother(long offset) => Outstanding[offset].Token = Interlocked.Increment(ref _lastToken);

    /// <summary>Judges an item as a whole.</summary>
    public ErrorCode Settle(SettledItem item, long logStart)
    {
        long[] offsets = [.. Enumerable.Range(0, item.Count).Select(i => item.Offset + i)];
        if (item.Verb == SettleVerb.Redeliver)
        {
            return Redeliver(item.Offset, logStart);
        }

        if (item.Verb == SettleVerb.Drop)
        {
            Parked.ExceptWith(offsets);
            return IsOld ? ErrorCode.InvalidArgument : ErrorCode.None;
        }

        if (item.Verb == SettleVerb.Return && IsOld)
        {
            return ErrorCode.InvalidArgument;
        }

        if (!Array.TrueForAll(offsets, offset => Outstanding.TryGetValue(offset, out var lease) && lease.Token == item.Token))
        {
            return ErrorCode.LeaseLost;
        }

        if (item.Verb == SettleVerb.Reject && Dead.Count + item.Count > DeadMax)
        {
            return ErrorCode.TooManyRequests;
        }

        Array.ForEach(offsets, offset => Settle(offset, item));
        return ErrorCode.None;
    }

    private ErrorCode Redeliver(long offset, long logStart)
    {
        if (offset < logStart || offset >= Next)
        {
            return ErrorCode.OffsetOutOfRange;
        }

        Outstanding.TryAdd(offset, new FakeLease { IsReady = true });
        return ErrorCode.None;
    }

    private void Settle(long offset, SettledItem item)
    {
        var lease = Outstanding[offset];
        lease.Reason = item.Reason;
        switch (item.Verb)
        {
            case SettleVerb.Ack:
                Outstanding.Remove(offset);
                Acked.Add(offset);
                break;
            case SettleVerb.Reject:
                Outstanding.Remove(offset);
                Dead.Add(offset, item.Reason);
                break;
            case SettleVerb.Release:
                (lease.IsReady, lease.Token) = (true, 0);
                break;
            case SettleVerb.Return:
                (lease.IsReady, lease.Token, lease.Deliveries) = (true, 0, lease.Deliveries - 1);
                break;
            case SettleVerb.Fail:
                (lease.IsReady, lease.Token, lease.Failures) = (true, 0, lease.Failures + 1);
                break;
        }
    }
}
