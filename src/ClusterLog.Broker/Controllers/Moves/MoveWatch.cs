using System.Collections.Immutable;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using static ClusterLog.Broker.Controllers.Moves.MoveCancellation;

namespace ClusterLog.Broker.Controllers.Moves;

/// <summary>
/// Follows the running moves on the controller, finds those that cannot continue, and remembers which were refused or
/// cancelled. A new controller starts its timers anew. One call at a time.
/// </summary>
internal sealed class MoveWatch(ReplicationOptions options, TimeProvider time)
{
    /// <summary>How long a move between healthy brokers may copy nothing before it counts as stuck.</summary>
    private static readonly TimeSpan StallAfter = TimeSpan.FromSeconds(30);

    /// <summary>The time from the last refusal until all refused moves are tried again.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(30);

    private readonly Dictionary<GroupId, (PartitionInfo Partition, StuckMove Move, long At)> _cancelled = [];
    private Dictionary<GroupId, Progress> _progress = [];
    private ImmutableDictionary<GroupId, string> _refused = ImmutableDictionary<GroupId, string>.Empty;
    private long _refusedAt;

    /// <summary>The moves that were cancelled within <c>Replication.MoveTimeout</c>, in words.</summary>
    public IEnumerable<string> DescribeCancelled() => _cancelled.Values.Select(static cancelled =>
        $"the move of {cancelled.Partition} to {ReplicaText.Brokers(cancelled.Move.Abandoned)} was cancelled: "
        + cancelled.Move.Reason);

    public void Reset()
    {
        _cancelled.Clear();
        _progress.Clear();
        _refused = _refused.Clear();
    }

    public void OnRefused(GroupId group, string reason)
    {
        _refused = _refused.SetItem(group, reason);
        _refusedAt = time.GetTimestamp();
    }

    public void OnCancelled(PartitionInfo partition, StuckMove move) =>
        _cancelled[partition.Group] = (partition, move, time.GetTimestamp());

    /// <summary>Adds the stuck and refused moves to conditions whose disks have just been measured.</summary>
    public MoveConditions Observe(MetadataSnapshot snapshot, MoveConditions conditions)
    {
        Expire(snapshot);
        conditions = conditions.CountDisks(snapshot);
        var disks = conditions.OpenLedger(snapshot);

        // Largest first, so that a disk with too many arrivals loses as few of them as possible.
        PartitionInfo[] moving =
        [
            .. snapshot.ByGroup.Values.Where(static partition => partition is { IsMoving: true, Dispute: null })
                .OrderByDescending(partition =>
                    TargetsOf(partition).Sum(broker => disks.MissingBytes(broker, partition.Group)))
                .ThenBy(static partition => partition.Group),
        ];
        var sending = NoteProgress(snapshot, moving, conditions, disks);
        Dictionary<GroupId, StuckMove> stuck = [];
        foreach (var partition in moving)
        {
            var move = FindLackOfRoom(partition, disks)
                ?? FindUnavailable(partition, conditions)
                ?? FindStall(partition, disks, sending);
            if (move is not null)
            {
                stuck[partition.Group] = move;
            }
        }

        var avoided = _cancelled.Values.Where(static cancelled => cancelled.Move.IsUnexplained).SelectMany(
            static cancelled => cancelled.Move.Abandoned.Select(broker => (cancelled.Partition.Group, broker)));
        return conditions with { Stuck = stuck, Refused = _refused, Avoided = avoided.ToHashSet() };
    }

    private void Expire(MetadataSnapshot snapshot)
    {
        // All at once: with a timer for each, many refused moves could take turns in the slots forever.
        if (time.GetElapsedTime(_refusedAt) >= RetryAfter)
        {
            _refused = _refused.Clear();
        }

        foreach (var (group, cancelled) in _cancelled.ToArray())
        {
            if (!snapshot.ByGroup.ContainsKey(group) || time.GetElapsedTime(cancelled.At) >= options.MoveTimeout)
            {
                _cancelled.Remove(group);
            }
        }
    }

