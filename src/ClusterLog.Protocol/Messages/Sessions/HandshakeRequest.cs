using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Opens a connection. It must be the first request; its API stays at version 1 for ever, so that any client and
/// broker can agree on the versions of the rest.
/// </summary>
/// <remarks>
/// <code>
/// clientName     str  what the client is, for the broker's logs
/// clientVersion  str  its version, for the same
/// wantsIds       bool appended
/// </code>
/// </remarks>
internal sealed record HandshakeRequest(
    string ClientName, string ClientVersion)
    : IRequest<HandshakeRequest, HandshakeResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.Handshake;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <summary>Whether responses carry cluster and topic ids, and the broker's time. Opt-in, because some clients accept no extra fields.</summary>
    public bool WantsIds { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => WantsIds ? 1 : 0;

    /// <inheritdoc/>
    public static HandshakeRequest Read(ref WireReader reader) => new(reader.ReadString(), reader.ReadString());

    /// <inheritdoc/>
    public static HandshakeRequest ReadAppended(HandshakeRequest fields, ref WireReader reader, ref int left)
    {
        if (left < 1)
        {
            return fields;
        }

        left -= 1;
        return fields with { WantsIds = reader.ReadBoolean() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(ClientName);
        writer.Write(ClientVersion);
        if (WantsIds)
        {
            writer.Write(WantsIds);
        }
    }
}
