using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists or removes a subscription's dead letters in one <see cref="LetterPlace"/>.</summary>
/// <remarks>
/// <code>
/// subscription  str
/// topic         str
/// from          i64                   the first offset to list
/// skipsLeased   bool                  leave out letters that a consumer holds
/// remove        array of LetterRange  ascending; if not empty, nothing is listed
/// </code>
/// </remarks>
internal sealed record DeadLettersRequest(
    string Subscription, string Topic, long From, bool SkipsLeased, IReadOnlyList<LetterRange> Remove)
    : IRequest<DeadLettersRequest, DeadLettersResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.DeadLetters;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <inheritdoc/>
    public static DeadLettersRequest Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadString(),
        reader.ReadInt64(),
        reader.ReadBoolean(),
        WireList.Read<LetterRange>(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Subscription);
        writer.Write(Topic);
        writer.Write(From);
        writer.Write(SkipsLeased);
        WireList.Write(ref writer, frame, Remove);
    }
}
