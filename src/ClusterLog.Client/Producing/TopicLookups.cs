using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Producing;

/// <summary>Looks up the topics that a producer has not used yet, concurrently. For the loop of <see cref="WaitingRecords"/> only.</summary>
/// <param name="access">The cluster.</param>
/// <param name="onCompleted">Called on any thread when a lookup has ended.</param>
internal sealed class TopicLookups(ClusterAccess access, Action onCompleted)
{
    private static readonly TimeSpan ConnectWaitMax = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, (WaitingRecord For, Task<MetadataTopic> Task)> _lookups = new(StringComparer.Ordinal);

    /// <summary>Returns the record's topic, or null while its lookup runs. Throws if the lookup failed.</summary>
    /// <param name="asksBroker">Bypasses the cache, which does not follow a topic's settings.</param>
    public MetadataTopic? Poll(WaitingRecord waiting, bool asksBroker, CancellationToken cancellationToken)
    {
        var name = waiting.Record.Topic;

        // A result that a cancelled record has left behind may be out of date. The second lookup does not wait for
        // connections again, or callers with short deadlines would never get past a frozen leader.
        if (!_lookups.TryGetValue(name, out var lookup) || (lookup.For != waiting && lookup.Task.IsCompleted))
        {
            var connects = lookup.Task?.IsCompletedSuccessfully != true;
            var task = asksBroker ? AskAsync(name, cancellationToken) : FindAsync(name, connects, cancellationToken);
            _lookups[name] = lookup = (waiting, task);
            lookup.Task.ConfigureAwait(false).GetAwaiter().OnCompleted(onCompleted);
        }

        if (!lookup.Task.IsCompleted)
        {
            // It takes over from a cancelled record, or callers with short deadlines would never get a result.
            _lookups[name] = (waiting, lookup.Task);
            return null;
        }

        _lookups.Remove(name);
        ObjectDisposedException.ThrowIf(lookup.Task.IsCanceled, typeof(Producer));
        return lookup.Task.GetCompletedResult();
    }

    /// <summary>Waits for the lookups that are left after cancellation.</summary>
    public async Task SettleAsync() =>
        await Task.WhenAll(_lookups.Values.Select(static lookup => (Task)lookup.Task)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task<MetadataTopic> AskAsync(string name, CancellationToken cancellationToken)
    {
        var response = await access.RetryAsync(
            token => access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(new([name]), token),
            cancellationToken).ConfigureAwait(false);
        return response.Topics[0];
    }

    private async Task<MetadataTopic> FindAsync(string name, bool connects, CancellationToken cancellationToken)
    {
        var topic = await access.Metadata.GetCurrentTopicAsync(name, cancellationToken).ConfigureAwait(false);
        if (!connects)
        {
            return topic;
        }

        // Connect first, so that even the first keyless record avoids an unreachable leader.
        var snapshot = access.Metadata.Current;
        var connecting = topic.Partitions.Select(partition => snapshot.FindLeader(new TopicPartition(name, partition.Partition))?.Address)
            .OfType<BrokerAddress>().Distinct().Select(address => (Task)Task.WhenAny(access.Connections.GetAsync(address, Lane.Produce)));
        await Task.WhenAll(connecting).WaitAsync(ConnectWaitMax, access.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return topic;
    }
}
