using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Services.Channels;

/// <summary>The log messages of channels.</summary>
internal static partial class ChannelLog
{
    [LoggerMessage(
        5520,
        LogLevel.Warning,
        "Dropped a slow channel subscriber of user {User} at {Host}: {Bytes} bytes of messages were waiting for it")]
    public static partial void SlowSubscriber(ILogger logger, string user, string host, long bytes);
}
