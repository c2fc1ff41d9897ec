using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;
using static ClusterLog.Simulation.Migration.MigrationWorkload;

namespace ClusterLog.Simulation.Migration;

/// <summary>One life of a Kafka consumer. It ends by leaving, by a crash, or when the coordinator fences it.</summary>
internal abstract class SimulatedConsumer(MigrationWorkload workload, string id, string instance)
    : CoordinatorCaller(workload)
{
    /// <summary>Long, because a classic rebalance that times out reassigns a static member's partitions.</summary>
    protected const int RebalanceMs = 600_000;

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
        while (!IsFenced && !Workload.Calls.Misbehaves(25))
        {
            await StepAsync();
            await Workload.Calls.PauseAsync(Workload.Calls.Misbehaves(5) ? 3 * SessionMs : 200);
        }

        Owned.Clear();
        if (instance.Length == 0 && !Workload.Calls.Misbehaves(200))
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
            await Workload.Calls.PauseAsync(600);
            await CommitAsync();
            revoked.ForEach(partition => Owned.Remove(partition));
        }

        foreach (var partition in assigned.Except(Owned.Keys).ToList())
        {
            Owned[partition] = Workload.Acquire(this, partition);
            Workload.Pauser?.Check();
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

        var (before, claim, owned) = (Workload.Committed(), Claim, Owned.ToArray());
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
            Workload.OnCommitted(this, before);
        }
    }

    protected override void OnAnswered(Enum error) =>
        IsFenced |= error is ErrorCode.UnknownMember or ErrorCode.InstanceReplaced or GroupError.FencedEpoch;
}
