using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Producing;

/// <summary>Sends idempotent requests to the coordinator of one transactional id, which it finds by leader hints. Thread safe.</summary>
internal sealed class CoordinatorClient(ClusterAccess access, string id)
{
    // Leaves time to try another broker if this one is frozen.
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private BrokerAddress? _leader;

    public string Id => id;

    /// <summary>Retries until the request timeout. After any transient error, a failure has an unknown outcome.</summary>
    public Task<TResponse> CallAsync<TRequest, TResponse>(TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse> =>
        access.RetryAsync(token => CallOnceAsync<TRequest, TResponse>(request, token), cancellationToken);

    private async Task<TResponse> CallOnceAsync<TRequest, TResponse>(TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        BrokerAddress broker;
        BrokerAddress? next = null;
        lock (_gate)
        {
            broker = _leader ?? access.Metadata.GetCandidates()[0];
        }

        try
        {
            var connection = await access.Connections.GetAsync(broker, Lane.Groups).WaitAsync(cancellationToken).ConfigureAwait(false);
            var response = await connection.SendAsync<TRequest, TResponse>(request, AttemptTimeout, cancellationToken).ConfigureAwait(false);
            next = broker;
            return response;
        }
        catch (ClusterLogException error) when (!error.IsTransient)
        {
            next = broker;
            throw;
        }
        catch (ClusterLogException error)
        {
            // Even NotLeader: a deposed leader's entry may still commit.
            next = error.Leader is { } hint ? new(hint.Host, hint.Port) : error.Code == ErrorCode.TooManyRequests ? broker : null;
            throw new ClusterLogException(error.Code, error.Message, error)
            {
                IsTransient = true,
                IsOutcomeUnknown = true,
                IsUnanswered = error.IsUnanswered,
                RetryAfter = error.RetryAfter,
            };
        }
        finally
        {
            lock (_gate)
            {
                _leader = next;
            }
        }
    }
}
