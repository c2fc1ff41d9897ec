using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Nemeses;

/// <summary>What operators do to a cluster, while it is in trouble.</summary>
internal static class MemberFaults
{
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(300);

    private static readonly TimeSpan BalancingMax = TimeSpan.FromMinutes(3);

    // How long a broker may take until it is ready before the next one is restarted all the same.
    private static readonly TimeSpan RestartMax = TimeSpan.FromSeconds(30);

    /// <summary>Partitions get other replicas, where there are more brokers than those, or else another leader.</summary>
    public static async Task MoveAsync(Strike strike)
    {
        strike.Began("partitions");
        while (!strike.IsOver)
        {
            await TryAsync(strike, MoveOneAsync);
            await strike.WaitAsync(strike.Between(100, 1_500));
        }
    }

    /// <summary>One after the other stops in order, and is started again.</summary>
    public static async Task RestartInTurnAsync(Strike strike)
    {
        strike.Began("all founders, in turn");
        foreach (var broker in strike.Cluster.Founders)
        {
            await (await strike.Cluster[broker].TakeDownAsync(inOrder: true)).DisposeAsync();
            await strike.Cluster.WaitUntilWellAsync(RestartMax, strike.Cancelled);
        }
    }

    /// <summary>One more broker joins and takes its share, is drained, and leaves.</summary>
    public static async Task GrowAndShrinkAsync(Strike strike)
    {
        var newcomer = new BrokerId(strike.Cluster.Founders.Count + 1);
        await strike.Cluster.JoinAsync(newcomer.Value);
        strike.Began($"broker {newcomer}");

        // Ended while its wish to join is still under way, it would become a member that nobody runs. It knows best itself: others may
        // not have heard of it yet, or not have heard that it was removed the last time.
        while ((await strike.Cluster.LookAsync(strike.Cancelled))[newcomer.Value] is not { IsReady: true })
        {
            await strike.WaitAsync(AskAgainAfter);
        }

        if (strike.Cluster.AutoBalances)
        {
            await WaitForReplicaAsync(strike, newcomer);
        }

        while (!strike.IsOver && !strike.Cluster.AutoBalances)
        {
            await TryAsync(strike, static at => at.Cluster.Admin.RebalanceAsync(execute: true, at.Cancelled));
            await strike.WaitAsync(strike.Between(200, 1_000));
        }

        while (!await TryAsync(strike, at => at.Cluster.Admin.RemoveBrokerAsync(newcomer, at.Cancelled)))
        {
            await TryAsync(strike, at => at.Cluster.Admin.DrainBrokerAsync(newcomer, at.Cancelled));
            await strike.WaitAsync(AskAgainAfter);
        }

        await strike.Cluster.ForgetAsync(newcomer.Value);
    }

    private static async Task WaitForReplicaAsync(Strike strike, BrokerId newcomer)
    {
        var deadline = strike.Elapsed + BalancingMax;
        IReadOnlyList<BrokerDescription> brokers = [];
        while (!brokers.Any(broker => broker.Id == newcomer && broker.Replicas > 0))
        {
            if (strike.Elapsed > deadline)
            {
                throw new TimeoutException($"The balancer gave broker {newcomer} no replica within {BalancingMax}.");
            }

            await strike.WaitAsync(AskAgainAfter);
            await TryAsync(strike, async at => brokers = await at.Cluster.Admin.ListBrokersAsync(at.Cancelled));
        }
    }

    private static async Task MoveOneAsync(Strike strike)
    {
        var admin = strike.Cluster.Admin;
        var topics = await admin.ListTopicsAsync(strike.Cancelled);
        var topic = await admin.DescribeTopicAsync(topics[strike.Random.Next(topics.Count)].Name, strike.Cancelled);
        var partition = topic.Partitions[strike.Random.Next(topic.Partitions.Count)];

        // Only founders: a newcomer is there for a while, and filled by the cluster itself.
        var brokers = strike.Cluster.Founders.ToArray();
        strike.Random.Shuffle(brokers);
        await admin.MovePartitionAsync(
            new TopicPartition(topic.Name, partition.Partition),
            [.. brokers.Take(partition.Replicas.Count).Select(static id => new BrokerId(id))],
            strike.Cancelled);
    }

    /// <summary>False where the cluster would or could not: in trouble, it may be so.</summary>
    private static async Task<bool> TryAsync(Strike strike, Func<Strike, Task> attempt)
    {
        try
        {
            await attempt(strike);
            return true;
        }
        catch (ClusterLogException)
        {
            return false;
        }
    }
}
