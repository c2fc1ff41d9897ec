using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Client.Managing;

/// <summary>Asks every broker for its client connections, and combines the answers.</summary>
internal static class ConnectionCollector
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public static async Task<ConnectionList> CollectAsync(
        ClusterAccess access, ConnectionFilter filter, CancellationToken cancellationToken)
    {
        var snapshot = await access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        var request = new ListConnectionsRequest(
            filter.Protocol ?? default, filter.User ?? "", filter.Topic ?? "", filter.Subscription ?? "", After: 0);
        var asked = snapshot.Brokers
            .Where(broker => filter.Broker is not { } only || only.Value == broker.Key)
            .OrderBy(static broker => broker.Key)
            .Select(broker => AskAsync(access, new(broker.Key), broker.Value, request, cancellationToken));
        var answers = await Task.WhenAll(asked).ConfigureAwait(false);
        return answers.Length > 0 ? Combine(answers) : throw (filter.Broker is { } id
            ? new ClusterLogException(ErrorCode.UnknownBroker, $"The cluster has no broker {id}.")
            : new ClusterLogException(ErrorCode.MetadataNotAvailable, "No broker is registered yet."));
    }

    public static ConnectionList Combine(IReadOnlyList<Answer> answers)
    {
        // One broker may not know a new topic yet. It is missing only if no broker knows it.
        var errors = answers.Select(static one => one.Error).OfType<ClusterLogException>().ToList();
        if (errors.Count == answers.Count
            && errors.Find(static one => one.Code is ErrorCode.UnknownTopic or ErrorCode.UnknownSubscription)
                is { } missing)
        {
            throw missing;
        }

        return new()
        {
            Connections = [.. answers.SelectMany(static one => one.Listed.Select(each => Describe(one.Broker, each)))],
            HiddenCount = answers.Sum(static one => one.Hidden),
            Unanswered =
            [
                .. answers.Where(static one => one.Error is not null)
                    .Select(static one => new UnansweredBroker(one.Broker, ReasonOf(one.Error!))),
            ],
        };
    }

    private static async Task<Answer> AskAsync(
        ClusterAccess access,
        BrokerId broker,
        BrokerAddress address,
        ListConnectionsRequest request,
        CancellationToken cancellationToken)
    {
        var (listed, hidden) = (new List<ListedConnection>(), 0);
        try
        {
            do
            {
                var page = await access
                    .CallAsync<ListConnectionsRequest, ListConnectionsResponse>(address, request, cancellationToken)
                    .WaitAsync(Timeout, access.Time, cancellationToken).ConfigureAwait(false);
                listed.AddRange(page.Connections);
                (hidden, request) = (hidden + page.Hidden, request with { After = page.Next });
            }
            while (request.After != 0);
            return new(broker, listed, hidden, null);
        }
        catch (ClusterLogException error) when (error.Code is not (ErrorCode.AccessDenied or ErrorCode.QuotaExceeded))
        {
            return new(broker, [], 0, error);
        }
        catch (TimeoutException)
        {
            var message = $"It did not answer within {Timeout.TotalSeconds} s.";
            return new(broker, [], 0, new(ErrorCode.RequestTimedOut, message));
        }
    }

    private static string ReasonOf(ClusterLogException error) =>
        error.Code is ErrorCode.UnknownApi or ErrorCode.UnsupportedVersion
            ? "Its version cannot list connections."
            : error.Message;

    private static ConnectionDescription Describe(BrokerId broker, ListedConnection one) => new()
    {
        Id = one.Id,
        Broker = broker,
        Protocol = Enum.IsDefined(one.Protocol) ? one.Protocol : ConnectionProtocol.Unknown,
        User = one.User,
        Tenant = OrNull(one.Tenant),
        ClientName = OrNull(one.ClientName),
        Software = OrNull(one.Software),
        Address = one.Address,
        IsEncrypted = one.IsEncrypted,
        Age = TimeSpan.FromMilliseconds(one.AgeMs),
        BytesIn = one.BytesIn,
        BytesOut = one.BytesOut,
        BytesInPerSecond = one.BytesInPerSecond,
        BytesOutPerSecond = one.BytesOutPerSecond,
        Uses =
        [
            .. one.Uses.Select(Describe).OrderBy(static use => use.Role)
                .ThenBy(static use => use.Topic, StringComparer.Ordinal),
        ],
        HasMoreUses = one.HasMoreUses,
    };

    private static ConnectionUse Describe(ResourceUse use) => new(
        Enum.IsDefined(use.Role) ? use.Role : ConnectionRole.Unknown,
        use.Topic,
        OrNull(use.Subscription),
        OrNull(use.Group));

    private static string? OrNull(string text) => text.Length > 0 ? text : null;

    /// <summary>A broker's connections, or why it gave none.</summary>
    internal sealed record Answer(
        BrokerId Broker, IReadOnlyList<ListedConnection> Listed, int Hidden, ClusterLogException? Error);
}
