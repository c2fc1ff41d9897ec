using ClusterLog.Client.Connections;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using Grant = ClusterLog.Protocol.Messages.AssignedPartition;

namespace ClusterLog.Client.Groups;

/// <summary>The partitions that a consumer has. Follows what the coordinator says of them, and tells who has to act on it. Thread safe.</summary>
internal sealed class GroupAssignment
{
    private readonly Lock _gate = new();
    private readonly Dictionary<TopicPartition, GroupPartition> _partitions = [];
    private readonly List<GroupPartition> _new = [];
    private readonly Dictionary<TopicPartition, long> _handedOutBefore = [];
    private readonly Dictionary<string, Guid> _firstTopicIds = [];
    private readonly ClusterAccess _access;
    private readonly GroupConsumerOptions _options;
    private readonly FetchLoop _fetching;
    private readonly RebalanceCalls _calls;
    private bool _isClosed;

    public GroupAssignment(ClusterAccess access, GroupConsumerOptions options, FetchLoop fetching, RebalanceCalls calls)
    {
        (_access, _options, _fetching, _calls) = (access, options, fetching, calls);
        Holds = new(Find);
    }

    public ParentHolds Holds { get; }

    /// <summary>Set when partitions are to be started or let go, and when nothing goes on any more in one that is to be let go.</summary>
    public AsyncSignal HasWork { get; } = new();

    /// <summary>Set when partitions have been let go.</summary>
    public AsyncSignal HasLetGo { get; } = new();

    /// <summary>Whether partitions are still here that are to be let go.</summary>
    public bool IsLettingGo => Array.Exists(GetAll(), static partition => partition.IsEnding);

    /// <summary>All that are here, those that are to be let go included.</summary>
    public GroupPartition[] GetAll()
    {
        lock (_gate)
        {
            return [.. _partitions.Values];
        }
    }

    public GroupPartition? Find(TopicPartition id)
    {
        lock (_gate)
        {
            return _partitions.GetValueOrDefault(id);
        }
    }

    /// <summary>Whether the consumer has handed out what lies before this offset by an earlier grant, which has ended.</summary>
    public bool HasHandedOutBefore(TopicPartition id, long offset)
    {
        lock (_gate)
        {
            return offset <= _handedOutBefore.GetValueOrDefault(id, GroupPartition.NoOffset);
        }
    }

    /// <summary>Takes the partitions that have come and are not started yet.</summary>
    public GroupPartition[] TakeNew()
    {
        lock (_gate)
        {
            GroupPartition[] taken = [.. _new];
            _new.Clear();
            return taken;
        }
    }

    /// <summary>Keeps the first id seen of each topic. After a broker upgrade, ids arrive without a change of the assignment.</summary>
    public void LearnTopicIds(IReadOnlyList<Grant> assignment)
    {
        lock (_gate)
        {
            foreach (var grant in assignment.Where(static grant => grant.TopicId != Guid.Empty))
            {
                _firstTopicIds.TryAdd(grant.Topic, grant.TopicId);
            }
        }
    }

    /// <summary>The coordinator has said what the member is to have: what is missing is to be let go, what is new is to be started.</summary>
    public async Task FollowAsync(MemberSession session, IReadOnlyList<Grant> assignment)
    {
        var endsAt = _access.Time.GetTimestamp() + _access.Time.ToTimestamps(_options.ReleaseTimeout);
        var granted = assignment.ToDictionary(static partition => new TopicPartition(partition.Topic, partition.Partition));
        GroupPartition[] known = GetAll();
        foreach (var partition in known.Where(partition => !granted.ContainsKey(partition.Id)))
        {
            if (!Holds.IsBehindOwnParent(partition.Id))
            {
                partition.End(endsAt);
            }
        }

        // Of a topic that was deleted and made anew; of others nothing is granted again before it was let go.
        await LoseAsync(
            known.Where(partition => granted.TryGetValue(partition.Id, out var grant) && grant.Epoch != partition.Epoch),
            "The coordinator assigned it again with a new epoch.").ConfigureAwait(false);
        lock (_gate)
        {
            foreach (var (id, grant) in granted.Where(pair => !_isClosed && !_partitions.ContainsKey(pair.Key)))
            {
                _access.Metadata.Watch(id.Topic);
                var partition = new GroupPartition(
                    grant, session, FindStart(grant), _fetching, HasWork.Set, Holds.Update);
                _partitions.Add(id, partition);
                _new.Add(partition);
            }
        }

        Holds.Follow(assignment);
        HasWork.Set();
    }

