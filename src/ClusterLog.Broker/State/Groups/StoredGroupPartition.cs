using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups;

/// <param name="Owner">A position in the group's members, from 1; 0 for none. So is the target.</param>
[WireRecord]
internal readonly partial record struct StoredGroupPartition(
    [WireField(Min = 0)] int Owner,
    [WireField(Min = 0)] int Target,
    long GrantedAt,
    long RevokedAt,
    [WireField(Min = GroupPartition.NoOffset)] long Offset,
    string Note,
    long CommittedAt,
    [WireOptional(When = nameof(StoredGroupPartition.HasLeaderEpoch))] int LeaderEpoch = GroupPartition.NoLeaderEpoch,
    [WireOptional] bool IsCopied = false)
{
    public bool HasLeaderEpoch => LeaderEpoch >= 0;

    public void CopyTo(GroupPartition partition, ConsumerGroup group, List<Member?> places)
    {
        partition.Restore(places[Owner], places[Target], GrantedAt, RevokedAt);
        if (Offset != GroupPartition.NoOffset)
        {
            group.Commit(partition, Offset, Note, CommittedAt, LeaderEpoch);
            partition.IsCopied = IsCopied;
        }
    }

    private void Validate(ref WireReader reader)
    {
        if ((Owner == 0) != (GrantedAt == 0))
        {
            reader.Fail("a grant where there is an owner", $"owner {Owner}, grant {GrantedAt}");
        }
    }
}
