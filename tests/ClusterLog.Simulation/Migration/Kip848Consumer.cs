using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using static ClusterLog.Simulation.Migration.MigrationWorkload;

namespace ClusterLog.Simulation.Migration;

/// <summary>A consumer with <c>group.protocol=consumer</c>. A static one names the range assignor.</summary>
internal sealed class Kip848Consumer(MigrationWorkload workload, string id, string instance)
    : SimulatedConsumer(workload, id, instance)
{
    protected override async Task StepAsync()
    {
        await CommitAsync();
        var info = Describe(new ConsumerMember(RebalanceMs, Subscription.Of([Topic], ""), "", IsAway: false)
        {
            Assignor = Claim.InstanceId.Length > 0 ? ServerAssignors.Range : "",
        });
        var (epoch, owned) = (Epoch, Owned.Keys.ToArray());
        var (_, answer) = await AskAsync<HeartbeatAnswer>((work, machine) =>
        {
            var reported = owned.Select(partition => (machine.Metadata.Topics[Topic].Id, partition)).ToHashSet();
            machine.Consumers.Take(work, Group, info, epoch, reported, mayWait: false);
        });
        if (answer?.Response is { } response)
        {
            // It commits what it revokes under the epoch that it had before.
            await AssignAsync([.. response.Assignment.Select(static one => one.Partition)]);
            Epoch = ConsumerMember.Narrow(response.MemberEpoch);
        }
    }
}
