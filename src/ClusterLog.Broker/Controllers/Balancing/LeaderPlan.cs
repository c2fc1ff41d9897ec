using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Controllers.Balancing;

/// <summary>
/// Who is to lead each partition, decided from the metadata and the brokers that can lead. Pure and deterministic: every
/// broker that sees the same comes to the same, so nobody need be asked. A partition is led by its first choice where that
/// can; by the one of its other brokers that leads fewest where it cannot; and where brokers then differ by more than one,
/// partitions are passed on, from broker to broker if need be, as long as that brings them closer.
/// All of that happens among the replicas in the partition's leader racks, and of those among the ones without slow
/// links, as long as there are any.
/// </summary>
internal sealed class LeaderPlan
{
    /// <summary>A difference that is not worth a change of leaders of partitions in use, as a share of the average.</summary>
    private const double SmallShare = 0.2;

    private readonly Dictionary<GroupId, PlannedLeader> _leaders = [];

    private LeaderPlan()
    {
    }

    /// <summary>No partitions.</summary>
    public static LeaderPlan Empty { get; } = new();

    /// <summary>How many partitions each broker that can lead is to lead.</summary>
    public IReadOnlyDictionary<int, int> Counts { get; private init; } = new Dictionary<int, int>();

    /// <summary>The brokers that are far away or have thin links.</summary>
    public IReadOnlySet<int> Slow { get; private init; } = new HashSet<int>();

    /// <summary>Decides for all partitions.</summary>
    /// <param name="able">The brokers that can lead.</param>
    /// <param name="slow">The brokers that are far away or have thin links.</param>
    public static LeaderPlan Of(MetadataSnapshot snapshot, IReadOnlySet<int> able, IReadOnlySet<int>? slow = null)
    {
        slow ??= new HashSet<int>();
        var choice = new LeaderChoice(new(snapshot.Brokers), able, slow);
        var seats = snapshot.ByGroup.Values
            .OrderBy(static partition => partition.Group)
            .Select(partition => new Seat(partition, choice.Of(partition)))
            .Where(static seat => seat.Candidates.Length > 0)
            .ToArray();
        var counts = able.ToDictionary(static broker => broker, static _ => 0);
        foreach (var seat in seats.Where(static seat => seat.HasFirstChoice))
        {
            counts[seat.Leader.Value]++;
        }

        foreach (var seat in seats.Where(static seat => !seat.HasFirstChoice))
        {
            seat.Leader = seat.Candidates.MinBy(candidate => counts[candidate.Value]);
            counts[seat.Leader.Value]++;
        }

        var isSmall = IsSmall(counts.Values);

        // Group coordinators are counted but not moved, because a move costs each Kafka consumer a heartbeat.
        // The feature level keeps the plan equal on all brokers during an upgrade.
        // Nor are partitions whose first replica a client has chosen, nor disputed ones.
        var movable = seats.Where(seat => !(seat.HasFirstChoice && snapshot.ByGroup[seat.Group].IsPinned))
            .Where(seat => !snapshot.IsDisputed(seat.Group))
            .Where(seat => snapshot.FeatureLevel < FeatureLevel.Kafka
                || snapshot.ByGroup[seat.Group].Topic != InternalTopics.Groups);
        LeaderLevelling.Run([.. movable], counts);
        var plan = new LeaderPlan { Counts = counts, Slow = slow };
        plan._leaders.EnsureCapacity(seats.Length);
        foreach (var seat in seats)
        {
            var tolerated = seat.IsLevelled && isSmall ? seat.Candidates : null;
            plan._leaders[seat.Group] = new PlannedLeader(seat.Leader, tolerated);
        }

        return plan;
    }

    /// <summary>Who is to lead a group; none where nobody can, or nothing is known of it.</summary>
    public PlannedLeader LeaderOf(GroupId group) => _leaders.GetValueOrDefault(group);

    private static bool IsSmall(Dictionary<int, int>.ValueCollection counts) =>
        counts.Count == 0 || counts.Max() - counts.Min() <= Math.Max(2, SmallShare * counts.Average());

    /// <summary>The lead of one partition, and who could have it.</summary>
    internal sealed class Seat
    {
        public Seat(PartitionInfo partition, ReplicaId[] candidates)
        {
            Group = partition.Group;
            Candidates = candidates;
            Leader = Candidates.FirstOrDefault();
            HasFirstChoice = Candidates.Length > 0 && Leader == partition.Replicas[0];
        }

        public GroupId Group { get; }

        public ReplicaId[] Candidates { get; }

        /// <summary>The first of the partition's replicas can lead.</summary>
        public bool HasFirstChoice { get; }

        public ReplicaId Leader { get; set; }

        /// <summary>It was passed on although its first choice can lead.</summary>
        public bool IsLevelled => HasFirstChoice && Leader != Candidates[0];
    }
}

/// <summary>Who is to lead a partition.</summary>
/// <param name="Leader">None where nobody can.</param>
/// <param name="Tolerated">Who may go on leading while the partition is in use; null if nobody else may.</param>
internal readonly record struct PlannedLeader(ReplicaId Leader, ReplicaId[]? Tolerated)
{
    /// <summary>It makes a small difference: not worth a change while the partition is in use.</summary>
    public bool CanWait => Tolerated is not null;
}