    /// <summary>Everything is to be let go, and nothing comes any more.</summary>
    public void Close(long endsAt)
    {
        lock (_gate)
        {
            _isClosed = true;
        }

        Array.ForEach(GetAll(), partition => partition.End(endsAt));
        HasWork.Set();
    }

    /// <summary>Partitions may be with another member already: they end at once, and the application is told.</summary>
    public async Task LoseAsync(IEnumerable<GroupPartition> partitions, string reason)
    {
        var lost = partitions.Where(TryRemove).ToArray();
        foreach (var partition in lost)
        {
            GroupsLog.Lost(_access.Logger, _options.Group, partition.Id, reason, partition.Committed);
            await partition.LoseAsync().ConfigureAwait(false);
            await CloseAsync(partition).ConfigureAwait(false);
        }

        if (lost.Length > 0)
        {
            HasLetGo.Set();
            HasWork.Set();
            await _calls.LostAsync(lost).ConfigureAwait(false);
        }
    }

    /// <summary>Partitions are with the consumer no more: the coordinator may give them to others.</summary>
    public async Task LetGoAsync(IEnumerable<GroupPartition> partitions)
    {
        foreach (var partition in partitions)
        {
            await CloseAsync(partition).ConfigureAwait(false);
            if (TryRemove(partition))
            {
                GroupsLog.Revoked(_access.Logger, _options.Group, partition.Id, partition.Committed);
            }
        }

        HasLetGo.Set();
    }

    private async ValueTask CloseAsync(GroupPartition partition)
    {
        lock (_gate)
        {
            if (_new.Remove(partition))
            {
                // Nobody has taken it, and nobody will.
                partition.Opened.TrySetResult(false);
            }
        }

        if (_options.ProcessedIds is { } ids && await partition.Opened.Task.ConfigureAwait(false))
        {
            await ids.CloseAsync(partition.Id).ConfigureAwait(false);
        }
    }

    private bool TryRemove(GroupPartition partition)
    {
        lock (_gate)
        {
            if (_partitions.GetValueOrDefault(partition.Id) != partition)
            {
                return false;
            }

            _handedOutBefore[partition.Id] = partition.HandedOut;
            return _partitions.Remove(partition.Id);
        }
    }

    private StartPosition FindStart(Grant grant) => grant.CommittedOffset >= 0
        ? StartPosition.AtOffset(grant.CommittedOffset)
        : grant.CommittedOffset == Grant.FromStart ? StartPosition.Earliest
        : _options.WhenNotCommitted switch
        {
            OffsetResetPolicy.Earliest => StartPosition.Earliest,

            // Every record of a topic that was created again is later than the start of this consumer.
            OffsetResetPolicy.Latest when TopicIds.Differ(_firstTopicIds.GetValueOrDefault(grant.Topic), grant.TopicId) => StartPosition.Earliest,
            OffsetResetPolicy.Latest => StartPosition.Latest,
            _ => throw new ClusterLogException(
                ErrorCode.OffsetOutOfRange,
                $"Group '{_options.Group}' has no committed offset for {grant.Topic}/{grant.Partition}, and "
                + $"{nameof(GroupConsumerOptions.WhenNotCommitted)} is {nameof(OffsetResetPolicy.Fail)}."),
        };
}
