using System.Text.RegularExpressions;
using ClusterLog.Amqp.Topology;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Amqp.Policies;

/// <summary>Lets a request wait for <see cref="PolicyJob"/>, so that the next message sees the policy.</summary>
internal static class PolicyWaits
{
    /// <summary>For one queue or exchange. The job keeps trying after that, and logs why it fails.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    /// <summary>Waits for one queue or exchange, or for all of the virtual host if there is no target.</summary>
    /// <returns>False if one of them still lacks its policy.</returns>
    public static async Task<bool> WaitForPoliciesAsync(
        this VirtualHost host, CatalogKey? target, CancellationToken cancellationToken)
    {
        var (broker, scope) = (host.Broker, PolicyEntries.ScopeOfHost(host.Name));
        if (PolicySet.Of(broker.Catalog, scope) is not { } first)
        {
            return true;
        }

        // The job cannot run without that user.
        if (PolicySet.AuthorOf(broker, first.Version) is null)
        {
            return false;
        }

        try
        {
            var all = new PolicyPlanner(broker, first);
            var keys = target is { } one ? [one] : all.Targets(broker.Catalog).Where(key => !all.IsMirrored(key));
            foreach (var key in keys)
            {
                using var timeout = new CancellationTokenSource(WaitMax, broker.Clock);
                using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
                await host.UntilAsync(() => IsSettled(broker.Catalog, key), either.Token);
            }

            return true;
        }
        catch (Exception error) when (error is OperationCanceledException or RegexMatchTimeoutException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }

        bool IsSettled(CatalogSnapshot catalog, CatalogKey key) =>
            PolicySet.Of(catalog, scope) is not { } policies
            || new PolicyPlanner(broker, policies).Plan(catalog, key) is null;
    }
}
