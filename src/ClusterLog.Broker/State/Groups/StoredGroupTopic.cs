using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups;

/// <param name="Partitions">Nil for one of which nothing is known.</param>
[WireRecord]
internal sealed partial record StoredGroupTopic(
    string Name,
    long CreatedAt,
    int PlannedCount,
    IReadOnlyList<StoredGroupPartition?> Partitions,
    [WireOptional] int? FirstAdded)
{
    public static StoredGroupTopic Of(GroupTopic topic, Dictionary<Member, int> places)
    {
        var partitions = topic.Partitions.Select(Store);
        return new(topic.Name, topic.CreatedAt, topic.PlannedCount, [.. partitions], topic.FirstAdded);

        int PlaceOf(Member? member) => member is null ? 0 : places[member];

        StoredGroupPartition? Store(GroupPartition one) => one.IsBlank ? null : new(
            PlaceOf(one.Owner), PlaceOf(one.Target), one.GrantedAt, one.RevokedAt,
            one.Offset, one.Note, one.CommittedAt, one.LeaderEpoch, one.IsCopied);
    }

    public void AddTo(ConsumerGroup group, List<Member?> places)
    {
        var topic = group.AddTopic(Name, CreatedAt);
        topic.PlannedCount = PlannedCount;
        group.Grow(topic, Partitions.Count);
        for (var i = 0; i < Partitions.Count; i++)
        {
            Partitions[i]?.CopyTo(topic.Partitions[i], group, places);
        }

        topic.FirstAdded = FirstAdded;
    }
}
