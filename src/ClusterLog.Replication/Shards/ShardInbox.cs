using System.Threading.Channels;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// The one way into a shard, open to any thread; one at a time takes works out. What waits in it is bounded by those who post:
/// requests in flight per connection and bytes waiting per broker, the byte windows of the peers' leaders, one submission per
/// turn, one tick.
/// </summary>
internal sealed class ShardInbox
{
    private readonly Channel<PostedWork> _works = Channel.CreateUnbounded<PostedWork>(
        new UnboundedChannelOptions { SingleReader = true });

    private volatile bool _isClosed;
    private int _longWorks;

    /// <summary>Called after each change, by whoever made it: there is something for the one who takes works.</summary>
    public Action Changed { get; set; } = static () => { };

    /// <summary>Whether there is work. Asked by the one who takes works.</summary>
    public bool HasWork => _works.Reader.TryPeek(out _);

    /// <summary>Whether a work of those that wait takes long.</summary>
    public bool HasLongWork => Volatile.Read(ref _longWorks) > 0;

    /// <summary>Whether it is closed, and everything was taken. Asked by the one who takes works.</summary>
    public bool IsFinished => _isClosed && !HasWork;

    /// <summary>Posts work; false once the shard has stopped, when nobody will run it.</summary>
    public bool Post(IShardWork work) => Add(new PostedWork(work, default));

    /// <summary>The same for a peer's message.</summary>
    public bool Post(MessageWork message) => Add(new PostedWork(null, message));

    public bool TryTake(out PostedWork work)
    {
        var isTaken = _works.Reader.TryRead(out work);
        if (isTaken && work.IsLong)
        {
            Interlocked.Decrement(ref _longWorks);
        }

        return isTaken;
    }

    /// <summary>Takes no more works; those that wait are still there.</summary>
    public void Close()
    {
        _works.Writer.TryComplete();
        _isClosed = true;
        Changed();
    }

    private bool Add(PostedWork work)
    {
        if (work.IsLong)
        {
            Interlocked.Increment(ref _longWorks);
        }

        if (!_works.Writer.TryWrite(work))
        {
            return false;
        }

        Changed();
        return true;
    }
}
