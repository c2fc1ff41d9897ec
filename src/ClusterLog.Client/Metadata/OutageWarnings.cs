using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Metadata;

/// <summary>Logs rate-limited warnings about leaders that stay unavailable while the client retries. Thread safe.</summary>
internal sealed class OutageWarnings(ClusterLogClientOptions options, ILogger logger)
{
    // Longer than a normal failover.
    private static readonly TimeSpan GraceMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Dictionary<int, long> _nextWarningAt = [];

    /// <summary>Warns if attempts have failed for longer than a failover takes, or if this one timed out.</summary>
    /// <param name="leader">The broker that was asked; null if there is no leader.</param>
    /// <param name="error">The failure, which names the partition and the leader.</param>
    /// <param name="failingSince">The timestamp of the first failure in a row.</param>
    public void OnRetry(PartitionLeader? leader, ClusterLogException error, long failingSince)
    {
        var elapsed = options.TimeProvider.GetElapsedTime(failingSince);
        if (elapsed >= GraceMax || elapsed >= options.RequestTimeout / 2 || error.InnerException is TimeoutException)
        {
            Warn(leader, $"{error.Message} Retrying.");
        }
    }

    /// <summary>Warns, unless there was a recent warning about the same broker.</summary>
    public void Warn(PartitionLeader? leader, string problem)
    {
        var broker = leader?.BrokerId ?? 0;
        lock (_gate)
        {
            if (options.TimeProvider.GetTimestamp() < _nextWarningAt.GetValueOrDefault(broker))
            {
                return;
            }

            _nextWarningAt[broker] = options.TimeProvider.GetTimestampIn(RepeatInterval);
        }

        ConnectionLog.LeaderUnavailable(logger, problem);
    }
}
