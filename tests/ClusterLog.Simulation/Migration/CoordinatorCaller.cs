using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Transactions;
using static ClusterLog.Simulation.Migration.MigrationWorkload;

namespace ClusterLog.Simulation.Migration;

/// <summary>A client of the group's coordinator.</summary>
internal abstract class CoordinatorCaller(MigrationWorkload workload)
{
    protected const int SessionMs = 2_000;

    protected MigrationWorkload Workload => workload;

    /// <summary>One attempt. The error is a <see cref="GroupError"/> or an <see cref="ErrorCode"/>.</summary>
    protected async Task<(Enum Error, T? Answer)> AskAsync<T>(Action<KafkaGroupWork<T>, GroupCoordinator> serve)
        where T : class
    {
        var (lost, reply) = await workload.Calls.SendAsync<(Enum, T?)>(InternalTopics.Groups, async at =>
        {
            var coordinator = TransactionCalls.Find(at.Life, InternalTopics.Groups)!;
            var work = new KafkaGroupWork<T>(coordinator, (self, machine) =>
            {
                workload.Observe(machine.Find(Group));
                serve(self, machine);
            });
            work.DeadlineMilliseconds = at.Life.Time.GetMilliseconds() + SessionMs;
            at.Life.Post(coordinator.Group, work);
            try
            {
                // A join or sync answers with a task that ends with the rebalance's phase.
                var answer = await work.Answer;
                await (answer as Task ?? Task.CompletedTask);
                return (ErrorCode.None, answer);
            }
            catch (BrokerException error)
            {
                return (error.Reason ?? error.Code, default);
            }
        });
        OnAnswered(reply.Item1);
        return lost == ErrorCode.None ? reply : (lost, default);
    }

    protected Task<(Enum Error, GroupResult? Answer)> ChangeAsync(Func<GroupCoordinator, GroupCommand> command) =>
        AskAsync<GroupResult>((work, machine) => work.Propose(command(machine), result =>
        {
            workload.Observe(machine.Find(Group));
            return result;
        }));

    protected virtual void OnAnswered(Enum error)
    {
    }
}
