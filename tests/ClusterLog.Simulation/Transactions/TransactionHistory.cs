using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Transactions;

/// <summary>What clients did and saw. Every observation is evidence of a transaction's outcome, and all evidence must agree.</summary>
internal sealed class TransactionHistory
{
    public List<Transaction> Transactions { get; } = [];

    /// <summary>A record's value is its index in this list.</summary>
    public List<Write> Writes { get; } = [];

    public IEnumerable<Transaction> Committed => Transactions.Where(static one => one.IsCommitted == true);

    public static void Require(bool holds, Invariant invariant, string problem)
    {
        if (!holds)
        {
            throw new ViolationException(invariant.ToString(), problem);
        }
    }

    public static void Observe(Transaction transaction, bool isCommitted, string evidence)
    {
        Require(!isCommitted || transaction.WantsCommit, Invariant.ReadCommitted, $"{transaction} has not asked to commit, but {evidence}");
        Require(!isCommitted || !transaction.IsFenced, Invariant.ZombiesAreFenced, $"{transaction} was fenced, but {evidence}");
        Require(transaction.IsCommitted != !isCommitted, Invariant.TransactionsAreAtomic, $"{transaction}: {transaction.Evidence}, but {evidence}");
        (transaction.IsCommitted, transaction.Evidence) = (isCommitted, evidence);
    }

    /// <summary>A consumer or worker got a record.</summary>
    public void Delivered(long offset, long value)
    {
        var write = Writes[(int)value];
        Observe(write.Transaction, isCommitted: true, $"{write.Topic}@{offset} was delivered");
        Require(write.Offset == offset, Invariant.TransactionsAreAtomic, $"{write} was also delivered from offset {offset}");
    }

    /// <summary>A consumer has read a range of offsets, and got only these.</summary>
    public void Passed(string topic, long first, long end, ICollection<long> delivered, bool isCompacted)
    {
        foreach (var write in Writes.Where(one => one.Topic == topic && one.Offset >= first && one.Offset < end && !delivered.Contains(one.Offset.Value)))
        {
            if (!isCompacted || !Writes.Exists(later => later.MaySupersede(write)))
            {
                Observe(write.Transaction, isCommitted: false, $"{topic}@{write.Offset} was skipped");
            }
        }
    }

    /// <summary>Call once the queue is empty and every topic has been read to its end.</summary>
    public void CheckEffects(IReadOnlyList<long> groupOffsets)
    {
        var committed = Writes.FindAll(static write => write.Transaction.IsCommitted == true);
        var acks = Committed.SelectMany(static one => one.Acked).ToLookup(static offset => offset);
        foreach (var write in committed.Where(static write => write.Topic == TransactionWorkload.Queue))
        {
            var count = acks[write.Offset!.Value].Count();
            Require(count == 1, Invariant.TransactionsAreAtomic, $"{count} committed transactions acked {write}");
        }

        foreach (var same in committed.Where(static write => write.MessageId.Length > 0).GroupBy(static write => write.MessageId))
        {
            var count = same.Count(static write => write.Offset is not null);
            Require(count == 1, Invariant.TransactionsAreAtomic, $"{count} committed records have message id {same.Key}");
        }

        foreach (var (id, stored) in groupOffsets.Index())
        {
            var steps = Committed.Where(one => one.Id == id).Select(static one => one.GroupOffset).OfType<long>().Order().ToList();
            Require(
                steps.SequenceEqual(Enumerable.Range(1, (int)stored).Select(static step => (long)step)),
                Invariant.TransactionsAreAtomic,
                $"id {id} committed the group offsets {string.Join(',', steps)}, and the group has {stored}");
        }
    }

    /// <param name="id">The number of its transactional id.</param>
    internal sealed class Transaction(int id, string name)
    {
        public int Id => id;

        public bool WantsCommit { get; set; }

        /// <summary>A newer producer had the id before this asked to commit.</summary>
        public bool IsFenced { get; set; }

        public bool? IsCommitted { get; set; }

        public string? Evidence { get; set; }

        public List<long> Acked { get; } = [];

        /// <summary>One more than the group offset that it read.</summary>
        public long? GroupOffset { get; set; }

        public override string ToString() => name;
    }

    internal sealed record Write(Transaction Transaction, string Topic, byte Key, string MessageId)
    {
        /// <summary>Null until it is acknowledged, and for a duplicate message id.</summary>
        public long? Offset { get; set; }

        public bool MaySupersede(Write earlier) =>
            (Topic, Key) == (earlier.Topic, earlier.Key) && Offset > earlier.Offset && Transaction is { WantsCommit: true, IsCommitted: not false };
    }
}
