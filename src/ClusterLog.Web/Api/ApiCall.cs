using ClusterLog.Client;
using ClusterLog.Client.Consuming;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Api;

/// <summary>What every route handler gets: the caller's client, and a token that ends with the request or the session.</summary>
internal sealed record ApiCall(ClientLease Lease, TimeProvider Time, CancellationToken Aborted)
{
    /// <inheritdoc cref="ILocalBroker.WasRecovered"/>
    public bool WasRecovered { get; init; }

    /// <summary>Resolves the queue names of a body or a query. Those of the path are resolved already.</summary>
    public required RequestNames Names { get; init; }

    /// <summary>Counts the large records of the response until it is written.</summary>
    public required LargeResponses.Share Memory { get; init; }

    public ClusterLogClient Client => Lease.Client;

    public Admin Admin => Client.Admin;

    public SecurityAdmin Security => Admin.Security;

    public static ValueTask<ApiCall?> BindAsync(HttpContext context) => new(context.Features.Get<ApiCall>());

    private DateTimeOffset ClusterNow => Lease.Client.Options.TimeProvider.GetUtcNow();

    public StartPosition Position(string text) => StartPositionParser.TryParse(text, ClusterNow, out var position)
        ? position
        : throw new ArgumentException(
            $"'{PrintableText.Shorten(text)}' is not a position. Expected {StartPositionParser.Expected}.");
}
