using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Replication.Peers;

/// <summary>A request or response between brokers. <see cref="WireRecordAttribute"/> generates the members.</summary>
internal interface IPeerMessage<out TSelf>
{
    static abstract TSelf ReadFields(ref WireReader reader, int count);

    int CountFields();

    void WriteFields(ref WireWriter writer);
}

/// <summary>Encodes a request as <c>[kind, field ...]</c>, and a response, without a kind, as its fields.</summary>
internal static class PeerMessage
{
    public static ReadOnlyMemory<byte> Encode<T>(T message, int? kind = null)
        where T : IPeerMessage<T>
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(message.CountFields() + (kind is null ? 0 : 1));
        if (kind is { } number)
        {
            writer.Write(number);
        }

        message.WriteFields(ref writer);
        writer.Flush();
        return output.WrittenMemory;
    }

    /// <summary>Returns null if the bytes are malformed or of another kind.</summary>
    public static T? Decode<T>(ReadOnlyMemory<byte> bytes, int? kind = null)
        where T : class, IPeerMessage<T>
    {
        var reader = new WireReader(bytes);
        var count = reader.ReadArrayHeader();
        if (kind is not null && reader.ReadInt32() != kind)
        {
            return null;
        }

        var message = T.ReadFields(ref reader, kind is null ? count : count - 1);
        return reader.Ok ? message : null;
    }
}
