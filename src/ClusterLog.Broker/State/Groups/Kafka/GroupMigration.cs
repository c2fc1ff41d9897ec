using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>A topic as the coordinator's leader knows it. One that does not exist has no partitions.</summary>
[WireRecord]
internal sealed partial record KnownTopic(string Name, long CreatedAt, int PartitionCount);

/// <summary>
/// Converts a live group between Kafka's protocols. The first KIP-848 member makes it server-assigned, and
/// <see cref="MixedGroupCoordinator"/> then serves its classic members. After the last one, clients assign again.
/// Deterministic.
/// </summary>
internal static class GroupMigration
{
    /// <summary>The clients' own assignors. Their user data only makes them sticky, as the coordinator is.</summary>
    public static readonly string[] StandardAssignors = ["range", "roundrobin", "sticky", "cooperative-sticky"];

    /// <summary>On the leader: lets a join mix the protocols, once every broker can apply that.</summary>
    public static KafkaJoinCommand Allow(KafkaJoinCommand command, ConsumerGroup? group, MetadataSnapshot metadata)
    {
        // A mixed group proves the level to a leader whose metadata is behind.
        var isMixed = group?.Members.Values.Any(static member => member.JoinedAt > 0) == true;
        if (metadata.FeatureLevel < FeatureLevel.KafkaTools && !isMixed)
        {
            return command;
        }

        var owned = IsUpgrade(group, command.Member) ? FindOwned(group!) : [];
        var topics = owned.Select(static one => one.Topic).Distinct().Select(name =>
            metadata.Topics.TryGetValue(name, out var topic) && !topic.IsInternal
                ? new KnownTopic(name, (long)topic.CreatedAt.Value, topic.Partitions.Length)
                : new KnownTopic(name, CreatedAt: 0, PartitionCount: 0));
        return command with { MayMix = true, OwnedTopics = [.. topics] };
    }

    public static bool IsUpgrade(ConsumerGroup? group, MemberInfo joiner) =>
        joiner.Kafka is ConsumerMember && group is { Classic: not null, Members.Count: > 0 };

    /// <summary>Makes a classic group server-assigned. Its members keep their partitions and generation.</summary>
    /// <returns>Null if it is converted, and otherwise the result of the join.</returns>
    public static GroupResult? Upgrade(GroupTable table, ConsumerGroup group, KafkaJoinCommand command, long index)
    {
        if (FindObstacle(group) is { } obstacle)
        {
            var message = $"Classic group '{group.Name}' cannot move to the consumer protocol: {obstacle}.";
            return new(ErrorCode.InvalidArgument, message, GroupError.InconsistentProtocol);
        }

        var topics = command.OwnedTopics.DistinctBy(static one => one.Name).ToDictionary(static one => one.Name);
        var owned = FindOwned(group);
        if (!owned.TrueForAll(one => topics.ContainsKey(one.Topic)))
        {
            // The group has changed since the proposal. The heartbeat finds no member, and proposes again.
            return GroupResult.Done;
        }

        var added = topics.Values.Sum(topic =>
            Math.Max(0L, topic.PartitionCount - (group.Topics.GetValueOrDefault(topic.Name)?.Partitions.Count ?? 0)));
        if (added > 0 && table.SizeBytes + (added * GroupSizes.Partition) > command.Limits.BytesMax)
        {
            return table.TooManyBytes(group.Name);
        }

        // Commits of the current generation must stay valid, so it becomes the epoch of the grants.
        var classic = group.Classic!;
        var epoch = Math.Max(1, ConsumerMember.Widen(classic.Generation, index));
        foreach (var (member, topic, number) in owned)
        {
            Adopt(group, member, topics[topic], number, epoch);
        }

        foreach (var member in group.Members.Values)
        {
            // A waiting join is answered now. The other members are asked to rejoin.
            var earlier = member.JoinedAt > 0 ? member.JoinedAt : epoch;
            (member.JoinedAt, member.Epoch) = (classic.Joined.Contains(member.Number) ? index : earlier, index);
        }

        (group.Classic, group.ChangedAt) = (null, index);
        if (group.IsPaused)
        {
            // A member may have given up what it owned at its last join, and must not be granted it again.
            group.Advance(index);
        }

        return null;
    }

