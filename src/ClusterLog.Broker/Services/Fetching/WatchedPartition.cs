using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>A partition in a <see cref="FetchSet"/>. Its shard calls only the methods of the interface.</summary>
internal sealed class WatchedPartition(FetchSet owner) : IFetchWaiter
{
    private long _wait;

    public FetchPartition Wanted { get; set; }

    /// <summary>The result of its last read. Only that of an idle partition outlives its request.</summary>
    public FetchedPartition Result { get; set; }

    /// <summary>Lower ones are read first.</summary>
    public long Turn { get; set; }

    /// <summary>The number of the last request that has read it.</summary>
    public long ReadBy { get; set; }

    /// <summary>Whether it must be read. Otherwise the consumer is at its end, and a wait is registered.</summary>
    public bool IsActive { get; set; }

    public bool IsRemoved { get; private set; }

    public FetchWait BeginWait() => new(this, Interlocked.Increment(ref _wait));

    public void Remove()
    {
        IsRemoved = true;
        Result = default;
        Interlocked.Increment(ref _wait);
    }

    public bool IsOver(long number) => Volatile.Read(ref _wait) != number;

    public void Wake(long number)
    {
        if (Interlocked.CompareExchange(ref _wait, number + 1, number) == number)
        {
            owner.OnNews(this);
        }
    }
}
