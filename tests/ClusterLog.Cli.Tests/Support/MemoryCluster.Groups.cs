using ClusterLog.Cli.Connection;
using ClusterLog.Client;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Support;

internal sealed partial class MemoryCluster
{
    /// <summary>Groups by name; a test puts them here.</summary>
    public Dictionary<string, ConsumerGroupDescription> Groups { get; } = new(StringComparer.Ordinal);

    /// <summary>What members have committed.</summary>
    public Dictionary<TopicPartition, Offset> Committed { get; } = [];

    /// <summary>The partitions that a member gets; null for all.</summary>
    public IReadOnlyList<int>? Assigned { get; set; }

    /// <summary>Partitions that a member had, and must not commit any more.</summary>
    public HashSet<TopicPartition> Lost { get; } = [];

    /// <summary>Offsets behind the last record of each partition, whose records compaction has removed.</summary>
    public int RemovedAtEnd { get; set; }

    /// <summary>Called by a member that has read a partition to its end.</summary>
    public Func<GroupConsumerOptions, TopicPartition, Task>? PartitionRead { get; set; }

    /// <summary>Called before a group is described.</summary>
    public Action? Described { get; set; }

    /// <summary>What a reset was asked for last.</summary>
    public ResetGroupOptions? ResetOptions { get; private set; }

    /// <summary>What was set last, or would have been.</summary>
    public IReadOnlyCollection<GroupPosition> SetPositions { get; private set; } = [];

    public MemoryCluster WithGroup(string name, params ConsumerGroupPartition[] partitions)
    {
        Groups[name] = new ConsumerGroupDescription(name, GroupState.Empty, 7, [], partitions);
        return this;
    }

    public Task<IReadOnlyList<ConsumerGroupSummary>> ListGroupsAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<ConsumerGroupSummary>>(
            [.. Groups.Values.Select(group => new ConsumerGroupSummary(group.Name, group.State, group.Members.Count, group.Epoch, 3))]);

    public Task<IReadOnlyList<ConsumerGroupSummary>> MeasureGroupsAsync(
        IReadOnlyList<ConsumerGroupSummary> groups, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<ConsumerGroupSummary>>(
            [.. groups.Select(group => group with { IsLagUnknown = Groups[group.Name].Unanswered.Count > 0 })]);

    public Task<IReadOnlyList<HeldOffsets>> FindHeldOffsetsAsync(
        string topic, IReadOnlyList<int>? partitions, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<HeldOffsets>>([]);

    public Task<ConsumerGroupDescription> DescribeGroupAsync(string name, CancellationToken cancellationToken)
    {
        Described?.Invoke();
        return Task.FromResult(Find(name));
    }

    public Task<IReadOnlyList<PartitionOffset>> ListOffsetsAsync(
        string topic, StartPosition position, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var lists = Has(topic) ? Topic(topic) : throw Unknown(topic);
        return Task.FromResult<IReadOnlyList<PartitionOffset>>([.. lists.Select((list, i) => new PartitionOffset(
            new TopicPartition(topic, i), new Offset(position == StartPosition.Latest ? list.Count + RemovedAtEnd : 0), null))]);
    }

    public IGroupMember JoinGroup(GroupConsumerOptions options) => new MemoryMember(this, options);

    public Task DeleteGroupAsync(string name, CancellationToken cancellationToken)
    {
        ThrowIfInUse(Find(name));
        Groups.Remove(name);
        return Task.CompletedTask;
    }

    /// <summary>Each partition goes to offset 40: how it is found is the client's, and tested there.</summary>
    public Task<GroupOffsetChanges> ResetGroupAsync(
        string name, ResetGroupOptions options, CancellationToken cancellationToken)
    {
        ResetOptions = options;
        var group = Find(name);
        return SetGroupOffsetsAsync(
            name,
            [.. group.Partitions.Select(partition => new GroupPosition(partition.Partition, StartPosition.AtOffset(40)))],
            options.DryRun,
            cancellationToken);
    }

    public Task<GroupOffsetChanges> SetGroupOffsetsAsync(
        string name, IReadOnlyCollection<GroupPosition> positions, bool dryRun, CancellationToken cancellationToken)
    {
        SetPositions = positions;
        var group = Groups.GetValueOrDefault(name);
        if (!dryRun && group is not null)
        {
            ThrowIfInUse(group);
        }

        var before = group?.Partitions.ToDictionary(partition => partition.Partition, partition => partition.CommittedOffset) ?? [];
        return Task.FromResult(new GroupOffsetChanges(
            [.. positions.Select(one => new GroupOffsetChange(one.Partition, before.GetValueOrDefault(one.Partition), new Offset(40)))],
            group?.Members.Count ?? 0,
            !dryRun));
    }

    private static void ThrowIfInUse(ConsumerGroupDescription group)
    {
        if (group.Members.Count > 0)
        {
            throw new ClusterLogException(ErrorCode.GroupNotEmpty, $"Group '{group.Name}' has {group.Members.Count} members.");
        }
    }

    private ConsumerGroupDescription Find(string name) => Groups.TryGetValue(name, out var group)
        ? group
        : throw new ClusterLogException(ErrorCode.UnknownGroup, $"Group '{name}' does not exist.");
}
