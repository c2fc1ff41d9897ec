using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Invariants;

/// <summary>
/// What workers were given of one partition for one subscription, and what they were told when they had settled it; judged record by
/// record.
/// </summary>
internal sealed class QueueHistory(PlannedSubscription subscription, GroupId group)
{
    private readonly Dictionary<long, RecordOfWork> _records = [];
    private readonly Dictionary<string, KeyHistory> _keys = [];
    private readonly List<SoughtWork> _sought = [];
    private ulong _lastToken;

    /// <summary>A worker is given records.</summary>
    /// <param name="lease">Which.</param>
    /// <param name="given">What else is known of them.</param>
    public void Given(in QueueLease lease, GivenWork given)
    {
        if (lease.Failures >= lease.Deliveries || (lease.IsSuspect && lease.Deliveries == 1))
        {
            throw Violation(Invariant.SettledOnce, $"a worker is given {lease}, which is blamed for a delivery that it never had");
        }

        foreach (var offset in Offsets(lease.First, lease.Count))
        {
            var record = Find(offset);
            _lastToken = Math.Max(_lastToken, lease.Token);
            if (lease.Token > record.HighestToken)
            {
                (record.HighestToken, record.AskedAt) = (lease.Token, given.AskedAt);
            }

            if (record.AckedAt < given.AskedAt)
            {
                throw Violation(
                    Invariant.AckedStaysAcked, $"a worker is given {lease}, and offset {offset} was acknowledged before it asked");
            }

            var sent = given.Records[offset];
            if (!subscription.Filter.Matches(sent))
            {
                throw Violation(Invariant.FilterHolds, $"a worker is given {lease}, and offset {offset} is no work: {sent}");
            }

            // What an operator has delivered again is counted anew.
            var isFirst = lease.Deliveries == 1 && record.Lives == 1 && !IsSought(offset);
            if (isFirst && sent.Delivery.NotBefore > given.LeasedAt)
            {
                throw Violation(
                    Invariant.NeverEarly, $"a worker is given {lease}, leased at {given.LeasedAt}, and offset {offset} is not due: {sent}");
            }

            if (record.Lives > 1 && _sought.Exists(sought => sought.SkipsEarlier && offset < sought.First))
            {
                // A seek that skips a parked record releases its key. A redrive behind that seek does not go by it.
                record.Key = null;
            }
            else if (subscription.Settings.IsByKey && sent.Key is { } key)
            {
                record.Key = FindKey(key);
                var wrong = record.Key.Give(offset, lease, given, wasRedriven: record.Lives > 1)
                    ?? (isFirst ? record.Key.GiveFirst(offset, lease, given) : null)
                    ?? (record.Lives == 1 && !IsSought(offset) ? record.Key.GiveInOrder(offset, lease.Token) : null);
                if (wrong is not null)
                {
                    throw Violation(Invariant.KeysInOrder, $"a worker is given {lease}, {wrong}");
                }
            }
        }
    }

    /// <summary>
    /// The highest offset whose lease is over: another worker was given it since, or another record of its key where the queue goes by
    /// keys, or it is known to be settled. A release or a failure ends the lease only for an extension. -1 for none.
    /// </summary>
    public long LastOver(in QueueLease lease, SettleVerb verb)
    {
        var last = -1L;
        foreach (var offset in Offsets(lease.First, lease.Count))
        {
            var record = Find(offset);
            var (token, needsLease) = (lease.Token, verb == SettleVerb.Extend);
            var isOver = record.HighestToken > token
                || (needsLease ? record.SettledToken : record.FinishedToken) >= token
                || record.Key?.IsOver(offset, token, needsLease) is true
                || _sought.Exists(sought => sought.HasVoided(offset, token));
            last = isOver ? offset : last;
        }

        return last;
    }

    /// <summary>A worker hears that records are settled.</summary>
    /// <param name="item">Which, and how.</param>
    /// <param name="lastOver">What <see cref="LastOver"/> was when it asked for that.</param>
    /// <param name="startOffset">Where the partition began then: of what lies below nothing is promised.</param>
    /// <param name="heardAt">When it hears that, as the number of an event.</param>
    public void Settled(SettledItem item, long lastOver, long startOffset, long heardAt)
    {
        if (lastOver >= startOffset)
        {
            throw Violation(Invariant.OneValidToken, $"{item} was carried out, and the lease of offset {lastOver} was over before");
        }

        foreach (var offset in Offsets(item.Offset, item.Count))
        {
            var record = Find(offset);
            if (item.Verb != SettleVerb.Extend)
            {
                record.SettledToken = Math.Max(record.SettledToken, item.Token);
            }

            if (item.Verb is SettleVerb.Ack or SettleVerb.Reject)
            {
                record.FinishedToken = Math.Max(record.FinishedToken, item.Token);
            }

            record.IsRejected |= item.Verb == SettleVerb.Reject && offset >= startOffset;
            if (item.Verb == SettleVerb.Ack && offset >= startOffset)
            {
                record.Acks++;

                // What was leased before a seek may have been acknowledged before it, too.
                if (_sought.TrueForAll(sought => offset < sought.First || record.AskedAt > sought.DoneAt))
                {
                    record.AckedAt = Math.Min(record.AckedAt, heardAt);
                }
            }

            if (item.Verb == SettleVerb.Reject && subscription.Settings.IsParking && !record.IsSeenTo && !IsSought(offset))
            {
                record.Key?.Park(offset, heardAt);
            }
        }
    }

