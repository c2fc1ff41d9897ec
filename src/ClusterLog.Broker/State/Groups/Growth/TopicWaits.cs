using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Groups.Growth;

/// <summary>Which partitions of one grown topic a group must not read yet. Owned by the shard.</summary>
internal sealed class TopicWaits
{
    /// <summary>A member that works through fetched records commits within this time, by Kafka's defaults.</summary>
    private const long CommitPauseMsMax = 7_000;

    private readonly Dictionary<(int Parent, int PartitionCount), ParentWait> _parents = [];

    /// <summary>Where each withheld partition ended when a group without offsets began to wait.</summary>
    private readonly Dictionary<int, long> _ends = [];

    /// <summary>The partition count after the last growth that is complete.</summary>
    private int _partitionCount;

    /// <summary>The partition count when a member was seen to start at the end, as then all members do.</summary>
    private int _skippedCount;

    /// <summary>The partitions that wait for their parents.</summary>
    public HashSet<int> Withheld { get; private set; } = [];

    /// <summary>What to ask the parents' leaders, and the wait that each answer is for; none for an end.</summary>
    public List<(ParentQuestion Question, ParentWait? Wait)> Questions { get; } = [];

    /// <summary>Where a group that starts at the end would have started in a child, had it not waited.</summary>
    public long? SkippedTo(int child) => child < _skippedCount && _ends.TryGetValue(child, out var end) ? end : null;

    /// <summary>For a new leader: what the group is reading was released by an earlier one.</summary>
    public void ReleaseAssigned(GroupProgress progress)
    {
        foreach (var step in progress.Splits.Steps.Where(static step => !step.IsPending))
        {
            for (var parent = 0; parent < step.From; parent++)
            {
                if (step.ChildrenOf(parent).Any(progress.Owners.ContainsKey))
                {
                    WaitOf(step, parent).ReleasedAt = Math.Min(progress.CommittedIn(parent), step.Offsets[parent]);
                }
            }
        }
    }

    /// <summary>Recomputes the waits and the questions. Returns whether <see cref="Withheld"/> has changed.</summary>
    public bool Update(GroupProgress progress, long now)
    {
        HashSet<int> withheld = [];
        Questions.Clear();
        var last = progress.Splits.Last;
        _partitionCount = last.IsPending ? last.From : last.To;
        foreach (var step in progress.Splits.Steps)
        {
            for (var parent = 0; parent < step.From; parent++)
            {
                // A parent that waits itself passes that on, even if it has no records.
                if (!HasPassed(progress, step, parent, now) || withheld.Contains(parent))
                {
                    withheld.UnionWith(step.ChildrenOf(parent));
                }
            }
        }

        foreach (var child in progress.HasOffsets ? [] : withheld.Where(child => !_ends.ContainsKey(child)))
        {
            Questions.Add((new(progress.Topic.Name, child, SplitOffset: 0), null));
        }

        var hasChanged = !withheld.SetEquals(Withheld);
        Withheld = withheld;
        return hasChanged;
    }

    /// <returns>Whether the wait was given up, because the group commits nothing.</returns>
    public bool Take(ParentQuestion question, ParentWait? wait, ParentAnswer answer, TimeSpan commitTimeout)
    {
        var (state, end) = answer;
        if (wait is null)
        {
            if (end >= 0)
            {
                _ends[question.Parent] = end;
            }

            return false;
        }

        if (state == ParentState.Skipped)
        {
            _skippedCount = _partitionCount;
        }

        var isOverdue = state == ParentState.NotStarted && question.AssignedMs >= commitTimeout.TotalMilliseconds;
        var hasStopped = state == ParentState.Compacted && wait.UnchangedMs >= CommitPauseMsMax;
        if (state is ParentState.Finished or ParentState.Skipped || hasStopped || isOverdue)
        {
            wait.ReleasedAt = question.Committed;
        }

        return isOverdue;
    }

    /// <summary>The group's offsets were reset, so that every wait begins again.</summary>
    public void Forget()
    {
        _parents.Clear();
        _ends.Clear();
        _skippedCount = 0;
    }

    private bool HasPassed(GroupProgress progress, GrowthStep step, int parent, long now)
    {
        var split = step.Offsets[parent];
        if (split == ParentSplit.Pending)
        {
            return false;
        }

        var committed = progress.CommittedIn(parent);
        if (split == 0 || committed >= split)
        {
            _parents.Remove((parent, step.To));
            return true;
        }

        var wait = WaitOf(step, parent);
        var isCommitted = committed != GroupPartition.NoOffset;
        var isSkipped = step.To <= _skippedCount;
        if (!isCommitted && (isSkipped || step.ChildrenOf(parent).Any(child => progress.CommittedIn(child) > 0)))
        {
            wait.ReleasedAt = committed;
        }

        // A commit of an earlier offset makes the children wait again.
        if (committed >= wait.ReleasedAt)
        {
            return true;
        }

        var owner = progress.Owners.GetValueOrDefault(parent)?.Info;
        wait.WasUnassigned |= owner is null;
        if (progress.Group.IsPaused)
        {
            wait.AssignedAt = null;
        }
        else if (owner is not null)
        {
            wait.AssignedAt ??= now;
        }

        wait.Observe(committed, now);
        var question = new ParentQuestion(progress.Topic.Name, parent, split)
        {
            Committed = committed,
            Member = owner is null || !wait.WasUnassigned ? "" : ParentQuestion.NameOf(owner.ClientName, owner.Host),
            AssignedMs = now - (wait.AssignedAt ?? now),
        };
        Questions.Add((question, wait));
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

    /// <summary>The wait of one parent's children, while the committed offset is below the split.</summary>
    internal sealed class ParentWait
    {
        private (long Offset, long Since)? _committed;

        /// <summary>For how long the committed offset had been the same when the parent was last asked.</summary>
        public long UnchangedMs { get; private set; }

        /// <summary>The committed offset at which the children were released; null while they are not.</summary>
        public long? ReleasedAt { get; set; }

        /// <summary>Since when a member is known to have had the parent.</summary>
        public long? AssignedAt { get; set; }

        /// <summary>If not, the member looked up its start before the wait began, and later lookups mislead.</summary>
        public bool WasUnassigned { get; set; }

        public void Observe(long committed, long now)
        {
            if (_committed?.Offset != committed)
            {
                _committed = (committed, now);
            }

            UnchangedMs = now - _committed.Value.Since;
        }
    }
}
