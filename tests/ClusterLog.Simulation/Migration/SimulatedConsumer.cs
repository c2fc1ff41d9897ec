using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Simulation.Transactions;
using static ClusterLog.Simulation.Migration.MigrationWorkload;

namespace ClusterLog.Simulation.Migration;

/// <summary>One life of a Kafka consumer. It ends by leaving, by a crash, or when the coordinator fences it.</summary>
internal abstract class SimulatedConsumer(MigrationWorkload workload, string id, string instance)
{
    /// <summary>Long, because a classic rebalance that times out reassigns a static member's partitions.</summary>
    protected const int RebalanceMs = 600_000;

    private const int SessionMs = 2_000;

    public string Id => id;

    /// <summary>The partitions that it consumes, each with the offset that it commits.</summary>
    public SortedDictionary<int, long> Owned { get; } = [];

    /// <summary>Its generation or member epoch; 0 until it has joined.</summary>
    protected int Epoch { get; set; }

    protected MemberClaim Claim => new(id, instance, Epoch);

    protected bool IsFenced { get; set; }

    public override string ToString() => $"{GetType().Name} {id} (epoch {Epoch}, owns {string.Join(',', Owned.Keys)})";

    public async Task RunAsync()
    {
        while (!IsFenced && !workload.Calls.Misbehaves(25))
        {
            await StepAsync();
            await workload.Calls.PauseAsync(workload.Calls.Misbehaves(5) ? 3 * SessionMs : 200);
        }

        Owned.Clear();
        if (instance.Length == 0 && !workload.Calls.Misbehaves(200))
        {
            await ChangeAsync(machine => new LeaveCommand(Group, [id], IsExpired: false, machine.UnixNow));
        }
    }

    protected abstract Task StepAsync();

    protected MemberInfo Describe(KafkaMember kafka) =>
        new(id, instance, "", "", "", SessionMs, Subscription.Of([Topic], "")) { Kafka = kafka };

    /// <summary>Takes some time to commit and give up what is not assigned, then starts on what is new.</summary>
    /// <returns>Whether it gave anything up.</returns>
    protected async Task<bool> AssignAsync(IReadOnlyCollection<int> assigned)
    {
        var revoked = Owned.Keys.Except(assigned).ToList();
        if (revoked.Count > 0)
        {
            await workload.Calls.PauseAsync(600);
            await CommitAsync();
            revoked.ForEach(partition => Owned.Remove(partition));
        }

        foreach (var partition in assigned.Except(Owned.Keys).ToList())
        {
            Owned[partition] = workload.Acquire(this, partition);
        }

        return revoked.Count > 0;
    }

    /// <param name="mayBeStale">Whether a join with an unknown outcome may have ended its generation.</param>
    protected async Task CommitAsync(bool mayBeStale = false)
    {
        if (Owned.Count == 0)
        {
            return;
        }

        var (before, claim, owned) = (workload.Committed(), Claim, Owned.ToArray());
        var (error, _) = await ChangeAsync(machine =>
        {
            var createdAt = (long)machine.Metadata.Topics[Topic].CreatedAt.Value;
            var offsets = owned.Select(one => new CommittedOffset(Topic, createdAt, one.Key, 0, one.Value, ""));
            return new KafkaCommitCommand(Group, claim, machine.UnixNow, machine.Limits, [.. offsets]);
        });
        var isStale = error is ErrorCode.StaleEpoch or GroupError.IllegalGeneration or GroupError.RebalanceInProgress;
        Require(mayBeStale || !isStale, $"the commit of {this} was refused: {error}");
        if (error is ErrorCode.None)
        {
            workload.OnCommitted(this, before);
        }
    }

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
        IsFenced |= reply.Item1 is ErrorCode.UnknownMember or ErrorCode.InstanceReplaced or GroupError.FencedEpoch;
        return lost == ErrorCode.None ? reply : (lost, default);
    }

    private Task<(Enum Error, GroupResult? Answer)> ChangeAsync(Func<GroupCoordinator, GroupCommand> command) =>
        AskAsync<GroupResult>((work, machine) => work.Propose(command(machine), static result => result));
}
