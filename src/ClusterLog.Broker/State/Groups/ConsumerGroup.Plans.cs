namespace ClusterLog.Broker.State.Groups;

/// <content>Plans of who is to have what, and how partitions follow them.</content>
internal sealed partial class ConsumerGroup
{
    /// <summary>Takes over a plan: partitions whose owners stay are not touched. Gives whether anybody gets or loses anything.</summary>
    /// <remarks>
    /// Members may have come, gone, or subscribed otherwise since it was made. It then holds for the others, and the next one is
    /// made on that.
    /// </remarks>
    public bool Follow(PlanCommand plan, long index)
    {
        if (plan.MetadataAt < MetadataAt)
        {
            return false;
        }

        (MetadataAt, PlannedAt) = (plan.MetadataAt, Math.Max(PlannedAt, plan.ChangedAt));
        foreach (var (name, createdAt) in plan.Deleted)
        {
            if (_topics.TryGetValue(name, out var topic) && topic.CreatedAt == createdAt)
            {
                Delete(topic, index);
            }
        }

        // A plan from before the group's return to the classic protocol assigns nothing.
        var byNumber = _members.Values.Where(_ => Classic is null).ToDictionary(static member => member.Number);
        var members = plan.Members.Select(byNumber.GetValueOrDefault).ToArray();
        foreach (var topic in _topics.Values)
        {
            topic.PlannedCount = 0;
            foreach (var partition in topic.Partitions)
            {
                partition.Target = null;
            }
        }

        foreach (var planned in plan.Topics)
        {
            Aim(planned, members, plan.ChangedAt, index);
        }

        var hasMoved = Advance(index);
        DropBlankTopics();
        return hasMoved;
    }

    /// <summary>Revokes and grants what the plan and the pause call for. Returns whether anything changed.</summary>
    public bool Advance(long index)
    {
        var hasMoved = false;
        foreach (var partition in Partitions)
        {
            hasMoved |= partition.Advance(index, IsPaused);
        }

        Epoch = hasMoved ? index : Epoch;
        return hasMoved;
    }

    /// <summary>A member reports to be without partitions that were revoked. What is not so any more is passed over.</summary>
    public void Release(ReleaseCommand command, long index)
    {
        foreach (var (topic, number, grantedAt) in command.Partitions)
        {
            if (FindPartition(topic, number) is { RevokedAt: > 0 } partition && partition.GrantedAt == grantedAt)
            {
                partition.Release();
                partition.Advance(index, IsPaused);
                Epoch = index;
            }
        }

        DropBlankTopics();
    }

    private void Aim(PlannedTopic planned, Member?[] members, long plannedOn, long index)
    {
        if (_topics.TryGetValue(planned.Name, out var known) && known.CreatedAt != planned.CreatedAt)
        {
            if (known.CreatedAt > planned.CreatedAt)
            {
                return;
            }

            Delete(known, index);
        }

        var topic = AddTopic(planned.Name, planned.CreatedAt);
        topic.PlannedCount = planned.Members.Length;
        topic.FirstAdded ??= planned.FirstAdded;
        Grow(topic, planned.Members.Length);
        for (var i = 0; i < planned.Members.Length; i++)
        {
            var member = planned.Members[i] == 0 ? null : members[planned.Members[i] - 1];
            topic.Partitions[i].Target =
                member is null || (member.SubscribedAt > plannedOn && !member.Info.Subscription.Includes(planned.Name)) ? null : member;
        }
    }

    /// <summary>The topic is gone, and with it what was to be read: nobody is waited for.</summary>
    private void Delete(GroupTopic topic, long index)
    {
        foreach (var partition in topic.Partitions)
        {
            if (partition.Owner is { } owner)
            {
                owner.Epoch = Epoch = index;
            }
        }

        RemoveTopic(topic);
    }

    public void DropBlankTopics()
    {
        foreach (var topic in _topics.Values)
        {
            if (topic is { PlannedCount: 0, FirstAdded: null } && topic.Partitions.All(static partition => partition.IsBlank))
            {
                RemoveTopic(topic);
            }
        }
    }
}
