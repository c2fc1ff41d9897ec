namespace ClusterLog.Client;

/// <summary>
/// Specifies when a <see cref="GroupConsumer"/> commits offsets, which determines its delivery guarantee.
/// </summary>
public enum CommitMode
{
    /// <summary>
    /// At least once: processed records are committed automatically, at intervals and before a partition is revoked.
    /// After a crash, records since the last commit are processed again.
    /// </summary>
    AfterProcessing = 0,

    /// <summary>
    /// At most once: each fetch response is committed automatically before its records are delivered. After a crash,
    /// the rest of those records are never processed. A graceful shutdown skips none.
    /// </summary>
    BeforeProcessing = 1,

    /// <summary>
    /// Offsets are committed only when the application calls <see cref="GroupConsumer.CommitAsync(CancellationToken)"/>
    /// or one of its overloads.
    /// </summary>
    Manual = 2,
}
