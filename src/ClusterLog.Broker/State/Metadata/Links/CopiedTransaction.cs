using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Copied records of a transaction whose other records, offsets or acks may not be copied yet.</summary>
/// <param name="SeenAtMs">The source had committed the transaction by this time.</param>
[WireRecord]
internal readonly partial record struct CopiedTransaction(TransactionSpan Span, long SeenAtMs)
{
    /// <summary>The producer id of a span that stands for any number of transactions.</summary>
    public const long AnyProducer = -1;

    /// <summary>Part of the replicated state machine.</summary>
    public const int PerPartitionMax = 1_000;

    /// <summary>Merges the oldest into one span, so that no offset is forgotten.</summary>
    public static ImmutableArray<CopiedTransaction> Limit(IEnumerable<CopiedTransaction> oldestFirst, int countMax)
    {
        var all = oldestFirst.ToImmutableArray();
        if (all.Length <= countMax)
        {
            return all;
        }

        var oldest = all[..(all.Length - countMax + 1)];
        var span = new TransactionSpan(
            AnyProducer, Epoch: -1, oldest.Min(static one => one.Span.First), oldest.Max(static one => one.Span.End));
        return [new(span, oldest.Max(static one => one.SeenAtMs)), .. all[oldest.Length..]];
    }
}

/// <summary>A <see cref="CopiedTransaction"/> at the time of a failover.</summary>
[WireRecord]
internal readonly partial record struct TransactionInDoubt(int Partition, TransactionSpan Span);
