using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Controllers.Moves;

/// <summary>What a round of the <see cref="MoveScheduler"/> found, for other threads to read. Immutable.</summary>
internal sealed class MoveFindings
{
    private const int NamedMax = 3;

    private readonly Dictionary<int, DiskPressure> _pressure;

    /// <param name="cancelled">The moves that were cancelled recently, in words.</param>
    public MoveFindings(
        MetadataSnapshot snapshot,
        MoveConditions conditions,
        IReadOnlyList<PlannedMove> blocked,
        IEnumerable<string> cancelled)
    {
        Conditions = conditions;
        StuckCount = conditions.Stuck.Count + blocked.Count;
        var disks = conditions.OpenLedger(snapshot);
        _pressure = conditions.Disks.Keys.ToDictionary(static broker => broker, broker => disks.PressureOf(broker));
        List<HealthProblem> problems =
        [
            .. conditions.Stuck.Select(stuck => Describe(snapshot.ByGroup[stuck.Key], stuck.Value)),
            .. blocked.Select(static move =>
                new HealthProblem(ProblemKind.MoveBlocked, $"{move.Partition} cannot move: {move.Why}")),
            .. cancelled.Select(static text => new HealthProblem(ProblemKind.MoveCancelled, text)),
        ];
        Problems = problems;
        if (problems.Count > NamedMax)
        {
            var others = $"other stuck, blocked or cancelled moves: {problems.Count - NamedMax}";
            Problems = [.. problems.Take(NamedMax), new(problems[NamedMax].Kind, others)];
        }
    }

    public MoveConditions Conditions { get; }

    /// <summary>The moves that cannot continue, and those that are needed but cannot begin.</summary>
    public int StuckCount { get; }

    /// <summary>The stuck, blocked and cancelled moves, for the controller's status.</summary>
    public IReadOnlyList<HealthProblem> Problems { get; }

    public DiskPressure PressureOf(int broker) => _pressure.GetValueOrDefault(broker);

    private static HealthProblem Describe(PartitionInfo partition, StuckMove move) =>
        new(ProblemKind.MoveStuck, $"the move of {partition} is stuck: {move.Reason}")
        {
            Topic = partition.Topic,
            Partition = partition.Partition,
        };
}
