namespace ClusterLog.Redis.Sessions;

/// <summary>When a command may run, and how.</summary>
[Flags]
internal enum CommandTraits
{
    None = 0,

    /// <summary>It needs no login.</summary>
    BeforeLogin = 1,

    /// <summary>A RESP2 connection with subscriptions may send it.</summary>
    WhileSubscribed = 2,

    /// <summary>It changes stored data.</summary>
    Writes = 4,

    /// <summary>It reads stored data and changes none.</summary>
    Reads = 8,

    /// <summary>
    /// It starts while earlier deferred commands are unfinished. Its handler calls <see cref="RedisSession.Defer"/> or
    /// throws, and writes no reply itself.
    /// </summary>
    Deferred = 16,

    /// <summary>It runs at once after MULTI, instead of being queued.</summary>
    NotQueued = 32,

    /// <summary>It is refused after MULTI.</summary>
    NotInTransaction = 64,

    /// <summary>It may wait for a long time, so earlier replies are sent first.</summary>
    Blocks = 128,
}
