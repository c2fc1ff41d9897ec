using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Says which durability the records behind it have: the payload of an entry of kind Command. See
/// <see cref="PartitionDurability"/>.
/// </summary>
/// <param name="At">
/// The <see cref="PartitionInfo.DurabilityAt"/> that it follows from; one that is not beyond an earlier command's changes nothing.
/// </param>
/// <param name="Durability">The durability.</param>
[Command(Kind)]
internal readonly partial record struct DurabilityCommand(
    [WireField(Min = 1, Max = long.MaxValue)] LogIndex At,
    [WireField(Defined = true)] Durability Durability) : IPartitionCommand
{
    public const int Kind = 4;
}
