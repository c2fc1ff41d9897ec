using System.Runtime.InteropServices;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Queues;

/// <summary>The records that a worker has, and until when by its own clock. Thread safe.</summary>
internal sealed class LeaseTable(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<LeaseKey, HeldLease> _held = [];

    // Those that wait, by their arrival, and some that do so no more.
    private readonly Queue<HeldLease> _waiting = [];
    private int _waitingCount;
    private long _nextCheckAt = long.MaxValue;

    /// <summary>How many records there are.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _held.Count;
            }
        }
    }

    /// <summary>How many of them wait for somebody to work on them.</summary>
    public int WaitingCount
    {
        get
        {
            lock (_gate)
            {
                return _waitingCount;
            }
        }
    }

    /// <summary>Adds records whose leases begin now. True if <see cref="Check"/> is to be called sooner than it has said.</summary>
    public bool Add(IReadOnlyList<LeasedRecord> records, TimeSpan length)
    {
        var isZero = ZeroLease.Is(length);
        length = isZero ? ZeroLease.WaitingLength : length;
        var endsAt = time.GetTimestampIn(length);
        var ended = new List<HeldLease>();
        var isSooner = false;
        lock (_gate)
        {
            for (var i = 0; i < records.Count; i++)
            {
                var lease = new HeldLease((records as LeasedRecordList)?.BoxAt(i) ?? new(records[i]), length, endsAt) { IsZero = isZero };
                ref var held = ref CollectionsMarshal.GetValueRefOrAddDefault(_held, KeyOf(lease.Record), out _);
                if (held is { } earlier)
                {
                    // It comes anew, so that lease is over.
                    Drop(earlier);
                    ended.Add(earlier);
                }

                held = lease;
                _waiting.Enqueue(lease);
                _waitingCount++;
                if (i == 0 && CheckAt(lease) < _nextCheckAt)
                {
                    _nextCheckAt = CheckAt(lease);
                    isSooner = true;
                }
            }
        }

        ended.ForEach(static lease => lease.End());
        return isSooner;
    }

    /// <summary>Takes up to so many of those that wait, by their arrival, to work on them.</summary>
    public IReadOnlyList<HeldLease> Take(int recordsMax)
    {
        lock (_gate)
        {
            var taken = new List<HeldLease>(Math.Min(recordsMax, _waitingCount));
            while (taken.Count < recordsMax && _waiting.TryDequeue(out var lease))
            {
                if (lease.State == LeaseState.Waiting)
                {
                    lease.State = LeaseState.Taken;
                    _waitingCount--;
                    taken.Add(lease);
                    if (lease.IsZero)
                    {
                        _held.Remove(KeyOf(lease.Record));
                    }
                }
            }

            return taken;
        }
    }

    /// <summary>Brokers are told what has become of these: they are not extended any more.</summary>
    public void BeginSettling(IReadOnlyList<LeasedRecord> records)
    {
        lock (_gate)
        {
            foreach (var record in records)
            {
                if (Find(record) is { } lease)
                {
                    Drop(lease);
                }
            }
        }
    }

    /// <summary>Keeps only the leases of these taken records.</summary>
    public void ForgetPayloads(IReadOnlyList<LeasedRecord> records)
    {
        lock (_gate)
        {
            foreach (var record in records)
            {
                Find(record)?.ForgetPayload();
            }
        }
    }

    /// <summary>The records of which this is true now.</summary>
    public IReadOnlyList<LeasedRecord> FindAll(LeaseState state)
    {
        lock (_gate)
        {
            return [.. _held.Values.Where(lease => lease.State == state).Select(static lease => lease.Record)];
        }
    }

    /// <summary>These are not this worker's any more.</summary>
    public void Remove(IReadOnlyList<LeasedRecord> records)
    {
        lock (_gate)
        {
            foreach (var record in records)
            {
                if (Find(record) is { } lease)
                {
                    Drop(lease);
                    _held.Remove(KeyOf(record));
                }
            }
        }
    }

    /// <summary>
    /// A broker was asked to extend these. Those that it has extended last until then; those that are lost, and that somebody still works
    /// on, are returned, and are not this worker's any more.
    /// </summary>
    public IReadOnlyList<HeldLease> Renew(IReadOnlyList<HeldLease> leases, IReadOnlyList<ErrorCode> errors, long endsAt)
    {
        var lost = new List<HeldLease>();
        lock (_gate)
        {
            for (var i = 0; i < leases.Count; i++)
            {
                var lease = leases[i];
                lease.IsExtending = false;
                if (errors[i] == ErrorCode.None)
                {
                    lease.EndsAt = Math.Max(lease.EndsAt, endsAt);
                }
                else if (lease.State != LeaseState.Settling
                    && errors[i] is ErrorCode.LeaseLost or ErrorCode.UnknownTopic or ErrorCode.UnknownPartition or ErrorCode.UnknownSubscription)
                {
                    Drop(lease);
                    _held.Remove(KeyOf(lease.Record));
                    lost.Add(lease);
                }
            }
        }

        return lost;
    }

    /// <summary>Tells what to do about leases now, and takes for granted that it is done.</summary>
    public LeaseCheck Check()
    {
        var now = time.GetTimestamp();
        var check = (Extend: new List<HeldLease>(), Release: new List<HeldLease>(), Ended: new List<HeldLease>());
        lock (_gate)
        {
            _nextCheckAt = long.MaxValue;
            foreach (var lease in _held.Values.Where(static lease => lease.State != LeaseState.Settling))
            {
                if (lease.EndsAt <= now)
                {
                    check.Ended.Add(lease);
                }
                else if (!lease.IsExtending && CheckAt(lease) - (Third(lease) / 2) <= now)
                {
                    // With those that are due a little later, so that they go together.
                    (lease.State == LeaseState.Waiting ? check.Release : check.Extend).Add(lease);
                }
                else
                {
                    _nextCheckAt = Math.Min(_nextCheckAt, CheckAt(lease));
                }
            }

            foreach (var lease in check.Extend)
            {
                lease.IsExtending = true;
                _nextCheckAt = Math.Min(_nextCheckAt, lease.EndsAt);
            }

            check.Release.ForEach(Drop);
            check.Ended.ForEach(lease => _held.Remove(KeyOf(lease.Record)));
            check.Ended.ForEach(Drop);
            return new LeaseCheck(check.Extend, check.Release, check.Ended, _nextCheckAt);
        }
    }

    private static LeaseKey KeyOf(in LeasedRecord record) => new(record.Record.Partition, record.Record.Offset.Value);

    private long Third(HeldLease lease) => time.ToTimestamps(lease.Length) / 3;

    /// <summary>A lease is extended when a third of it is over, and looked at when it ends if that does not succeed.</summary>
    private long CheckAt(HeldLease lease) => lease.IsExtending ? lease.EndsAt : lease.EndsAt - (2 * Third(lease));

    private HeldLease? Find(in LeasedRecord record) =>
        _held.TryGetValue(KeyOf(record), out var lease)
        && lease.Record.Token == record.Token
        && !TopicIds.Differ(lease.Record.Record.TopicId, record.Record.TopicId)
            ? lease
            : null;

    private void Drop(HeldLease lease)
    {
        _waitingCount -= lease.State == LeaseState.Waiting ? 1 : 0;
        lease.State = LeaseState.Settling;
    }

    /// <summary>Which record it is. Most workers have one topic, so it is not worth a hash.</summary>
    private readonly record struct LeaseKey(TopicPartition Partition, long Offset)
    {
        // Adjacent offsets get adjacent buckets, which saves cache misses.
        public override int GetHashCode() => (int)Offset + (Partition.Partition * 1_000_003);
    }
}
