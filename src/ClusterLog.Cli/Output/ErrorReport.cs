using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Output;

/// <summary>What went wrong, and what the user can do about it.</summary>
/// <param name="Code">A name to search for: that of an error code, or of a kind of failure of the command itself; null
/// where the message says it all.</param>
/// <param name="Message">Whole sentences.</param>
/// <param name="Hint">What to try; null when nothing general can be said.</param>
internal sealed record ErrorReport(string? Code, string Message, string? Hint)
{
    private const string StatusHint = "See `clusterlog cluster status`.";

    /// <summary>A report with the hint of the exception's code.</summary>
    public static ErrorReport Of(ClusterLogException exception, string? message = null) =>
        new(exception.Code.ToString(), message ?? exception.Message, HintFor(exception));

    /// <summary>A report for records that a producer gave up on.</summary>
    public static ErrorReport OfDelivery(ClusterLogException exception, string message)
    {
        var report = Of(exception, message);
        return exception.Code == ErrorCode.RequestTimedOut && report.Hint == StatusHint
            ? report with { Hint = $"{StatusHint} --delivery-timeout sets how long records are retried." }
            : report;
    }

    private static string? HintFor(ClusterLogException exception) => exception.Code switch
    {
        ErrorCode.RequestTimedOut
            when exception.InnerException is ClusterLogException { Code: ErrorCode.StorageFull } full => HintFor(full),
        ErrorCode.UnknownTopic => "See `clusterlog topic list`, or create it: `clusterlog topic create NAME`.",
        ErrorCode.UnknownPartition => "See `clusterlog topic describe NAME`.",
        ErrorCode.TopicAlreadyExists => "See `clusterlog topic describe NAME`.",
        ErrorCode.UnknownConnection => "See `clusterlog connection list`.",
        ErrorCode.UnknownGroup => "See `clusterlog group list`.",
        ErrorCode.GroupNotEmpty => "Stop its consumers first: `clusterlog group describe NAME` shows them.",
        ErrorCode.UnknownSubscription =>
            "See `clusterlog subscription list` or `clusterlog queue list`. A queue in a virtual host needs --vhost.",
        ErrorCode.SubscriptionAlreadyExists => "See `clusterlog subscription describe NAME`.",
        ErrorCode.UnknownSubject => "See `clusterlog schema list`.",
        ErrorCode.UnknownSchemaVersion => "See `clusterlog schema versions SUBJECT`.",
        ErrorCode.IncompatibleSchema => "`clusterlog schema check` lists the reasons.",
        ErrorCode.UnknownLink => "See `clusterlog link list`.",
        ErrorCode.LinkAlreadyExists or ErrorCode.InvalidLinkState => "See `clusterlog link describe NAME`.",
        ErrorCode.UnknownTenant => "See `clusterlog tenant list`.",
        ErrorCode.TenantAlreadyExists or ErrorCode.TenantLimitExceeded => "See `clusterlog tenant describe NAME`.",
        ErrorCode.InvalidReplicaCount => "Each replica needs its own active broker; see `clusterlog broker list`.",
        ErrorCode.BrokerNotEmpty =>
            "Run `clusterlog broker drain ID`. It finishes only if other brokers can take the replicas, "
            + "so you may need to add one.",
        ErrorCode.OffsetOutOfRange => "See `clusterlog topic describe NAME` for the valid offsets.",
        ErrorCode.RecordTooLarge =>
            "Send smaller records, or raise the topic's max.record.bytes, which can be up to 17MiB.",
        ErrorCode.SchemaViolation => "The topic validates schemas; see `clusterlog topic describe NAME`.",
        ErrorCode.FrameTooLarge => "Lower --batch-bytes.",
        ErrorCode.StorageFull => "Free disk space on the broker; writes then resume automatically.",
        _ when exception.IsUnanswered =>
            "Check that the brokers are running and that --bootstrap or CLUSTERLOG_BOOTSTRAP is correct, "
            + "or raise --timeout.",
        ErrorCode.NotLeader or ErrorCode.StorageFailed or ErrorCode.RequestTimedOut or ErrorCode.LeaderNotAvailable
            or ErrorCode.MetadataNotAvailable => StatusHint,
        ErrorCode.UnsupportedVersion or ErrorCode.UnknownApi =>
            "Compare the broker's version with `clusterlog --version`.",
        _ when exception.IsTransient => "This error is transient; try again.",
        _ => null,
    };
}
