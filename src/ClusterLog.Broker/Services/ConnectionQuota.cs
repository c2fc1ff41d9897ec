using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Quotas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Services;

/// <summary>One connection, of any protocol, in its user's count on this broker. Thread safe.</summary>
internal sealed partial class ConnectionQuota : IDisposable
{
    private const int RetryMs = 2000;

    private readonly UsageTable _table;
    private readonly bool _isCounted;
    private int _isReleased;

    private ConnectionQuota(UsageTable table, UserUsage usage, bool isCounted) =>
        (_table, Usage, _isCounted) = (table, usage, isCounted);

    public UserUsage Usage { get; }

    /// <summary>Counts a connection until the result is disposed.</summary>
    /// <exception cref="BrokerException">The user is at its quota.</exception>
    public static ConnectionQuota Acquire(ClientServices services, string user)
    {
        // An administrator must be able to connect in order to correct a quota.
        var security = services.Metadata.Snapshot.Security;
        var limit = security.IsAdmin(user) ? 0 : security.QuotaOf(user).Connections ?? 0;
        if (services.Usage.TryConnect(user, limit) is { } usage)
        {
            return new(services.Usage, usage, isCounted: true);
        }

        services.Metrics.QuotaExceeded("connections");
        if (services.QuotaWarnings.ShouldLog(user))
        {
            LogRefused(services.Logger, user, limit);
        }

        // Clients that predate logins treat the unknown code QuotaExceeded as permanent.
        throw new BrokerException(
            user == SecurityNames.Anonymous ? ErrorCode.TooManyRequests : ErrorCode.QuotaExceeded,
            $"User:{user} exceeds its quota of {limit} connections on broker {services.Options.BrokerId}.",
            RetryMs);
    }

    /// <summary>Counts a native or Kafka connection, unless a gateway or a job of a broker has opened it.</summary>
    /// <exception cref="BrokerException">The user is at its quota.</exception>
    public static ConnectionQuota Acquire(ClientServices services, Caller caller) => IsInternal(services, caller)
        ? new(services.Usage, services.Usage.ConnectInternal(caller.Principal.Name), isCounted: false)
        : Acquire(services, caller.Principal.Name);

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isReleased, 1) == 0)
        {
            _table.Disconnect(Usage, _isCounted);
        }
    }

    [LoggerMessage(4998, LogLevel.Warning, "Refusing connections: User:{User} is at its quota of {Limit} connections")]
    private static partial void LogRefused(ILogger logger, string user, long limit);

    // Any client can take a gateway's name. That is enough only without logins, where anyone may change quotas too.
    public static bool IsInternal(ClientServices services, Caller caller) => caller.HasTicket
        || (services.Options.Authentication.Mode == AuthenticationMode.Off && caller.ForwardedHost is not null);
}
