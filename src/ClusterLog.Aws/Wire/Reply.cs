using System.Buffers;

namespace ClusterLog.Aws.Wire;

/// <summary>
/// A structure or map in a response, with the JSON protocol's names. A value is a string, UTF-8 text as <c>ReadOnlyMemory&lt;byte&gt;</c>,
/// a long, a bool, a reply or a sequence of those. Kinesis also has a <see cref="Blob"/> and a DateTimeOffset.
/// Nulls are omitted.
/// </summary>
internal sealed class Reply
{
    public List<(string Name, object Value)> Members { get; } = [];

    public bool IsMap { get; private init; }

    public object? this[string name]
    {
        set
        {
            if (value is not null)
            {
                Members.Add((name, value));
            }
        }
    }

    /// <summary>Null if empty, because AWS omits empty maps.</summary>
    public static Reply? Map<T>(IEnumerable<KeyValuePair<string, T>> entries)
    {
        var map = new Reply { IsMap = true };
        foreach (var (name, value) in entries)
        {
            map[name] = value;
        }

        return map.Members.Count > 0 ? map : null;
    }

    public ReadOnlyMemory<byte> ToJson()
    {
        var buffer = new ArrayBufferWriter<byte>();
        JsonReply.Write(buffer, this);
        return buffer.WrittenMemory;
    }
}