    /// <summary>An operator redrives or drops dead records that hold back their key.</summary>
    /// <param name="count">Adjacent records of a key batch that died alike are parked, and settled, as one run.</param>
    /// <param name="isAgain">Whether they are to be delivered again.</param>
    public void SeenTo(long first, int count, bool isAgain)
    {
        foreach (var offset in Offsets(first, count))
        {
            var record = Find(offset);
            record.IsSeenTo = true;
            record.Lives += isAgain ? 1 : 0;
            record.Key?.Unpark();
        }
    }

    /// <summary>An operator has the queue go on elsewhere. Once that is known to be done, what is returned wants to hear so.</summary>
    public SoughtWork Seek(long first, long end, bool skipsEarlier, bool keepsLetters)
    {
        var sought = new SoughtWork(first, end, skipsEarlier, _lastToken) { KeepsLetters = keepsLetters };
        _sought.Add(sought);
        foreach (var (offset, record) in _records)
        {
            record.AckedAt = offset >= first ? long.MaxValue : record.AckedAt;
        }

        foreach (var key in _keys.Values)
        {
            key.Unpark();
        }

        return sought;
    }

    /// <summary>A worker does not know whether records are settled.</summary>
    public void Unsettled(SettledItem item)
    {
        foreach (var offset in Offsets(item.Offset, item.Count))
        {
            Find(offset).MayBeAcked |= item.Verb == SettleVerb.Ack;
        }
    }

    /// <summary>In the end, when nothing is outstanding: every record that is work went one way, and no other did.</summary>
    /// <param name="records">All records of the partition, by offset.</param>
    /// <param name="letters">How many dead letters there are, of each offset that has any.</param>
    public void Check(IReadOnlyDictionary<long, WorkloadRecord> records, IReadOnlyDictionary<long, int> letters)
    {
        foreach (var (offset, sent) in records)
        {
            var (record, dead) = (Find(offset), letters.GetValueOrDefault(offset));
            var again = _sought.Count(sought => offset >= sought.First);
            var skips = _sought.FindAll(sought => sought.SkipsEarlier && offset < sought.First);
            var isOwedALetter = record.IsRejected && again == 0 && skips.TrueForAll(static skip => skip.KeepsLetters);
            var mayBeGivenUp = MayBeShed || (skips.Count > 0 && !isOwedALetter);
            if (!subscription.Filter.Matches(sent))
            {
                if (dead > 0)
                {
                    throw Violation(Invariant.FilterHolds, $"offset {offset} has {dead} dead letters, and is no work: {sent}");
                }
            }
            else if (record.Acks > 1 + again
                || record.Acks + dead > record.Lives + again
                || (record.Acks + dead == 0 && !record.MayBeAcked && !mayBeGivenUp))
            {
                throw Violation(
                    Invariant.SettledOnce, $"offset {offset} was acknowledged {record.Acks} times, and has {dead} dead letters");
            }
            else if (dead == 0 && !mayBeGivenUp && _sought.Find(sought => sought.Owes(offset, record.HighestToken)) is { } sought)
            {
                throw Violation(Invariant.SoughtComesAgain, $"offset {offset} was given to nobody after {sought}");
            }
        }
    }

    private bool MayBeShed => subscription.Settings.Depth.Sheds;

    private static IEnumerable<long> Offsets(long first, int count)
    {
        for (var offset = first; offset < first + count; offset++)
        {
            yield return offset;
        }
    }

    private bool IsSought(long offset) => _sought.Exists(sought => offset >= sought.First || sought.SkipsEarlier);

    private ViolationException Violation(Invariant invariant, string message) =>
        new(invariant.ToString(), $"'{subscription}' in group {group}: {message}");

    private KeyHistory FindKey(string key)
    {
        if (!_keys.TryGetValue(key, out var history))
        {
            _keys.Add(key, history = new KeyHistory());
        }

        return history;
    }

    private RecordOfWork Find(long offset)
    {
        if (!_records.TryGetValue(offset, out var record))
        {
            _records.Add(offset, record = new RecordOfWork());
        }

        return record;
    }

    private sealed class RecordOfWork
    {
        /// <summary>What is known of its key, where the queue goes by keys and a worker was given the record.</summary>
        public KeyHistory? Key { get; set; }

        /// <summary>Of all that any worker was given.</summary>
        public ulong HighestToken { get; set; }

        /// <summary>When the worker had asked for any that has that one, as the number of an event.</summary>
        public long AskedAt { get; set; }

        /// <summary>The highest that a worker has settled it with, and knows it.</summary>
        public ulong SettledToken { get; set; }

        /// <summary>The same of acks and rejections alone.</summary>
        public ulong FinishedToken { get; set; }

        /// <summary>When a worker first knew that it is acknowledged.</summary>
        public long AckedAt { get; set; } = long.MaxValue;

        public int Acks { get; set; }

        /// <summary>Whether a worker has acknowledged it, and has heard nothing.</summary>
        public bool MayBeAcked { get; set; }

        /// <summary>Whether a worker has heard that its reject is committed.</summary>
        public bool IsRejected { get; set; }

        /// <summary>Whether an operator has seen to it after its death.</summary>
        public bool IsSeenTo { get; set; }

        /// <summary>How often it may have died at most, or be acknowledged: once more for each time that an operator had it delivered again.</summary>
        public int Lives { get; set; } = 1;
    }
}
