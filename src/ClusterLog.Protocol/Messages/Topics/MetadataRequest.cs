using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Asks for the brokers, and for all topics, those named, or those of a subscription. Any broker answers from what it has applied
/// of the metadata log.
/// </summary>
/// <remarks>
/// <code>
/// topics        array of str, or nil  the topics asked for; nil = all
/// subscription  str                   appended; only topics of this subscription, or such as these patterns describe
/// </code>
/// </remarks>
internal sealed record MetadataRequest(IReadOnlyList<string>? Topics) : IRequest<MetadataRequest, MetadataResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.Metadata;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <summary>A subscription's name, or patterns that one could be to; empty for neither.</summary>
    public string Subscription { get; init; } = string.Empty;

    /// <inheritdoc/>
    public int AppendedFieldCount => Subscription.Length == 0 ? 0 : 1;

    /// <inheritdoc/>
    public static MetadataRequest Read(ref WireReader reader) =>
        new(reader.TryReadNil() ? null : WireList.ReadStrings(ref reader));

    /// <inheritdoc/>
    public static MetadataRequest ReadAppended(MetadataRequest fields, ref WireReader reader, ref int left)
    {
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { Subscription = reader.ReadString() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        if (Topics is null)
        {
            writer.WriteNil();
        }
        else
        {
            WireList.WriteStrings(ref writer, Topics);
        }

        if (Subscription.Length > 0)
        {
            writer.Write(Subscription);
        }
    }
}
