namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// A heartbeat whose answer is held back. Ends when there is something to tell its member, or nobody here who could; whoever holds
/// it then asks again. Safe to use from any thread.
/// </summary>
/// <param name="epoch">The epoch of the member's assignment when it came.</param>
/// <param name="awaitsPlan">Whether it waits for a plan that counts the member.</param>
internal sealed class HeldHeartbeat(long epoch, bool awaitsPlan)
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Ended => _ended.Task;

    /// <summary>Whether the member has sent another one meanwhile, so that nobody waits for this one any more.</summary>
    public bool IsOvertaken { get; private set; }

    /// <summary>Whether there is something to tell the member.</summary>
    public bool IsDue(ConsumerGroup group, Member member) => member.Epoch != epoch || (awaitsPlan && group.Counts(member));

    public void End() => _ended.TrySetResult();

    public void Overtake()
    {
        IsOvertaken = true;
        End();
    }
}
