using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Groups.Growth;

/// <summary>Which partitions of one grown topic wait for their parents in a group. Owned by the shard.</summary>
internal sealed class TopicWaits(TimeSpan commitTimeout, Action onUnordered)
{
    private readonly Dictionary<(int Parent, int PartitionCount), ParentWait> _parents = [];

    /// <summary>Each waiting partition, with its parent.</summary>
    public Dictionary<int, int> Waiting { get; private set; } = [];

    /// <summary>
    /// If so, a waiting partition goes to its parent's member, which holds it back. Else nobody gets it.
    /// </summary>
    public bool IsKeptByMembers { get; private set; }

    /// <summary>What to ask the parents' leaders, and the wait that each answer is for.</summary>
    public List<(ParentQuestion Question, ParentWait Wait)> Questions { get; } = [];

    /// <summary>For a new leader: what the group is reading was released by an earlier one.</summary>
    public void ReleaseAssigned(GroupProgress progress)
    {
        foreach (var step in progress.Splits.Steps.Where(static step => !step.IsPending))
        {
            for (var parent = 0; parent < step.From; parent++)
            {
                WaitOf(step, parent).IsReleased = step.ChildrenOf(parent).Any(progress.Owners.ContainsKey);
            }
        }
    }

    /// <summary>Recomputes the waits and the questions. Returns whether the assignments have to change.</summary>
    public bool Update(GroupProgress progress, long now)
    {
        Dictionary<int, int> waiting = [];
        Questions.Clear();
        foreach (var step in progress.Splits.Steps)
        {
            for (var parent = 0; parent < step.From; parent++)
            {
                // A parent that waits itself passes that on, even if it has no records.
                if (!HasPassed(progress, step, parent, now) || waiting.ContainsKey(parent))
                {
                    foreach (var child in step.ChildrenOf(parent))
                    {
                        waiting.Add(child, parent);
                    }
                }
            }
        }

        var hasChanged = !waiting.Keys.ToHashSet().SetEquals(Waiting.Keys) || IsKeptByMembers != progress.KeepsOrder;
        Waiting = waiting;
        IsKeptByMembers = progress.KeepsOrder;
        return hasChanged;
    }

    /// <summary>The group's offsets were reset, so that every wait begins again.</summary>
    public void Forget() => _parents.Clear();

    private bool HasPassed(GroupProgress progress, GrowthStep step, int parent, long now)
    {
        var split = step.Offsets[parent];
        if (split == ParentSplit.Pending)
        {
            // What is withheld once would take a rebalance to hand out.
            return WaitOf(step, parent).IsReleased |= progress.IsLeftAlone;
        }

        var committed = progress.CommittedIn(parent);
        var isCommitted = split == 0 || committed >= split;
        if (progress.KeepsOrder)
        {
            return isCommitted;
        }

        // A partition is never taken back: a member that reads until the end of its partitions would stop early.
        var wait = WaitOf(step, parent);
        wait.IsReleased |= isCommitted;
        if (wait.IsReleased)
        {
            return true;
        }

        var isReading = progress.Owners.ContainsKey(parent) && !progress.Group.IsPaused;
        var hasStopped = wait.Observe(committed, isReading, now) >= commitTimeout.TotalMilliseconds;
        var hasEvidence = committed != GroupPartition.NoOffset
            && !step.ChildrenOf(parent).Any(child => progress.CommittedIn(child) > 0);

        // Compaction can remove the records up to the split, and then even a group that has asked to wait stops early.
        var givesUp = progress.ReadsParentsFirst
            ? hasStopped && progress.Topic.Config.MayHaveCompacted
            : hasStopped || !hasEvidence;
        if (givesUp)
        {
            wait.IsReleased = true;
            onUnordered();
            return true;
        }

        Questions.Add((new(progress.Topic.Name, parent, split) { Committed = committed }, wait));
        return false;
    }

    private ParentWait WaitOf(GrowthStep step, int parent)
    {
        if (!_parents.TryGetValue((parent, step.To), out var wait))
        {
            _parents.Add((parent, step.To), wait = new());
        }

        return wait;
    }

    /// <summary>The wait of one parent's children.</summary>
    internal sealed class ParentWait
    {
        private long _committed;
        private long? _since;

        public bool IsReleased { get; set; }

        /// <summary>Returns for how many milliseconds a member has had the parent without a new commit.</summary>
        public long Observe(long committed, bool isReading, long now)
        {
            if (committed != _committed || !isReading)
            {
                _since = null;
            }

            _committed = committed;
            if (isReading)
            {
                _since ??= now;
            }

            return now - (_since ?? now);
        }
    }
}
