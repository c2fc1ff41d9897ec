using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Watching;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.Watching;

/// <summary>The metadata of three brokers, changed by its own commands, and short texts for what has changed.</summary>
internal sealed class WatchedMetadata
{
    private readonly MetadataState _state = new(NullLogger<MetadataState>.Instance);
    private ulong _index;

    public WatchedMetadata()
    {
        for (var id = 1; id <= 3; id++)
        {
            Register(id, 9000 + id);
        }
    }

    public MetadataSnapshot Snapshot => _state.Snapshot;

    public void Register(int id, int port) => Apply(
        new RegisterBrokerCommand(new BrokerInfo(id, "127.0.0.1", port, $"127.0.0.1:{9400 + id}", "", "0.1.0", 100 + id)));

    public void Create(string topic, int partitions = 1) =>
        Apply(new CreateTopicCommand(topic, partitions, 2, 0, Placement(partitions)));

    /// <summary>Creates a topic of the brokers' own.</summary>
    public void CreateInternal(string topic) =>
        Apply(new CreateTopicCommand(topic, 1, 2, InternalTopics.CreationId, Placement(1)));

    public void Grow(string topic, int partitions) => Apply(new AddPartitionsCommand(
        topic, partitions, Placement(partitions - Snapshot.Topics[topic].Partitions.Length)));

    public void Delete(string topic) => Apply(new DeleteTopicCommand(topic));

    public GroupId GroupOf(string topic, int partition = 0) => Snapshot.FindPartition(topic, partition)!.Group;

    public void Apply(MetadataCommand command) =>
        Assert.Equal(ErrorCode.None, _state.Apply(new LogIndex(++_index), MetadataCommandCodec.Encode(command)).Error);

    /// <summary>"orders 0 3, gone -": partitions 0 and 3 of one topic have changed, and another does not exist.</summary>
    public static string Text(MetadataChanges changes) => string.Join(", ", changes.Topics
        .OrderBy(static topic => topic.Name, StringComparer.Ordinal)
        .Select(static topic => topic.Info is null
            ? $"{topic.Name} -"
            : $"{topic.Name} {string.Join(' ', topic.Partitions.Select(static partition => partition.Partition))}".TrimEnd()));

    private static ImmutableArray<ImmutableArray<int>> Placement(int partitions) =>
        [.. Enumerable.Range(0, partitions).Select(static _ => ImmutableArray.Create(1, 2))];
}
