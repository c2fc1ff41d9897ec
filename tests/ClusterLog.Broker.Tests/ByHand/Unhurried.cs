using ClusterLog.Storage.Compaction;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Compaction without a rate limit.</summary>
internal sealed class Unhurried : IPace
{
    public ValueTask SpendAsync(long bytes, CancellationToken cancellationToken) => ValueTask.CompletedTask;
}
