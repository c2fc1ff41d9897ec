using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>A queue that broker 1 leads, and its dead-letter topic, which only broker 3 has.</summary>
public abstract class LetterRoute : IDisposable
{
    private static readonly ImmutableArray<ReplicaId> Third = [new(3)];

    private protected LetterRoute(HandCluster cluster)
    {
        Cluster = cluster;
        Queue = new HandQueue(cluster, Source);
        Post = new HandPost(cluster, MetadataSnapshot.Empty with
        {
            FeatureLevel = cluster.Level,
            Topics = MetadataSnapshot.Empty.Topics
                .Add("t", new TopicInfo("t", 3, [Source], Source.CreatedAt, 1))
                .Add("work.dead", new TopicInfo("work.dead", 3, [Target], Target.CreatedAt, 2)),
            ByGroup = MetadataSnapshot.Empty.ByGroup.Add(Source.Group, Source).Add(Target.Group, Target),
        });
        foreach (var id in new[] { 1, 2, 3 })
        {
            var broker = cluster.Start(id);
            Post.Open(broker);
            broker.Open(Source);
        }

        cluster[3].Open(Target);
        cluster.AwaitLeader(Target.Group);
        cluster.TickUntil(() => cluster.AwaitLeader(Source.Group).Id == 1);
    }

    private protected HandCluster Cluster { get; }

    private protected PartitionInfo Source { get; } = HandQueue.Subscribed(HandCluster.Info(1, 2, 3));

    private protected PartitionInfo Target { get; } = new("work.dead", 0, new(2), new(2), Third, Third);

    private protected HandQueue Queue { get; }

    private protected HandPost Post { get; }

    public void Dispose()
    {
        Cluster.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected long Outstanding(int broker) =>
        Cluster[broker].Partition(Source).Queues.Table.Find(HandQueue.Subscription.Id)!.Runs.Records;

    private protected List<List<BatchRecord>> StoredBatches()
    {
        List<List<BatchRecord>> batches = [];
        var log = Cluster[3].Replica(Target.Group).Log;
        for (var offset = 0L; offset < log.NextOffset;)
        {
            var inMemory = new List<LogEntry>();
            var entries = log.TryReadFrom(offset, log.LastIndex, 1 << 20, inMemory)
                ? inMemory
                : log.ColdView().ReadFromOffset(offset, log.LastIndex, 1 << 20);
            foreach (var entry in entries.Where(static entry => entry.Kind == EntryKind.Data))
            {
                Assert.True(RecordBatchReader.TryOpen(entry.Payload.ToArray(), out var reader).IsValid);
                batches.Add([]);
                while (reader.TryRead(out var record))
                {
                    batches[^1].Add(record);
                }
            }

            offset = entries[^1].NextOffset;
        }

        return batches;
    }
}
