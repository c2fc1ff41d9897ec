using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Simulation.Invariants;

/// <summary>An operator has had a queue go on elsewhere, or tries to.</summary>
/// <param name="First">From there on all records are work again.</param>
/// <param name="End">One past the last that there was then.</param>
/// <param name="SkipsEarlier">Whether those before it are done.</param>
/// <param name="LastToken">The highest that any worker was given before: of these leases those of its records are void then.</param>
internal sealed record SoughtWork(long First, long End, bool SkipsEarlier, ulong LastToken)
{
    private long _from;
    private FreedOffsets _freed = FreedOffsets.None;

    /// <inheritdoc cref="SeekChange.KeepsLetters"/>
    public bool KeepsLetters { get; init; }

    /// <summary>When it was known to be done, as the number of an event.</summary>
    public long DoneAt { get; private set; } = long.MaxValue;

    /// <summary>It is done.</summary>
    /// <param name="startOffset">Where the partition began then: nobody gets what was deleted meanwhile.</param>
    /// <param name="freed">What was deleted behind that.</param>
    /// <param name="at">When, as the number of an event.</param>
    public void Done(long startOffset, FreedOffsets freed, long at) => (_from, _freed, DoneAt) = (Math.Max(First, startOffset), freed, at);

    /// <summary>Whether workers are to get a record again, of which that one was their last lease.</summary>
    public bool Owes(long offset, ulong lastToken) =>
        DoneAt < long.MaxValue && offset >= _from && offset < End && lastToken <= LastToken && !_freed.Contains(offset);

    /// <summary>Whether it is known to have made a lease void.</summary>
    public bool HasVoided(long offset, ulong token) => DoneAt < long.MaxValue && token <= LastToken && (offset >= First || SkipsEarlier);
}
