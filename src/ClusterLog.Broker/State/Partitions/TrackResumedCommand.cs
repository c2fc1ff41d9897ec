using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Sets <see cref="ProducerTable.TracksResumed"/>: <c>[42]</c>. Needs
/// <see cref="Foundation.Features.FeatureLevel.Resilience"/>.
/// </summary>
internal sealed record TrackResumedCommand : IPartitionCommand
{
    public const int Kind = 42;

    public static TrackResumedCommand Read(ref WireReader reader, int count)
    {
        TransactionCodec.RequireFields(ref reader, count, 1);
        return new();
    }

    public static ReadOnlyMemory<byte> Encode() => CommandFields.Encode(Kind);
}
