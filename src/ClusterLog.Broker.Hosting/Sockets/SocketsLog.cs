using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Sockets;

/// <summary>Log messages of the listeners: ids 5180 to 5189.</summary>
internal static partial class SocketsLog
{
    [LoggerMessage(
        5180,
        LogLevel.Warning,
        "Refusing {Listener} connections: the rest of the open-file limit of {Limit} is reserved for storage. Raise it (ulimit -n, LimitNOFILE).")]
    public static partial void RefusedForDescriptors(this ILogger logger, string listener, int limit);

    [LoggerMessage(5181, LogLevel.Warning, "Refusing {Listener} connections: {Setting} ({Limit}) is reached.")]
    public static partial void RefusedForLimit(this ILogger logger, string listener, string setting, int limit);
}
