using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Which records of a subscription to look at; see <see cref="Admin.PeekAsync"/>.</summary>
public sealed record PeekOptions
{
    /// <summary>What goes on with them; default <see cref="WorkState.Ready"/>: those that workers get next.</summary>
    public WorkState State { get; init; } = WorkState.Ready;

    /// <summary>
    /// How many at most, over all partitions; default 100. A peek that would pass 100,000 records of one partition
    /// fails.
    /// </summary>
    public int RecordsMax { get; init; } = 100;

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(RecordsMax, 1);
        if (!Enum.IsDefined(State))
        {
            throw new ArgumentOutOfRangeException(nameof(State), State, "There is no such state.");
        }
    }
}
