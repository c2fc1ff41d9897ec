using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Simulation.Upgrades;

namespace ClusterLog.Simulation.Sites;

/// <summary>The topics, group and queue of the <see cref="Application"/>.</summary>
internal static class SiteLayout
{
    public const string Group = "readers";
    public const string Queue = "workers";

    /// <summary>The group's input.</summary>
    public static readonly TopicPartition Events = new("events", 0);

    /// <summary>The queue's input.</summary>
    public static readonly TopicPartition Jobs = new("jobs", 0);

    /// <summary>The output of both: a record with the number of each input.</summary>
    public static readonly TopicPartition Results = new("results", 0);

    /// <summary>Each transaction writes its number to both partitions.</summary>
    public static readonly TopicPartition[] Ledger = [new("ledger", 0), new("ledger", 1)];

    public static readonly TopicPartition[] All = [Events, Jobs, Results, .. Ledger];

    /// <summary>Gives a new cluster its id, and one coordinator of each kind.</summary>
    public static async Task FoundAsync(Site site)
    {
        var world = site.World;
        while (world.Statistics.Level < Releases.Current)
        {
            await site.PauseAsync(200);
        }

        var id = site.Random.NextInt64(1, long.MaxValue);
        await site.CommitAsync(new NameClusterCommand(id, [.. world.Brokers.Select(static one => one.Id)]));
        await Task.WhenAll(new[] { InternalTopics.Groups, InternalTopics.Transactions }.Select(
            name => site.CommitAsync(new CreateTopicCommand(name, 1, 0, InternalTopics.CreationId, []))));
    }

    /// <summary>Creates what does not exist yet, as an application does when it starts.</summary>
    public static async Task DeclareAsync(Site site, SitesPlan plan)
    {
        await Task.WhenAll(All.CountBy(static one => one.Topic).Select(topic => CreateAsync(topic.Key, topic.Value)));
        await site.RetryAsync<CreateSubscriptionRequest, CreateSubscriptionResponse>(
            new(Queue, Jobs.Topic, [0], [new(SubscriptionSetting.FailuresMax, "0")], TimeoutMs: 0),
            done: ErrorCode.SubscriptionAlreadyExists);

        Task CreateAsync(string topic, int partitions)
        {
            var cleanup = topic == Jobs.Topic && plan.DeletesAcked ? "acked" : "delete";
            var request = new CreateTopicRequest(topic, partitions, site.World.Brokers.Count, TimeoutMs: 0)
            {
                Config = [new(TopicSetting.Cleanup, cleanup)],
            };
            return site.RetryAsync<CreateTopicRequest, CreateTopicResponse>(request, ErrorCode.TopicAlreadyExists);
        }
    }
}
