using System.Collections.Concurrent;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Redis.Wire;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Redis.Sessions;

/// <summary>What a broker's Redis connections share. Thread safe.</summary>
/// <param name="Services">Finds the singletons of a family of commands.</param>
internal sealed record RedisGateway(
    RedisOptions Options,
    GatewayOptions Shared,
    MemoryBudget Budget,
    CommandTable Commands,
    Callers Callers,
    ILocalBroker Broker,
    TimeProvider Time,
    IServiceProvider Services,
    ILogger<RedisGateway> Logger)
{
    private long _lastId;

    /// <summary>This broker's connections, by id.</summary>
    public ConcurrentDictionary<long, RedisSession> Sessions { get; } = new();

    public long StartedAt { get; } = Time.GetTimestamp();

    public long NextId() => Interlocked.Increment(ref _lastId);
}
