using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>Metadata with topics that come, grow and go as a test wants; each change is an entry of its log.</summary>
internal sealed class TestTopics
{
    private ulong _groups;

    public MetadataSnapshot Snapshot { get; private set; } = MetadataSnapshot.Empty with { Version = new LogIndex(1) };

    /// <summary>
    /// Creates a topic, or another one of its name, or gives it more partitions. The preferred leader of each is broker 1 unless given.
    /// </summary>
    public void Set(string name, int partitions, Func<int, int>? leaders = null, bool isNew = false)
    {
        var version = new LogIndex(Snapshot.Version.Value + 1);
        var known = isNew ? null : Snapshot.Topics.GetValueOrDefault(name);
        var createdAt = known?.CreatedAt ?? version;
        var infos = Enumerable.Range(0, partitions).Select(partition =>
        {
            ReplicaId[] replicas = [new(leaders?.Invoke(partition) ?? 1)];
            return new PartitionInfo(name, partition, new GroupId(++_groups), known?.Partitions.ElementAtOrDefault(partition)?.CreatedAt ?? version, [.. replicas], [.. replicas]);
        });
        Snapshot = Snapshot with
        {
            Version = version,
            Topics = Snapshot.Topics.SetItem(name, new TopicInfo(name, 1, [.. infos], createdAt, 1)),
        };
    }

    public void SetLevel(int level) => Snapshot = Snapshot with { FeatureLevel = level };

    public void Delete(string name) => Snapshot = Snapshot with
    {
        Version = new LogIndex(Snapshot.Version.Value + 1), Topics = Snapshot.Topics.Remove(name),
    };

    public void AddBroker(int id, string rack) => Snapshot = Snapshot with
    {
        Version = new LogIndex(Snapshot.Version.Value + 1),
        Brokers = Snapshot.Brokers.SetItem(id, new BrokerInfo(id, "h", 1, "h:2", "h:3", "v", 1) { Rack = rack }),
    };
}
