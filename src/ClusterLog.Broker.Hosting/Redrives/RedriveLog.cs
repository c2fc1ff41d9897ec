using ClusterLog.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Redrives;

/// <summary>What redrive jobs log.</summary>
internal static partial class RedriveLog
{
    [LoggerMessage(4930, LogLevel.Information,
        "Redrive job {Id} of '{Subscription}': {StateText}; dead letters redriven: {Redriven}")]
    public static partial void RedriveChanged(
        this ILogger logger, string id, string subscription, RedriveState State, string stateText, long redriven);

    [LoggerMessage(
        4931, LogLevel.Warning, "Redrive job {Id} of '{Subscription}' could not record its progress: {Reason}")]
    public static partial void RedriveNotSaved(this ILogger logger, string id, string subscription, string reason);

    [LoggerMessage(4932, LogLevel.Error, "Redrive job {Id} of '{Subscription}' failed unexpectedly")]
    public static partial void RedriveCrashed(this ILogger logger, string id, string subscription, Exception error);
}
