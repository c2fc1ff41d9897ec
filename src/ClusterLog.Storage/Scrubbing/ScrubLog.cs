using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Storage.Scrubbing;

internal static partial class ScrubLog
{
    [LoggerMessage(3320, LogLevel.Error, "The background scrub found corruption in {Partition}")]
    public static partial void DamageFound(ILogger logger, Exception damage, GroupId Group, string partition);

    [LoggerMessage(3321, LogLevel.Warning, "The index {Path} is corrupt or missing; rebuilding it")]
    public static partial void IndexBuiltAgain(ILogger logger, string path);

    [LoggerMessage(3322, LogLevel.Warning,
        "The checkpoint of {Partition} at index {Index} is corrupt but not needed; moving it aside")]
    public static partial void CheckpointDropped(
        ILogger logger, Exception damage, GroupId Group, string partition, LogIndex index);

    [LoggerMessage(3323, LogLevel.Debug, "The background scrub verified all segments and checkpoints in {Duration}")]
    public static partial void PassEnded(ILogger logger, TimeSpan duration);
}
