using ClusterLog.Raft;

namespace ClusterLog.Storage;

/// <content>Which directory a group lives in.</content>
internal sealed partial class StorageSet
{
    private readonly Lock _placing = new();
    private readonly int[] _groups;

    /// <summary>
    /// The log of a group, as recovered or new; in another directory, where its own has failed, a new one, which is for a
    /// replica that has never spoken. Null where no directory can take it, or where the group was removed from here and is not
    /// deleted yet. Once per group and directory, by the group's owner thread, which uses a log that failed no more.
    /// </summary>
    public PartitionLog? TryOpenLog(GroupId group)
    {
        lock (_placing)
        {
            var home = HomeOf(group);
            if (home is null or { Failure: not null })
            {
                if (Choose(group) is not { } next)
                {
                    SetLog.NoHome(_logger, group, Engines[0].Options.NameOf(group));
                    return null;
                }

                home?.Abandon(group);
                Forget(group);
                home = Settle(group, next);
            }

            return home.IsRemoved(group) ? home.Readmit(group) : home.OpenLog(group);
        }
    }

    /// <summary>
    /// Calls back once nothing is left of a group that was removed from the directory that is its home again: at once, or on a
    /// storage thread, where it must not block. Not called where that directory fails before. Any thread.
    /// </summary>
    public void WhenDeleted(GroupId group, Action deleted) => HomeOf(group)?.WhenDeleted(group, deleted);

    private StorageEngine HomeFor(GroupId group)
    {
        if (HomeOf(group) is { } home)
        {
            return home;
        }

        lock (_placing)
        {
            return HomeOf(group) ?? Settle(group, Choose(group) ?? Engines[0]);
        }
    }

    private StorageEngine Settle(GroupId group, StorageEngine home)
    {
        _homes[group] = home;
        _groups[home.Ordinal]++;
        return home;
    }

    private void Forget(GroupId group)
    {
        lock (_placing)
        {
            if (_homes.TryRemove(group, out var home))
            {
                _groups[home.Ordinal]--;
            }
        }
    }

    // The fewest groups, of equals the first: a topic's partitions come all at once, and what they will take, no one
    // knows. Free room would send them all to one disk. The metadata is on the first, where a person would look for it.
    private StorageEngine? Choose(GroupId group) => Engines
        .Where(static engine => engine.Failure is null)
        .OrderBy(engine => engine.IsRemoved(group))
        .ThenBy(static engine => engine.State)
        .ThenBy(engine => group == GroupId.Metadata ? 0 : _groups[engine.Ordinal])
        .FirstOrDefault();
}
