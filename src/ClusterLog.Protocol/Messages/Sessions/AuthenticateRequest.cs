using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One client message of a SASL exchange.</summary>
/// <remarks>
/// <code>
/// mechanism  str  starts an exchange; empty continues one
/// data       bin
/// </code>
/// </remarks>
internal sealed record AuthenticateRequest(string Mechanism, ReadOnlySequence<byte> Data)
    : IRequest<AuthenticateRequest, AuthenticateResponse>
{
    public static ApiKey Api => ApiKey.Authenticate;

    public static short Version => 1;

    public static int FieldCount => 2;

    public static AuthenticateRequest Read(ref WireReader reader) => new(reader.ReadString(), reader.ReadBinary());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Mechanism);
        writer.WriteBinary(Data);
    }
}
