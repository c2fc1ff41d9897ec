using System.Collections.Concurrent;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Gateways.Push;

/// <summary>
/// Keeps a push job from sending a record that was produced after its target was changed or deleted. This broker's
/// metadata may lag, so each lease is followed by a linearizable read of it. While the controller is unreachable,
/// the local metadata decides. Thread safe.
/// </summary>
internal sealed class PushFence(CatalogEntry target, ILocalBroker broker, TimeProvider time)
{
    // An outage delays the pushes by this much once, not for each lease.
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);

    // By partition, a lease that a read has followed. Tokens are log indexes, so that read covers lower ones too.
    private readonly ConcurrentDictionary<(Guid Topic, int Partition), long> _confirmed = new();

    /// <summary>
    /// Completes if the target is still current. Otherwise it waits until the job is stopped, which releases the
    /// record without counting a failure.
    /// </summary>
    public async Task PassAsync(LeasedRecord leased, CancellationToken cancellationToken)
    {
        var partition = (leased.Record.TopicId, leased.Record.Partition.Partition);
        if (_confirmed.GetValueOrDefault(partition) < leased.Token
            && await broker.TrySyncAsync(ReadTimeout).WaitAsync(cancellationToken))
        {
            _confirmed[partition] = leased.Token;
        }

        if (broker.Catalog.Find(target.Key)?.Version != target.Version)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken);
        }
    }
}
