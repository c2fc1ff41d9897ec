using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Selects the records that <see cref="Admin.PeekAsync"/> returns.</summary>
public sealed record PeekOptions
{
    /// <summary>
    /// The state of the records to return; default <see cref="WorkState.Ready"/>, which workers receive next.
    /// </summary>
    public WorkState State { get; init; } = WorkState.Ready;

    /// <summary>
    /// The maximum number of records across all partitions; default 100. A peek that would go past 100,000 records of
    /// one partition fails.
    /// </summary>
    public int RecordsMax { get; init; } = 100;

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(RecordsMax, 1);
        if (!Enum.IsDefined(State))
        {
            throw new ArgumentOutOfRangeException(nameof(State), State, "Unknown record state.");
        }
    }
}
