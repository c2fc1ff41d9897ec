using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One server message of a SASL exchange.</summary>
/// <remarks>
/// <code>
/// data        bin
/// user        str  who has logged in; empty while the exchange continues
/// lifetimeMs  i64  time until the login expires; 0 if it does not
/// </code>
/// </remarks>
internal sealed record AuthenticateResponse(ReadOnlySequence<byte> Data, string User, long LifetimeMs) : IWireFields<AuthenticateResponse>
{
    public static int FieldCount => 3;

    public static AuthenticateResponse Read(ref WireReader reader) => new(reader.ReadBinary(), reader.ReadString(), reader.ReadInt64());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.WriteBinary(Data);
        writer.Write(User);
        writer.Write(LifetimeMs);
    }
}
