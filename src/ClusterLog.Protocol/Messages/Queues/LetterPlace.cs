using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A topic in whose first partition dead letters of a subscription can wait.</summary>
/// <remarks>
/// <code>
/// topic     str
/// isQueue   bool  the topic's own subscription tracks the letters; else NAME.redrive does
/// isBuffer  bool  brokers forward the letters from here to a dead-letter exchange
/// count     i64   the subscription's letters; -1 unless the answering broker leads and has counted them
/// </code>
/// </remarks>
internal sealed record LetterPlace(string Topic, bool IsQueue, bool IsBuffer, long Count) : IWireFields<LetterPlace>
{
    /// <inheritdoc/>
    public static int FieldCount => 4;

    /// <inheritdoc/>
    public static LetterPlace Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadBoolean(), reader.ReadBoolean(), reader.ReadInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(IsQueue);
        writer.Write(IsBuffer);
        writer.Write(Count);
    }
}
