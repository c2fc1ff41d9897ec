using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Services;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>What another assembly adds to a broker.</summary>
/// <param name="Register">Runs before the listeners open, and returns rows for the <see cref="ApiTable"/>.</param>
internal sealed record BrokerFeature(Func<ClientServices, IEnumerable<ApiRoute>> Register)
{
    /// <summary>Creates its background work, which can append to the partitions of any broker.</summary>
    public Func<ClientServices, LetterBox, DeadLetterCourier, ILoggerFactory, IFeatureJob>? CreateJob { get; init; }
}

/// <summary>Background work that starts after the broker's listeners, and stops before them.</summary>
internal interface IFeatureJob : IAsyncDisposable
{
    void Start();
}
