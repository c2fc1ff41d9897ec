using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>Sends one request to every broker. Only a denial fails the whole call.</summary>
internal static class BrokerAnswers
{
    /// <summary>How long a page that polls waits for one broker.</summary>
    public static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(3);

    /// <returns>The answers, ordered by broker id.</returns>
    public static async Task<BrokerAnswer<TResponse>[]> CollectAsync<TRequest, TResponse>(
        ClusterAccess access, TRequest request, TimeSpan timeout, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        var snapshot = await access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        var answers = await AskEachAsync<TRequest, TResponse>(
            access, snapshot.Brokers, request, timeout, cancellationToken).ConfigureAwait(false);
        return answers.Length > 0
            ? answers
            : throw new ClusterLogException(ErrorCode.MetadataNotAvailable, "No broker is registered yet.");
    }

    /// <summary>As <see cref="CollectAsync"/>, for brokers that the caller has found.</summary>
    public static Task<BrokerAnswer<TResponse>[]> AskEachAsync<TRequest, TResponse>(
        ClusterAccess access,
        IReadOnlyDictionary<int, BrokerAddress> brokers,
        TRequest request,
        TimeSpan timeout,
        CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        var ordered = brokers.OrderBy(static broker => broker.Key);
        return Task.WhenAll(ordered.Select(broker => AskAsync(broker.Key, broker.Value)));

        async Task<BrokerAnswer<TResponse>> AskAsync(int id, BrokerAddress address)
        {
            try
            {
                var call = access.CallAsync<TRequest, TResponse>(address, request, cancellationToken);
                var response = await call.WaitAsync(timeout, access.Time, cancellationToken).ConfigureAwait(false);
                return new(id, response, null);
            }
            catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownApi or ErrorCode.UnsupportedVersion)
            {
                return new(id, default, "its version is too old");
            }
            catch (Exception error)
                when (error is TimeoutException or ClusterLogException { Code: not ErrorCode.AccessDenied })
            {
                return new(id, default, error.Message);
            }
        }
    }
}

/// <summary>A broker's response, or why there is none.</summary>
internal sealed record BrokerAnswer<TResponse>(int Broker, TResponse? Response, string? Error);
