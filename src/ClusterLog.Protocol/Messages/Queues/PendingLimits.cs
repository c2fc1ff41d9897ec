namespace ClusterLog.Protocol.Messages;

/// <summary>The limits of requests about pending records.</summary>
internal static class PendingLimits
{
    /// <summary>The most records that one request names or returns. No list of a request may be longer.</summary>
    public const int RecordsPerRequestMax = 10_000;

    /// <summary>The longest name of a consumer, as UTF-8.</summary>
    public const int ConsumerNameBytesMax = 256;
}
