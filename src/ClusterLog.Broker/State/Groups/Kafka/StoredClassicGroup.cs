using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>A <see cref="ClassicGroup"/> in a checkpoint.</summary>
[WireRecord]
internal sealed partial record StoredClassicGroup(
    ClassicPhase Phase,
    long PhaseAt,
    int Generation,
    string ProtocolType,
    string Protocol,
    long Leader,
    IReadOnlyList<long> Joined,
    IReadOnlyList<KeyValuePair<long, ClassicAssignment>> Assignments)
{
    public static StoredClassicGroup Of(ClassicGroup group) => new(
        group.Phase, group.PhaseAt, group.Generation, group.ProtocolType, group.Protocol, group.Leader,
        [.. group.Joined], [.. group.Assignments]);

    public ClassicGroup ToGroup(ConsumerGroup owner)
    {
        var group = new ClassicGroup(owner)
        {
            Phase = Phase,
            PhaseAt = PhaseAt,
            Generation = Generation,
            ProtocolType = ProtocolType,
            Protocol = Protocol,
            Leader = Leader,
        };
        group.Joined.UnionWith(Joined);
        foreach (var (number, assignment) in Assignments)
        {
            group.Assign(number, assignment);
        }

        return group;
    }
}
