using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Client.Queues;

/// <summary>
/// The brokers that hold back consumers of a lower priority until this one's next poll. Owned by the
/// <see cref="PollLoop"/>, but any thread may read <see cref="IsEmpty"/>.
/// </summary>
internal sealed class Reservations(ClusterAccess access, string subscription, bool isConsumer)
{
    /// <summary>A reservation ends by itself after this long.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly HashSet<BrokerAddress> _brokers = [];
    private volatile bool _isEmpty = true;

    /// <inheritdoc cref="ReceiveRequest.ConsumerId"/>
    public long ConsumerId { get; } = isConsumer ? SecurityChange.NewId() : 0;

    public bool IsEmpty => _isEmpty;

    public void Note(LeasePoll answered)
    {
        if (answered.IsReserved)
        {
            _brokers.Add(answered.Broker);
            _isEmpty = false;
        }
    }

    /// <summary>Tells these brokers that the consumer has no credit. Does not fail.</summary>
    public Task ReleaseAsync()
    {
        var releasing = Task.WhenAll(_brokers.Select(ReleaseAsync));
        _brokers.Clear();
        _isEmpty = true;
        return releasing;
    }

    private async Task ReleaseAsync(BrokerAddress broker)
    {
        using var timeout = new CancellationTokenSource(Timeout, access.Time);
        var request = new ReceiveRequest(subscription, [], LeaseMs: -1, MaxWaitMs: 0, MaxRecords: 1, MaxBytes: 1)
        {
            ConsumerId = ConsumerId,
        };
        try
        {
            await access.CallAsync<ReceiveRequest, ReceiveResponse>(broker, request, timeout.Token, Lane.Workers)
                .ConfigureAwait(false);
        }
        catch (Exception error)
            when (error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            // The reservation times out instead.
        }
    }
}
