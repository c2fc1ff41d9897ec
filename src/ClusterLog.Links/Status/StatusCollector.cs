using ClusterLog.Broker.Services;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Links.Status;

/// <summary>Asks all brokers at once for their part of a link's state. Thread safe.</summary>
/// <param name="answerLocally">Answers for this broker.</param>
internal sealed class StatusCollector(ClientServices services, Func<StatusRequest, StatusResponse> answerLocally)
{
    public static readonly PeerCall<StatusRequest, StatusResponse> Call = new(LinkHost.Kind);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <param name="requestFor">The request for a broker, by its id.</param>
    public async Task<LinkStatus> CollectAsync(Func<int, StatusRequest> requestFor, CancellationToken cancellationToken)
    {
        var brokers = services.Metadata.Snapshot.Brokers.Keys;
        return new(await Task.WhenAll(brokers.Select(async broker =>
            (broker, await AskAsync(broker, requestFor(broker), cancellationToken)))));
    }

    private async Task<StatusResponse?> AskAsync(int broker, StatusRequest request, CancellationToken cancellationToken)
    {
        if (broker == services.Options.BrokerId)
        {
            return answerLocally(request);
        }

        return await Call.TryAskAsync(services.Peers, new(broker), request, Timeout, cancellationToken);
    }
}
