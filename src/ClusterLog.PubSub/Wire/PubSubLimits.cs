using ClusterLog.Protocol.Tracking;

namespace ClusterLog.PubSub.Wire;

/// <summary>The gateway's limits. Those on messages and resources are Google's.</summary>
internal static class PubSubLimits
{
    /// <summary>Holds 10 MiB of data with its attributes.</summary>
    public const int PublishBytesMax = (10 << 20) + (256 << 10);

    /// <summary>For every other request.</summary>
    public const int RequestBytesMax = 1 << 20;

    /// <summary>Of one publish request, and of one response.</summary>
    public const int MessagesMax = 1_000;

    public const int AttributesMax = 100;
    public const int AttributeKeyBytesMax = 256;
    public const int AttributeValueBytesMax = 1_024;
    public const int OrderingKeyBytesMax = 1_024;
    public const int FilterBytesMax = 256;
    public const int LabelsMax = 64;
    public const int AckDeadlineSecondsMax = 600;

    /// <summary>
    /// Publish requests in progress on one broker. Other unary requests have a quarter of this, and so do streams.
    /// </summary>
    public static readonly MemoryShare RequestMemory = new(128 << 20, BytesMin: 64 << 20);

    /// <summary>Large responses being sent by one broker. Beyond it, responses are small.</summary>
    public static readonly MemoryShare ResponseMemory = new(128 << 20, BytesMin: 24 << 20);

    /// <summary>Open StreamingPull calls on one broker.</summary>
    public const int StreamsMax = 10_000;

    /// <summary>Outstanding messages of a stream with flow control, whatever the client asks for.</summary>
    public const int OutstandingMax = 100_000;
}
