namespace ClusterLog.Redis.Wire;

/// <summary>One connection's part of the budget, which counts towards its caller's share. Thread safe.</summary>
/// <param name="budget">What all connections share.</param>
/// <param name="owner">The caller before a login.</param>
internal sealed class ConnectionMemory(MemoryBudget budget, string owner)
{
    private readonly Lock _gate = new();
    private string _owner = owner;
    private long _used;

    /// <summary>Whether this caller has to wait for memory.</summary>
    public bool IsFull => budget.IsFull && !budget.HasReserveFor(_owner);

    // Leaving out the allowance keeps ordinary replies away from the lock that all connections share.
    private long Charged => Math.Max(0, _used - MemoryBudget.AllowanceBytes);

    /// <summary>Moves what the connection holds to the user who has logged in.</summary>
    public void SetOwner(string next)
    {
        lock (_gate)
        {
            budget.Shares.Add(_owner, -Charged);
            budget.Shares.Add(next, Charged);
            _owner = next;
        }
    }

    public void Add(long bytes)
    {
        budget.Add(bytes);
        Charge(bytes);
    }

    /// <inheritdoc cref="MemoryBudget.TryAdd"/>
    public bool TryAdd(long bytes)
    {
        if (budget.TryAdd(bytes))
        {
            Charge(bytes);
            return true;
        }

        if (IsFull)
        {
            return false;
        }

        Add(bytes);
        return true;
    }

    private void Charge(long bytes)
    {
        lock (_gate)
        {
            var before = Charged;
            _used += bytes;
            if (Charged != before)
            {
                budget.Shares.Add(_owner, Charged - before);
            }
        }
    }
}
