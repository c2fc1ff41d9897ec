using ClusterLog.Broker.State.Metadata;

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
        List<string> problems =
        [
            .. conditions.Stuck.Select(
                stuck => $"the move of {snapshot.ByGroup[stuck.Key]} is stuck: {stuck.Value.Reason}"),
            .. blocked.Select(static move => $"{move.Partition} cannot move: {move.Why}"),
            .. cancelled,
        ];
        Warnings = problems.Count <= NamedMax
            ? problems
            : [.. problems.Take(NamedMax), $"other stuck, blocked or cancelled moves: {problems.Count - NamedMax}"];
    }

    public MoveConditions Conditions { get; }

    /// <summary>The moves that cannot continue, and those that are needed but cannot begin.</summary>
    public int StuckCount { get; }

    /// <summary>The stuck, blocked and cancelled moves, for the controller's status.</summary>
    public IReadOnlyList<string> Warnings { get; }

    public DiskPressure PressureOf(int broker) => _pressure.GetValueOrDefault(broker);
}
