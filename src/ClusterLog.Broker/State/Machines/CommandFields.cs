using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Machines;

/// <summary>Field encoding shared by the codecs of partition commands.</summary>
internal static class CommandFields
{
    /// <summary>Encodes a command whose fields are all numbers.</summary>
    public static ReadOnlyMemory<byte> Encode(int kind, params ReadOnlySpan<long> fields)
    {
        var output = new ArrayBufferWriter<byte>(initialCapacity: 24);
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(1 + fields.Length);
        writer.Write(kind);
        foreach (var field in fields)
        {
            writer.Write(field);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    public static long ReadNumber(ref WireReader reader, string what)
    {
        var number = reader.ReadInt64();
        if (reader.Ok && number < 0)
        {
            reader.Fail($"{what} of at least 0", $"{number}");
        }

        return number;
    }
}
