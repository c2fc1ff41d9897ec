using ClusterLog.Broker.State.Groups.Kafka;

namespace ClusterLog.Broker.State.Groups;

/// <content>Members that come, change, are replaced and go.</content>
internal sealed partial class ConsumerGroup
{
    /// <summary>So many of those who left last are remembered.</summary>
    public const int DepartedMax = 16;

    private readonly Queue<string> _departed = new();

    /// <summary>
    /// Who left last, the earliest first. A request to join that was overtaken by its member's end must not bring it back: its
    /// partitions would wait for a session that nobody keeps up.
    /// </summary>
    public IReadOnlyCollection<string> Departed => _departed;

    public Member? FindInstance(string instanceId) => instanceId.Length == 0
        ? null
        : _members.Values.FirstOrDefault(member => member.Info.InstanceId == instanceId);

    /// <summary>Takes a member in.</summary>
    public Member Add(Member member)
    {
        _members.Add(member.Info.Id, member);
        SizeBytes += GroupSizes.Of(member.Info);
        return member;
    }

    public void Join(MemberInfo info, long index)
    {
        Add(new Member(index, info, index));
        Epoch = ChangedAt = index;
    }

    /// <summary>A member says something else of itself.</summary>
    public void Update(Member member, MemberInfo info, long index)
    {
        if (!IsPlannedAlike(info, member.Info))
        {
            Epoch = ChangedAt = member.SubscribedAt = index;
        }

        // Who it is, it cannot change.
        info = info with { InstanceId = member.Info.InstanceId };
        SizeBytes += GroupSizes.Of(info) - GroupSizes.Of(member.Info);
        member.Info = info;
    }

    /// <summary>
    /// A static member begins another life. It gets at once what the earlier one had, by new grants, so that the earlier one is
    /// fenced; nobody else notices.
    /// </summary>
    public void Replace(Member earlier, MemberInfo info, long index)
    {
        Remove(earlier);

        // A plan that is under way means this member too.
        var member = Add(new Member(earlier.Number, info, index));
        if (IsPlannedAlike(info, earlier.Info))
        {
            member.SubscribedAt = earlier.SubscribedAt;
        }
        else
        {
            ChangedAt = index;
        }

        foreach (var partition in Partitions)
        {
            if (partition.Target == earlier)
            {
                partition.Target = member;
            }

            if (partition.Owner == earlier)
            {
                partition.Release();
                partition.Advance(index, IsPaused);
            }
        }

        Epoch = index;
    }

    /// <summary>Members have left, or are taken for gone: what they had is free at once. False where none of them was there.</summary>
    public bool Leave(IEnumerable<string> memberIds, long index)
    {
        var gone = new HashSet<Member>();
        foreach (var id in memberIds)
        {
            if (_members.TryGetValue(id, out var member))
            {
                Remove(member);
                gone.Add(member);
            }
            else
            {
                Remember(id);
            }
        }

        if (gone.Count == 0)
        {
            return false;
        }

        foreach (var partition in Partitions)
        {
            if (partition.Target is { } target && gone.Contains(target))
            {
                partition.Target = null;
            }

            if (partition.Owner is { } owner && gone.Contains(owner))
            {
                partition.Release();
                partition.Advance(index, IsPaused);
            }
        }

        Epoch = ChangedAt = index;
        Classic?.OnLeft(index);
        GroupMigration.DowngradeIfDue(this, index);
        EndIfEmpty();
        return true;
    }

    /// <summary>Whether a member of this id has left not long ago.</summary>
    public bool HasDeparted(string memberId) => _departed.Contains(memberId, StringComparer.Ordinal);

    public void Remember(string memberId)
    {
        if (HasDeparted(memberId))
        {
            return;
        }

        _departed.Enqueue(memberId);
        SizeBytes += GroupSizes.Of(memberId);
        if (_departed.Count > DepartedMax)
        {
            SizeBytes -= GroupSizes.Of(_departed.Dequeue());
        }
    }

    private static bool IsPlannedAlike(MemberInfo one, MemberInfo other) =>
        one.Subscription.Equals(other.Subscription) && ServerAssignors.NamedBy(one) == ServerAssignors.NamedBy(other);

    private void Remove(Member member)
    {
        _members.Remove(member.Info.Id);
        SizeBytes -= GroupSizes.Of(member.Info);
        Remember(member.Info.Id);
    }

    /// <summary>Without members there is nothing to plan.</summary>
    private void EndIfEmpty()
    {
        if (_members.Count == 0)
        {
            PlannedAt = ChangedAt;
            foreach (var topic in _topics.Values)
            {
                topic.PlannedCount = 0;
            }

            DropBlankTopics();
        }
    }
}
