using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Groups;

/// <summary>A <see cref="ConsumerGroup"/> in a checkpoint.</summary>
[WireRecord]
internal sealed partial record StoredGroup(
    string Name,
    long Epoch,
    long ChangedAt,
    long PlannedAt,
    long MetadataAt,
    long UsedAt,
    IReadOnlyList<string> Departed,
    IReadOnlyList<StoredMember> Members,
    IReadOnlyList<StoredGroupTopic> Topics,
    [WireOptional(IfNull = NullField.WriteNil)] StoredClassicGroup? Classic,
    [WireOptional] bool IsShare,
    [WireOptional] bool IsPaused,
    [WireOptional] bool IsPauseCopied)
{
    public static StoredGroup Of(ConsumerGroup group)
    {
        var members = group.Members.Values.OrderBy(member => member.Info.Id, StringComparer.Ordinal).ToList();
        var places = members.Index().ToDictionary(one => one.Item, one => one.Index + 1);
        var topics = group.Topics.Values.OrderBy(topic => topic.Name, StringComparer.Ordinal);
        return new(
            group.Name, group.Epoch, group.ChangedAt, group.PlannedAt, group.MetadataAt, group.UsedAt,
            [.. group.Departed],
            members.ConvertAll(
                one => new StoredMember(one.Number, one.Epoch, one.SubscribedAt, one.Info, one.JoinedAt)),
            [.. topics.Select(topic => StoredGroupTopic.Of(topic, places))],
            group.Classic is { } classic ? StoredClassicGroup.Of(classic) : null,
            group.IsShare, group.IsPaused, group.IsPauseCopied);
    }

    public ConsumerGroup ToGroup()
    {
        var group = new ConsumerGroup(Name)
        {
            Epoch = Epoch,
            ChangedAt = ChangedAt,
            PlannedAt = PlannedAt,
            MetadataAt = MetadataAt,
            UsedAt = UsedAt,
        };
        foreach (var id in Departed)
        {
            group.Remember(id);
        }

        List<Member?> places = [null];
        foreach (var (number, epoch, subscribedAt, info, joinedAt) in Members)
        {
            places.Add(group.Add(new Member(number, info, epoch) { SubscribedAt = subscribedAt, JoinedAt = joinedAt }));
        }

        foreach (var topic in Topics)
        {
            topic.AddTo(group, places);
        }

        group.Classic = Classic?.ToGroup(group);
        group.IsShare = IsShare;
        group.IsPaused = IsPaused;
        group.IsPauseCopied = IsPauseCopied;
        return group;
    }

    private void Validate(ref WireReader reader)
    {
        StateCodec.RequireDistinct(ref reader, "member", Members.Select(member => member.Info.Id));
        StateCodec.RequireDistinct(ref reader, "topic", Topics.Select(topic => topic.Name));
        var highest = Topics.SelectMany(topic => topic.Partitions)
            .Max(partition => partition is { } known ? Math.Max(known.Owner, known.Target) : (int?)null);
        if (highest > Members.Count)
        {
            reader.Fail($"one of {Members.Count} members, or 0", $"{highest}");
        }
    }
}

[WireRecord]
internal sealed partial record StoredMember(
    long Number, long Epoch, long SubscribedAt, MemberInfo Info, [WireOptional] long JoinedAt);
