using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Accounts;

/// <summary>Log messages about the admin account: ids 4740 to 4749.</summary>
internal static partial class AccountsLog
{
    [LoggerMessage(4740, LogLevel.Information, "Created the cluster's first admin; {Path} is no longer read")]
    public static partial void AdminBootstrapped(this ILogger logger, string path);

    [LoggerMessage(4741, LogLevel.Warning, "The password of user 'admin' was reset from {Path}")]
    public static partial void AdminReset(this ILogger logger, string path);

    [LoggerMessage(4742, LogLevel.Information, "The admin password in {Path} is not applied yet: {Reason}")]
    public static partial void AdminPending(this ILogger logger, string path, string reason);
}
