using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// What becomes of the queues of a partition: the payload of an entry of kind Command, with all that was asked for in one turn of
/// the leader's shard. What it does is a function of the state and the command alone: whatever takes a clock, a random number or
/// a setting is put in by the leader. The entry's index is the token of all leases that it gives.
/// </summary>
/// <param name="Now">When the leader proposed it, in Unix milliseconds by its clock.</param>
/// <param name="Changes">Take effect in this order.</param>
[Command(5, Capacity = 112)]
internal sealed partial record QueueCommand(
    [WireField(Min = 0)] long Now, IReadOnlyList<QueueChange> Changes) : IPartitionCommand
{
    /// <summary>Who was given records by earlier entries. They change nothing, and are there to be traced.</summary>
    [WireOptional]
    [WireCodec(typeof(LeaseNoteCodec))]
    public IReadOnlyList<LeaseNote> Notes { get; init; } = [];
}
