using System.Buffers;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>The bytes of a table as text.</summary>
internal static class QueueTableHex
{
    public static string Of(QueueTable table)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        QueueTableCodec.Write(ref writer, table);
        writer.Flush();
        return Convert.ToHexStringLower(output.WrittenSpan);
    }

    public static QueueTable Read(string hex, long startOffset, out string? error)
    {
        var reader = new WireReader(Convert.FromHexString(hex));
        var table = QueueTableCodec.Read(ref reader, startOffset);
        error = reader.Error;
        return table;
    }
}
