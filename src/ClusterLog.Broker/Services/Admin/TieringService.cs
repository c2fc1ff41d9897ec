using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Reports;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Reports on the tiered partitions that this broker leads. It does not contact the object store.</summary>
internal sealed class TieringService(ClientServices services)
{
    public async Task<(string Location, TieredTopic[] Topics, TieringFailure[] Failures)> DescribeAsync(
        ServiceRequest request)
    {
        request.Access.Cluster(AclOperation.Describe);
        services.RequireCaughtUp();
        var led = (await services.Shards.AskAllAsync(Measure))
            .SelectMany(static shard => shard)
            .ToLookup(static one => one.Topic);
        var topics =
            from topic in services.Metadata.Snapshot.Topics.Values
            where topic.Config.RemoteStorage && CanSee(topic.Name)
            let partitions = led[topic.Name]
            select new TieredTopic(
                topic.Name,
                topic.Partitions.Length,
                partitions.Count(),
                partitions.Sum(static one => one.LocalBytes),
                partitions.Sum(static one => one.TieredBytes),
                partitions.Sum(static one => one.PendingBytes),
                partitions.Sum(static one => one.OverdueBytes));
        var failures = services.Metrics.Tiering.LastFailures().Select(one => new TieringFailure(
            one.Operation.ToString(),
            one.Count,
            one.At.ToUnixTimeMilliseconds(),
            one.Topic is null || CanSee(one.Topic) ? one.Message : "It failed for a topic that you may not describe."));
        return (TieredStorageOptions.Shown(services.Options.TieredStorage.Location), [.. topics], [.. failures]);

        bool CanSee(string topic) => request.Access.CanSee(AclResourceType.Topic, topic);
    }

    /// <summary>One item for each tiered partition that the shard leads. On the shard's thread.</summary>
    private static List<TieredTopic> Measure(Shard shard) =>
    [
        .. from replica in shard.Replicas
           let plan = replica.HasLeft ? null : TieringPlan.Of(replica.Machine as Partition)
           where plan is not null
           select new TieredTopic(
               plan.Address.Topic,
               Partitions: 1,
               ReportedPartitions: 1,
               replica.Log.BytesFrom(replica.Log.FirstOffset),
               plan.Manifest.BytesWithin(0, long.MaxValue),
               replica.Log.BytesFrom(plan.From),
               plan.OverdueBytes),
    ];
}
