using ClusterLog.Protocol;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// Someone who waits for a replica. Hears exactly one of <see cref="Complete"/> and <see cref="Fail"/>, on the shard's
/// thread.
/// </summary>
internal abstract class Waiting
{
    /// <summary>When to give up waiting, on the shard's clock in milliseconds.</summary>
    public long DeadlineMilliseconds { get; set; }

    /// <summary>Until when it waits to be known who leads, on the shard's clock, once it does; see <see cref="Parking{TWaiting}"/>.</summary>
    public long ParkedUntilMilliseconds { get; set; }

    /// <summary>True once answered; whoever is in a queue is then only passed over.</summary>
    public bool IsAnswered { get; private set; }

    public void Complete()
    {
        if (!IsAnswered)
        {
            IsAnswered = true;
            OnCompleted();
        }
    }

    public void Fail(ErrorCode code, string message)
    {
        if (!IsAnswered)
        {
            IsAnswered = true;
            OnFailed(code, message);
        }
    }

    /// <summary>Makes one that was answered, and that nobody has any more, wait anew.</summary>
    protected void Reopen() => (IsAnswered, DeadlineMilliseconds, ParkedUntilMilliseconds) = (false, 0, 0);

    protected abstract void OnCompleted();

    protected abstract void OnFailed(ErrorCode code, string message);
}
