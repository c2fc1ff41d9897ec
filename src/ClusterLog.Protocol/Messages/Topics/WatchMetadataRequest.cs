using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Asks for what has changed since an earlier answer of the same broker, which holds this one back until something has. A
/// connection has one that is held: the next that is to be ends it.
/// </summary>
/// <remarks>
/// <code>
/// source     i64                   of this broker's last answer; 0 = there was none
/// since      i64                   the version of that answer
/// topics     array of str, or nil  those that the last answer was about too; nil = all there are
/// newTopics  array of str          further ones, of which everything is told at once
/// maxWaitMs  int                   how long the answer may be held back while nothing changes
/// </code>
/// </remarks>
internal sealed record WatchMetadataRequest(
    long Source, long Since, IReadOnlyList<string>? Topics, IReadOnlyList<string> NewTopics, int MaxWaitMs)
    : IRequest<WatchMetadataRequest, WatchMetadataResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.WatchMetadata;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <inheritdoc/>
    public static WatchMetadataRequest Read(ref WireReader reader) => new(
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.TryReadNil() ? null : WireList.ReadStrings(ref reader),
        WireList.ReadStrings(ref reader),
        reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Source);
        writer.Write(Since);
        if (Topics is null)
        {
            writer.WriteNil();
        }
        else
        {
            WireList.WriteStrings(ref writer, Topics);
        }

        WireList.WriteStrings(ref writer, NewTopics);
        writer.Write(MaxWaitMs);
    }
}
