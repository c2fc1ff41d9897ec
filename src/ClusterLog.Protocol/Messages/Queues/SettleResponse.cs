using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What has become of each item.</summary>
/// <remarks>
/// <code>
/// errors    array of int  in the order of the items; 0 = done
/// outdated  array of int  appended; the indexes of acks with LeaseLost whose records are still in the queue
/// </code>
/// </remarks>
internal sealed record SettleResponse(IReadOnlyList<ErrorCode> Errors) : IWireFields<SettleResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <summary>Tells an outdated token from a repeated ack, whose records are gone. Ascending.</summary>
    public IReadOnlyList<int> Outdated { get; init; } = [];

    /// <inheritdoc/>
    public int AppendedFieldCount => Outdated.Count > 0 ? 1 : 0;

    /// <inheritdoc/>
    public static SettleResponse Read(ref WireReader reader) => new(WireList.ReadErrors(ref reader));

    /// <inheritdoc/>
    public static SettleResponse ReadAppended(SettleResponse fields, ref WireReader reader, ref int left)
    {
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { Outdated = WireList.ReadInts(ref reader) };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.WriteErrors(ref writer, Errors);
        if (Outdated.Count > 0)
        {
            WireList.WriteInts(ref writer, Outdated);
        }
    }
}
