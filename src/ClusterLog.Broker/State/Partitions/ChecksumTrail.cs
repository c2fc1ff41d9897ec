using System.Numerics;
using System.Runtime.CompilerServices;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>A partition's checksum over all batches before an offset.</summary>
[WireRecord]
internal readonly partial record struct ChecksumSample(long Offset, uint Checksum);

/// <summary>
/// A partition's checksums at its latest batches whose Raft index is a multiple of 16, 256 and 4,096. Busy replicas
/// are rarely at the same offset, but at any rate of writes they nearly always share one of these. Not replicated.
/// </summary>
[InlineArray(Length)]
internal struct ChecksumTrail
{
    private const int Length = 3;
    private const int BitsPerStep = 4;

    private ChecksumSample _first;

    public void Add(LogIndex index, ChecksumSample sample)
    {
        var steps = Math.Min(Length, BitOperations.TrailingZeroCount(index.Value) / BitsPerStep);
        for (var i = 0; i < steps; i++)
        {
            this[i] = sample;
        }
    }
}
