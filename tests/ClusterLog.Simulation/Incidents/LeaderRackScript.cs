using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Incidents;

/// <summary>The cluster prefers one rack for leaders, and then the topic another, which fails and returns.</summary>
internal sealed class LeaderRackScript(World world, IncidentWorkload workload, TransactionCalls calls)
{
    public async Task RunAsync(SimulatedBroker ofCluster, SimulatedBroker ofTopic)
    {
        await SetClusterAsync(ofCluster.Rack);
        await UntilLedAsync(ofCluster, controller: ofCluster);
        await SetTopicAsync(ofTopic.Rack);
        await UntilLedAsync(ofTopic, controller: ofCluster);

        // It returns without a setting of its own, and is outvoted.
        ofTopic.Crash(powerLost: true, losesAll: false);
        await workload.WriteAsync();
        ofTopic.Start();
        await UntilLedAsync(ofTopic, controller: ofCluster);
        await SetTopicAsync("none");
        await UntilLedAsync(ofCluster, controller: ofCluster);
        await SetClusterAsync("");
    }

    private Task UntilLedAsync(SimulatedBroker leader, SimulatedBroker controller) => workload.UntilAsync(
        $"{leader} leads the topic, and {controller} the metadata",
        Invariant.LeadersKeepToTheirRacks,
        () => world.Brokers.SelectMany(static broker => broker.Replicas).All(
            replica => replica.Leader.Value == (replica.Machine is Partition ? leader : controller).Id));

    private async Task SetClusterAsync(string racks)
    {
        foreach (var broker in world.Brokers)
        {
            var info = broker.Life!.Metadata.Snapshot.Brokers[broker.Id] with { LeaderRacks = racks };
            await RetryAsync(() => broker.Life!.MetadataService.RegisterBrokerAsync(info, CancellationToken.None));
        }
    }

    private Task SetTopicAsync(string racks)
    {
        var change = TopicConfigText.ParseChange([new(TopicSetting.LeaderRacks, racks)]);
        return RetryAsync(() => world.Brokers[0].Life!.MetadataService.AlterTopicAsync(
            IncidentWorkload.Topic, change, TimeSpan.FromSeconds(5), CancellationToken.None));
    }

    private async Task RetryAsync(Func<Task> change)
    {
        while (true)
        {
            try
            {
                await change();
                return;
            }
            catch (BrokerException)
            {
                // The controller is moving.
                await calls.PauseAsync(500);
            }
        }
    }
}
