using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Diagnosis;

/// <summary>
/// Finds the brokers of a cluster that may be in trouble. The metadata cache asks one address after another, so one
/// broker that hangs would use up all the time. It also needs a broker that has metadata.
/// </summary>
internal static class BrokerFinder
{
    /// <summary>Asks all bootstrap addresses at once, unless the client knows the brokers already.</summary>
    /// <exception cref="ClusterLogException">Transient if none answers.</exception>
    public static async Task<IReadOnlyDictionary<int, BrokerAddress>> FindAsync(
        ClusterAccess access, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (access.Metadata.Current.Brokers is { Count: > 0 } known)
        {
            return known;
        }

        using var expiry = new CancellationTokenSource(timeout, access.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(expiry.Token, cancellationToken);
        var pending = access.Metadata.GetCandidates().Select(address => AskAsync(address, either.Token)).ToList();
        List<ClusterLogException> errors = [];
        try
        {
            while (pending.Count > 0)
            {
                var done = await Task.WhenAny(pending).ConfigureAwait(false);
                pending.Remove(done);
                var (brokers, error) = await done.ConfigureAwait(false);
                if (brokers is not null)
                {
                    return brokers;
                }

                errors.Add(error!);
            }
        }
        finally
        {
            await either.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(pending).ConfigureAwait(false);
        }

        cancellationToken.ThrowIfCancellationRequested();
        throw errors.Find(static error => !error.IsTransient)
            ?? new(ErrorCode.MetadataNotAvailable, string.Join(" ", errors.Select(static error => error.Message)));

        async Task<(Dictionary<int, BrokerAddress>? Brokers, ClusterLogException? Error)> AskAsync(
            BrokerAddress address, CancellationToken token)
        {
            try
            {
                var status = await access
                    .CallAsync<ClusterStatusRequest, ClusterStatusResponse>(address, new() { Topics = [] }, token)
                    .ConfigureAwait(false);
                return (ListBrokers(status, address), null);
            }
            catch (ClusterLogException error)
            {
                return (null, error);
            }
            catch (OperationCanceledException)
            {
                var message = $"{address} did not answer within {HumanFormat.ExactDuration(timeout)}.";
                return (null, new(ErrorCode.RequestTimedOut, message));
            }
        }
    }

    private static Dictionary<int, BrokerAddress> ListBrokers(ClusterStatusResponse status, BrokerAddress asked)
    {
        var brokers = status.Brokers.ToDictionary(
            static broker => broker.Id, static broker => new BrokerAddress(broker.Host, broker.Port));

        // A broker that has no metadata does not list itself, and its own status says why.
        brokers.TryAdd(status.BrokerId, asked);
        return brokers;
    }
}