    /// <summary>
    /// Starts a classic rebalance if only classic members remain in a server-assigned group. Until it ends, they keep
    /// their own generations and grants, which fence their commits.
    /// </summary>
    public static void DowngradeIfDue(ConsumerGroup group, long index)
    {
        if (group is { Classic: null, Members.Count: > 0 }
            && group.Members.Values.All(static member => member.Info.Kafka is ClassicMember))
        {
            group.Classic = new(group)
            {
                Phase = ClassicPhase.Joining,
                PhaseAt = index,
                Generation = ConsumerMember.Narrow(index - 1),
                ProtocolType = ClassicGroup.ConsumerType,
            };
        }
    }

    /// <summary>A classic generation starts, and replaces what the coordinator had assigned.</summary>
    public static void FinishDowngrade(ConsumerGroup group)
    {
        foreach (var member in group.Members.Values)
        {
            member.JoinedAt = 0;
        }

        foreach (var partition in group.Topics.Values.SelectMany(static topic => topic.Partitions))
        {
            partition.Release();
            partition.Target = null;
        }
    }

    private static string? FindObstacle(ConsumerGroup group)
    {
        var classic = group.Classic!;
        if (classic.ProtocolType != ClassicGroup.ConsumerType)
        {
            return $"its protocol type is not '{ClassicGroup.ConsumerType}'";
        }

        foreach (var member in group.Members.Values.OrderBy(static member => member.Number))
        {
            var kafka = ClassicMember.Of(member);
            if (ClassicMetadata.Of(kafka) is not { } subscription
                || ClassicMetadata.ReadAssignment(classic.AssignmentOf(member).Bytes) is not { } assignment)
            {
                return "a member's subscription or assignment is malformed";
            }

            // During a rebalance there may be no assignments, and only the subscription shows such an assignor.
            var (assignor, metadata) = classic.Assignments.Count > 0
                ? (classic.Protocol, assignment)
                : (kafka.Protocols[0].Name, subscription);
            if (metadata.HasUserData && !StandardAssignors.Contains(assignor))
            {
                return "its custom assignor sends user data, which would be lost. Switch to a standard assignor first";
            }
        }

        return null;
    }

    /// <summary>
    /// What the members may be consuming: their assignments, then what they owned when they last joined. A cooperative
    /// member keeps the latter during a rebalance, and until it has revoked them.
    /// </summary>
    private static List<(Member Member, string Topic, int Partition)> FindOwned(ConsumerGroup group)
    {
        // After an unfinished downgrade, the grants still say what a member owns.
        var members = group.Members.Values.Where(static one => one.JoinedAt == 0).OrderBy(static one => one.Number);
        var classic = group.Classic!;
        return
        [
            .. members.SelectMany(one => Of(one, ClassicMetadata.ReadAssignment(classic.AssignmentOf(one).Bytes))),
            .. members.SelectMany(static one => Of(one, ClassicMetadata.Of(ClassicMember.Of(one)))),
        ];

        static IEnumerable<(Member, string, int)> Of(Member member, ClassicMetadata? metadata) =>
            (metadata?.Partitions ?? []).Select(one => (member, one.Topic, one.Partition));
    }

    private static void Adopt(ConsumerGroup group, Member member, KnownTopic known, int number, long epoch)
    {
        var isReplaced = group.Topics.GetValueOrDefault(known.Name)?.CreatedAt > known.CreatedAt;
        if (isReplaced || number < 0 || number >= known.PartitionCount)
        {
            return;
        }

        var topic = group.AddTopic(known.Name, known.CreatedAt);
        group.Grow(topic, number + 1);
        if (topic.Partitions[number] is { Owner: null } partition)
        {
            partition.Restore(owner: member, target: member, epoch, revokedAt: 0);
        }
    }
}
