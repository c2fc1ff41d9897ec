using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Redis.Wire;

/// <summary>Counts the bytes that all connections buffer beyond their own small allowance. Thread safe.</summary>
internal sealed class MemoryBudget(long bytesMax)
{
    /// <summary>What a connection may always use for a command, and again for its replies.</summary>
    public const int AllowanceBytes = 64 << 10;

    /// <summary>How often a connection that waits for memory looks again.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(50);

    private long _used;

    public long Used => Volatile.Read(ref _used);

    /// <summary>Connections then buffer few replies, and stalled ones are closed.</summary>
    public bool IsShort => Used > bytesMax / 2;

    public bool IsFull => Used >= bytesMax;

    public CallerShares Shares { get; } = new();

    public bool HasReserveFor(string owner) => Shares.HasReserveFor(owner, bytesMax);

    public void Add(long bytes) => Interlocked.Add(ref _used, bytes);

    /// <summary>The last reservation may exceed the limit, so that a command of any allowed size can pass.</summary>
    public bool TryAdd(long bytes)
    {
        if (Interlocked.Add(ref _used, bytes) - bytes < bytesMax)
        {
            return true;
        }

        Add(-bytes);
        return false;
    }
}
