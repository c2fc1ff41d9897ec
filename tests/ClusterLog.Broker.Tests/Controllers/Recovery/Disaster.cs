using System.Text;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Recovery;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.Controllers.Recovery;

/// <summary>The steps of losing and recovering a test cluster.</summary>
internal static class Disaster
{
    public const string Token = "the join token of the recovery tests";

    public static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static async Task<TestCluster> StartClusterAsync(int brokers, Action<BrokerOptions>? configure = null)
    {
        var cluster = await TestCluster.StartAsync(brokers, Cancel, options =>
        {
            (options.JoinToken, options.Storage.WalSpareFilesMax, options.Groups.Coordinators) = (Token, 0, 1);
            configure?.Invoke(options);
        });
        await cluster.UntilAsync(static metadata => metadata.ClusterId != 0);
        return cluster;
    }

    public static ProducerRecord Record(string topic, string text) => new(topic, Encoding.UTF8.GetBytes(text));

    /// <summary>Creates a topic with one partition on these brokers.</summary>
    public static async Task PlaceAsync(this TestCluster cluster, string topic, params int[] brokers)
    {
        var creationId = InternalTopics.IsReservedName(topic) ? InternalTopics.CreationId : 1;
        var command = MetadataCommandCodec.Encode(
            new CreateTopicCommand(topic, 1, brokers.Length, creationId, [[.. brokers]]));
        while (!cluster.Running.All(broker => broker.Metadata.Snapshot.Topics.ContainsKey(topic)))
        {
            // Only the leader accepts it, and a repeat changes nothing.
            Task proposals = Task.WhenAll(cluster.Running.Select(broker => broker.Metadata.Propose(command)));
            await proposals.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await PauseAsync();
        }
    }

    public static async Task WriteAsync(this TestCluster cluster, string topic, params string[] texts)
    {
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        await Task.WhenAll(texts.Select(text => producer.ProduceAsync(Record(topic, text), Cancel)));
    }

    public static async Task<string> ReadAsync(this TestCluster cluster, string topic)
    {
        await using var client = cluster.CreateClient();
        return string.Join(' ', await client.ConsumeAsync(new ConsumeOptions { Topic = topic, UntilEnd = true }, Cancel).Select(ReplaceableTopic.TextOf).ToArrayAsync(Cancel));
    }

    /// <summary>Kills brokers once all running replicas have equal logs.</summary>
    public static async Task KillAsync(this TestCluster cluster, params int[] brokers)
    {
        foreach (var group in cluster.Running.First().Metadata.Snapshot.ByGroup.Keys.Append(GroupId.Metadata))
        {
            while ((await Task.WhenAll(cluster.Running.Select(broker => broker.Shards.AskAsync(group, shard => shard.Find(group)?.Log.LastIndex.Value))))
                .OfType<ulong>().Distinct().ToArray() is not ([] or [> 0]))
            {
                await PauseAsync();
            }
        }

        await Task.WhenAll(brokers.Select(broker => cluster.StopBrokerAsync(broker, abruptly: true)));
    }

    public static void Wipe(this TestCluster cluster, params int[] brokers) =>
        Array.ForEach(brokers, broker => Directory.Delete(cluster.OptionsOf(broker).DataDirectory, recursive: true));

    public static async Task RestartAsync(this TestCluster cluster, params int[] brokers)
    {
        foreach (var broker in brokers)
        {
            await cluster.StartBrokerAsync(broker, Cancel);
        }
    }

    public static SurvivorReport ReportOf(this TestCluster cluster, int broker, params SurvivorReport[] others) =>
        ReportCodec.Decode(ReportCodec.Encode([new OfflineRecovery(cluster.OptionsOf(broker), others).Own]), "report")[0];

    public static async Task<RecoveryPlan> RecoverAsync(this TestCluster cluster, params SurvivorReport[] reports)
    {
        int[] lost = [.. cluster.Ids.Except(reports.Select(static report => report.BrokerId))];
        foreach (var options in reports.Select(report => cluster.OptionsOf(report.BrokerId)))
        {
            var recovery = new OfflineRecovery(options, reports);
            await recovery.ExecuteAsync(recovery.Plan(lost)!, TimeProvider.System);
            Assert.Null(new OfflineRecovery(options, reports).Plan(lost));
        }

        return RecoveryPlanner.Plan(reports);
    }

    public static async Task UntilAsync(this TestCluster cluster, Func<MetadataSnapshot, bool> condition)
    {
        while (!cluster.Running.All(broker => condition(broker.Metadata.Snapshot)))
        {
            await PauseAsync();
        }
    }

    public static Task UntilRegrownAsync(this TestCluster cluster) => cluster.UntilAsync(static metadata => metadata.MetadataVoters.Count >= 3
        && metadata.ByGroup.Values.All(one => !one.IsMoving && one.Replicas.Length == metadata.Topics[one.Topic].ReplicaCount));

    public static Task PauseAsync() => Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Cancel);
}
