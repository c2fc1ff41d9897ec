using System.Text.Json.Serialization;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Output;

/// <summary>All consumer groups, as `group list` writes them.</summary>
internal sealed record ConsumerGroupListJson(IReadOnlyList<ConsumerGroupSummaryJson> Groups)
{
    /// <summary>Takes over what the client told.</summary>
    public static ConsumerGroupListJson From(IReadOnlyList<ConsumerGroupSummary> groups) => new(
        [
            .. groups.Select(static group => new ConsumerGroupSummaryJson(
                group.Name, ConsumerGroupText.State(group.State), group.MemberCount, group.Epoch, group.Coordinator)
            {
                IsPaused = group.IsPaused,
                Lag = group.Lag,
            }),
        ]);
}

/// <summary>A group in a list.</summary>
internal sealed record ConsumerGroupSummaryJson(string Name, string State, int Members, long Epoch, int Coordinator)
{
    public bool IsPaused { get; init; }

    /// <summary>Null without a committed offset, and if a leader did not answer.</summary>
    public long? Lag { get; init; }
}

/// <summary>A group, as `group describe` writes it; its lag is null while a partition is unanswered.</summary>
internal sealed record ConsumerGroupJson(
    string Name,
    string State,
    long Epoch,
    long? Lag,
    double? TimeLagSeconds,
    IReadOnlyList<ConsumerGroupMemberJson> Members,
    IReadOnlyList<ConsumerGroupPartitionJson> Partitions,
    IReadOnlyList<string> Unanswered,
    bool IsPaused)
{
    /// <summary>Takes over what the client told.</summary>
    public static ConsumerGroupJson From(ConsumerGroupDescription group) => new(
        group.Name,
        ConsumerGroupText.State(group.State),
        group.Epoch,
        group.Unanswered.Count > 0 ? null : group.Partitions.Sum(static partition => partition.Lag ?? 0),
        group.Unanswered.Count > 0 ? null : group.Partitions.Max(static partition => partition.TimeLag)?.TotalSeconds,
        [.. group.Members.Select(ConsumerGroupMemberJson.From)],
        [.. group.Partitions.Select(ConsumerGroupPartitionJson.From)],
        [.. group.Unanswered.Select(static partition => partition.ToString())],
        group.IsPaused);
}

/// <summary>A member of a group; texts that it does not tell are empty.</summary>
internal sealed record ConsumerGroupMemberJson(
    string MemberId,
    string InstanceId,
    string ClientName,
    string Host,
    string Rack,
    double SessionSeconds,
    IReadOnlyList<string> Topics,
    string Pattern,
    IReadOnlyList<TopicPartitionJson> Assigned,
    IReadOnlyList<TopicPartitionJson> Revoked)
{
    /// <summary>Takes over what the client told.</summary>
    public static ConsumerGroupMemberJson From(ConsumerGroupMember member) => new(
        member.MemberId,
        member.InstanceId,
        member.ClientName,
        member.Host,
        member.Rack,
        member.SessionTimeout.TotalSeconds,
        member.Topics,
        member.Pattern,
        [.. member.Assigned.Select(TopicPartitionJson.From)],
        [.. member.Revoked.Select(TopicPartitionJson.From)]);
}

/// <summary>A partition and nothing else of it.</summary>
internal sealed record TopicPartitionJson(string Topic, int Partition)
{
    /// <summary>Takes over what the client told.</summary>
    public static TopicPartitionJson From(TopicPartition partition) => new(partition.Topic, partition.Partition);
}

/// <summary>How far a group is in a partition; what is not known, or not there, is null.</summary>
internal sealed record ConsumerGroupPartitionJson(
    string Topic,
    int Partition,
    string? MemberId,
    long? CommittedOffset,
    DateTimeOffset? CommittedAt,
    string Metadata,
    long? EarliestOffset,
    long? LatestOffset,
    long? Lag,
    long Missed,
    DateTimeOffset? OldestTimestamp,
    double? TimeLagSeconds)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ParentWaitJson? Wait { get; init; }

    /// <summary>Takes over what the client told.</summary>
    public static ConsumerGroupPartitionJson From(ConsumerGroupPartition partition) => new(
        partition.Partition.Topic,
        partition.Partition.Partition,
        partition.MemberId,
        partition.CommittedOffset?.Value,
        partition.CommittedAt,
        partition.Metadata,
        partition.EarliestOffset?.Value,
        partition.LatestOffset?.Value,
        partition.Lag,
        partition.Missed,
        partition.OldestTimestamp,
        partition.TimeLag?.TotalSeconds)
    {
        Wait = ParentWaitJson.From(partition.Wait),
    };
}

/// <summary>What a new partition of a grown topic waits for.</summary>
internal sealed record ParentWaitJson(int Parent, long? Offset)
{
    public static ParentWaitJson? From(ParentWait? wait) => wait is null ? null : new(wait.Parent, wait.Offset?.Value);
}

/// <summary>What `group delete` writes.</summary>
internal sealed record ConsumerGroupDeletedJson(string? Deleted);
