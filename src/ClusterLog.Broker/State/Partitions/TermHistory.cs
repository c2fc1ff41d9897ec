using System.Collections.Immutable;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// The partition's checksum after the first batch of each recent term. A restored cluster starts with an election, so
/// this tells its records from the lost ones at the same offsets, even after they are deleted. Replicated.
/// </summary>
/// <param name="Starts">Oldest first, and never empty.</param>
[WireRecord]
internal sealed partial record TermHistory(ImmutableArray<TermStart> Starts)
{
    /// <summary>Part of the replicated state machine.</summary>
    private const int TermsMax = 32;

    /// <summary>One checksum stands for all records from before the tracking.</summary>
    public static TermHistory Begin(uint checksum) => new([new(Term: 0, Offset: 0, checksum)]);

    /// <param name="checksum">The partition's, including this batch.</param>
    public TermHistory After(LogEntry batch, uint checksum) => Starts[^1].Term == batch.Term.Value
        ? this
        : new([.. Starts.TakeLast(TermsMax - 1), new(batch.Term.Value, batch.BaseOffset, checksum)]);

    /// <summary>The checksum of the term that wrote the record before an offset; null if that is unknown.</summary>
    public uint? ChecksumBefore(long offset)
    {
        for (var i = Starts.Length - 1; i >= 0; i--)
        {
            if (Starts[i].Offset < offset)
            {
                return Starts[i].Checksum;
            }
        }

        return null;
    }
}

[WireRecord]
internal readonly partial record struct TermStart(ulong Term, long Offset, uint Checksum);

/// <summary>Makes a partition keep its <see cref="TermHistory"/>. Repeating it changes nothing.</summary>
[Command(104, Exact = true)]
internal sealed partial record TrackTermsCommand : IPartitionCommand
{
    private const int TimeoutMs = 5_000;

    /// <summary>On a serving leader that a link reads. The link's next fetch repeats a proposal that is lost.</summary>
    public static void ProposeIfNeeded(Partition partition)
    {
        var replica = partition.Replica;
        if (partition.Terms is null && replica.Services.FeatureLevel() >= FeatureLevel.Failover)
        {
            var proposal = new UnattendedProposal { DeadlineMilliseconds = replica.NowMilliseconds + TimeoutMs };
            var command = new TrackTermsCommand().Encode();
            replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command);
        }
    }
}
