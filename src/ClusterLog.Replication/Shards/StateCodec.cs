using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Replication.Shards;

/// <summary>A state in a checkpoint or a snapshot: a <see cref="StateEnvelope"/> around one record.</summary>
internal static class StateCodec
{
    public static ReadOnlyMemory<byte> Encode<T>(T stored, byte kind, byte version)
        where T : IWireFields<T>
    {
        var output = new StateWriter();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(stored.CountFields());
        stored.WriteFields(ref writer);
        writer.Flush();
        return output.Seal(kind, version);
    }

    /// <exception cref="InvalidDataException">The reader has failed, or has not reached the end.</exception>
    public static void RequireEnd(ref WireReader reader, string what)
    {
        if (reader.Ok && !reader.End)
        {
            reader.Fail($"the end of the {what}", $"{reader.Remaining} more bytes");
        }

        if (!reader.Ok)
        {
            throw new InvalidDataException($"The captured {what} cannot be read. {reader.Error}");
        }
    }

    public static void RequireDistinct<T>(ref WireReader reader, string what, IEnumerable<T> keys)
    {
        HashSet<T> seen = [];
        foreach (var key in keys)
        {
            if (!seen.Add(key))
            {
                reader.Fail($"each {what} once", key is string ? $"'{key}' twice" : $"{what} {key} twice");
                return;
            }
        }
    }
}
