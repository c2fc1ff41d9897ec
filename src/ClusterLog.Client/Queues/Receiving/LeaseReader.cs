namespace ClusterLog.Client.Queues;

/// <summary>Somebody who waits for records to work on. Guarded by the <see cref="PollLoop"/>.</summary>
/// <param name="recordsMax">How many are wanted at most.</param>
/// <param name="startedAt">Since when, as a timestamp.</param>
/// <param name="endsAt">Until when, if there are none.</param>
internal sealed class LeaseReader(int recordsMax, long startedAt, long endsAt)
{
    public int RecordsMax { get; } = recordsMax;

    public long StartedAt { get; } = startedAt;

    public long EndsAt { get; } = endsAt;

    public TaskCompletionSource<IReadOnlyList<HeldLease>> Leases { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
