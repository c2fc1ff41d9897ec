using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Protocol.Channels;

/// <summary>The limits of channels. Those on memory apply to each broker.</summary>
internal static class ChannelLimits
{
    public const int NameBytesMax = 1024;

    public const int MessageBytesMax = 4 << 20;

    /// <summary>The messages, channels or patterns in one request or response.</summary>
    public const int ItemsMax = 1000;

    /// <summary>The messages that wait for one subscriber. Beyond this it is dropped.</summary>
    public const int SubscriberBacklogBytesMax = 32 << 20;

    /// <summary>The messages that wait for all subscribers. Beyond this the slowest are dropped.</summary>
    public static readonly MemoryShare Backlog = new(128 << 20, BytesMin: 32 << 20);

    /// <summary>All subscribers with their channels and patterns. One tenant may use a quarter.</summary>
    public static readonly MemoryShare Subscriptions = new(128 << 20, BytesMin: 16 << 20);

    /// <summary>Why a name or message is too large; null if neither is.</summary>
    public static (ErrorCode Code, string Message)? Refuse(int nameBytes, int messageBytes = 0) =>
        nameBytes > NameBytesMax
            ? (ErrorCode.InvalidArgument, $"A channel or pattern has at most {NameBytesMax} bytes; found {nameBytes}.")
        : messageBytes > MessageBytesMax
            ? (ErrorCode.RecordTooLarge, $"A message has at most {MessageBytesMax} bytes; found {messageBytes}.")
        : null;
}
