namespace ClusterLog.Broker.State.MessageIds;

/// <summary>Which records of a batch are to be stored, and where all of them are then.</summary>
/// <param name="StoredCount">How many are to be stored; the others are duplicates.</param>
/// <param name="Offsets">
/// One for each record, the complement of that of the first one with its message id for a duplicate; empty where there is none.
/// </param>
internal readonly record struct MessageIdVerdict(int StoredCount, long[] Offsets)
{
    /// <summary>Whether the record at a place in the batch is to be stored.</summary>
    public bool IsStored(int record) => Offsets.Length == 0 || Offsets[record] >= 0;

    /// <summary>The offset that one of <see cref="Offsets"/> stands for.</summary>
    public static long OffsetOf(long value) => value < 0 ? ~value : value;
}
