namespace ClusterLog.Broker.State.Partitions;

/// <summary>One wait of a <see cref="FetchWaiter"/>, as partitions keep it. Safe to use from any thread, and at any later time.</summary>
internal readonly struct FetchWait(IFetchWaiter waiter, long number)
{
    /// <summary>True once woken or given up: whoever still lists it may drop it.</summary>
    public bool IsOver => waiter.IsOver(number);

    /// <summary>There may be something new to read. Does nothing where the wait is over.</summary>
    public void Wake() => waiter.Wake(number);
}

/// <summary>Numbers its waits, so that an earlier one wakes nobody. Thread safe.</summary>
internal interface IFetchWaiter
{
    bool IsOver(long number);

    void Wake(long number);
}
