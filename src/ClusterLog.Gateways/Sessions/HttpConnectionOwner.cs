using System.Collections.Immutable;
using ClusterLog.Protocol.Tracking;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterLog.Gateways.Sessions;

/// <summary>
/// Presents an HTTP connection to the connection registry, as that of its latest request's user. Thread safe: HTTP/2
/// requests overlap.
/// </summary>
internal sealed class HttpConnectionOwner(IConnectionLifetimeFeature lifetime, RecentUses uses) : IConnectionOwner
{
    private volatile Client? _client;
    private ImmutableList<ResourceUse> _open = [];

    public ClientIdentity? Identity => _client is { } client ? new(client.User, "", client.Agent) : null;

    public IEnumerable<ResourceUse> OpenUses => Volatile.Read(ref _open).Distinct();

    /// <summary>Lists the request's connection under a user. Null if its listener tracks no connections.</summary>
    public static HttpConnectionOwner? Identify(HttpContext context, string user)
    {
        if (context.Features.Get<TrackedConnection>() is not { } tracked)
        {
            return null;
        }

        lock (tracked)
        {
            tracked.Owner ??= new HttpConnectionOwner(
                context.Features.GetRequiredFeature<IConnectionLifetimeFeature>(), tracked.Uses);
        }

        var owner = (HttpConnectionOwner)tracked.Owner;
        if (owner._client?.User != user)
        {
            // A proxy's connection carries the requests of many users.
            tracked.Uses.Clear();
        }

        owner._client = new(user, context.Request.Headers.UserAgent.ToString());
        return owner;
    }

    public void Record(ResourceUse use) => uses.Record(use);

    /// <summary>Lists a use for as long as the request runs, and records it when the request ends.</summary>
    public void Hold(HttpResponse response, ResourceUse use)
    {
        ImmutableInterlocked.Update(ref _open, open => open.Add(use));
        response.OnCompleted(() =>
        {
            Record(use);
            ImmutableInterlocked.Update(ref _open, open => open.Remove(use));
            return Task.CompletedTask;
        });
    }

    public void Close(string reason) => lifetime.Abort();

    private sealed record Client(string User, string Agent);
}
