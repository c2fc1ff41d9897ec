using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One broker in a cluster status.</summary>
/// <remarks>
/// <code>
/// id           int   1 or higher
/// host         str   where clients reach it
/// port         int
/// peerAddress  str   host:port for brokers
/// httpAddress  str   host:port for health and metrics
/// connected    bool  whether the answering broker is connected to it; true for itself
/// rack         str   appended; what it shares its fate with, empty where its settings do not say
/// isDraining   bool  appended; it is to leave: nothing new is placed on it, and what it holds moves away
/// </code>
/// </remarks>
internal sealed record StatusBroker(
    int Id, string Host, int Port, string PeerAddress, string HttpAddress, bool Connected)
    : IWireFields<StatusBroker>
{
    /// <inheritdoc/>
    public static int FieldCount => 6;

    /// <summary>What it shares its fate with; empty where its settings do not say.</summary>
    public string Rack { get; init; } = string.Empty;

    /// <summary>Whether it is to leave.</summary>
    public bool IsDraining { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => Rack.Length > 0 || IsDraining ? 2 : 0;

    /// <inheritdoc/>
    public static StatusBroker Read(ref WireReader reader) => new(
        reader.ReadInt32(),
        reader.ReadString(),
        reader.ReadInt32(),
        reader.ReadString(),
        reader.ReadString(),
        reader.ReadBoolean());

    /// <inheritdoc/>
    public static StatusBroker ReadAppended(StatusBroker fields, ref WireReader reader, ref int left)
    {
        if (left < 2)
        {
            return fields;
        }

        left -= 2;
        return fields with { Rack = reader.ReadString(), IsDraining = reader.ReadBoolean() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Id);
        writer.Write(Host);
        writer.Write(Port);
        writer.Write(PeerAddress);
        writer.Write(HttpAddress);
        writer.Write(Connected);
        if (AppendedFieldCount > 0)
        {
            writer.Write(Rack);
            writer.Write(IsDraining);
        }
    }
}