    /// <summary>Restarts the timer of each move whose slowest target has grown, and returns their sources.</summary>
    private HashSet<int> NoteProgress(
        MetadataSnapshot snapshot, PartitionInfo[] moving, MoveConditions conditions, DiskLedger disks)
    {
        HashSet<int> sending = [];
        Dictionary<GroupId, Progress> current = [];
        foreach (var partition in moving)
        {
            var copied = LeastCopied(partition, disks);
            var progress = _progress.GetValueOrDefault(partition.Group);
            if (progress is null || progress.AssignedAt != partition.AssignedAt)
            {
                progress = new Progress(partition.AssignedAt) { CopiedBytes = copied, IdleSince = time.GetTimestamp() };
            }

            if (TargetsOf(partition).All(conditions.Disks.ContainsKey) && copied != progress.CopiedBytes)
            {
                progress.CopiedBytes = copied;
                progress.IdleSince = time.GetTimestamp();
                sending.UnionWith(partition.MovesFrom);
            }
            else if (TargetsOf(partition).Any(IsTooOldToReport))
            {
                progress.IdleSince = time.GetTimestamp();
            }

            current[partition.Group] = progress;
        }

        _progress = current;
        return sending;

        bool IsTooOldToReport(int broker) =>
            conditions.Reachable.Contains(broker) && !snapshot.Brokers[broker].AnswersChecks;
    }

    private static StuckMove? FindLackOfRoom(PartitionInfo partition, DiskLedger disks)
    {
        ImmutableArray<int> full =
            [.. TargetsOf(partition).Where(broker => !disks.CanFinish(broker, partition.Group))];
        foreach (var broker in full)
        {
            disks.Abandon(broker, partition.Group);
        }

        return full.IsEmpty ? null : new(disks.DescribeLack(full[0], partition.Group), full);
    }

    private StuckMove? FindUnavailable(PartitionInfo partition, MoveConditions conditions)
    {
        ImmutableArray<int> unavailable =
            [.. TargetsOf(partition).Where(broker => conditions.DescribeUnavailable(broker) is not null)];
        if (!unavailable.IsEmpty)
        {
            return new(conditions.DescribeUnavailable(unavailable[0])!, HasTimedOut(partition) ? unavailable : []);
        }

        // Targets may already vote, so this is the cause only if they have stopped growing.
        var progress = _progress[partition.Group];
        var hasMajority = partition.MovesFrom.Count(conditions.Reachable.Contains) > partition.MovesFrom.Length / 2;
        if (!hasMajority && (progress.LacksMajority || HasStalled(partition)))
        {
            progress.LacksMajority = true;
            return new("most of its replicas are down", []);
        }

        // The wait was not the targets' fault, so they get the whole timeout again.
        if (progress.LacksMajority)
        {
            progress.LacksMajority = false;
            progress.IdleSince = time.GetTimestamp();
        }

        return null;
    }

    private StuckMove? FindStall(PartitionInfo partition, DiskLedger disks, HashSet<int> sending)
    {
        // Moves share their source's throttle, and one may get nothing while another copies.
        if (partition.MovesFrom.Any(sending.Contains))
        {
            _progress[partition.Group].IdleSince = time.GetTimestamp();
        }

        if (!HasStalled(partition))
        {
            return null;
        }

        var copied = LeastCopied(partition, disks);
        ImmutableArray<int> slowest =
            [.. TargetsOf(partition).Where(broker => disks.HeldBytes(broker, partition.Group) == copied)];
        var idle = HumanFormat.Duration(IdleTime(partition));
        var reason = slowest.IsEmpty
            ? $"its replicas have not confirmed the change for {idle}"
            : $"nothing has been copied to {ReplicaText.Brokers(slowest)} for {idle}";
        return new(reason, HasTimedOut(partition) ? slowest : []) { IsUnexplained = true };
    }

    private static long LeastCopied(PartitionInfo partition, DiskLedger disks) =>
        TargetsOf(partition).Select(broker => disks.HeldBytes(broker, partition.Group)).DefaultIfEmpty().Min();

    private bool HasStalled(PartitionInfo partition) => IdleTime(partition) >= StallAfter || HasTimedOut(partition);

    private bool HasTimedOut(PartitionInfo partition) => IdleTime(partition) >= options.MoveTimeout;

    private TimeSpan IdleTime(PartitionInfo partition) => time.GetElapsedTime(_progress[partition.Group].IdleSince);

    private sealed class Progress(LogIndex assignedAt)
    {
        public LogIndex AssignedAt { get; } = assignedAt;

        public long CopiedBytes { get; set; }

        public long IdleSince { get; set; }

        public bool LacksMajority { get; set; }
    }
}
