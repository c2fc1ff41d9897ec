using System.Buffers;
using System.Text.Json;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Aws.Wire;

/// <summary>
/// A structure or map in a response, with the JSON protocol's names. A value is a string, UTF-8 text as <c>ReadOnlyMemory&lt;byte&gt;</c>,
/// a long, a bool, a reply or a sequence of those. Nulls are omitted.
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
        using (var json = new Utf8JsonWriter(buffer, JsonText.WriterOptions))
        {
            Write(json, this);
        }

        return buffer.WrittenMemory;
    }

    private static void Write(Utf8JsonWriter json, object value)
    {
        switch (value)
        {
            case string text:
                json.WriteStringValue(text);
                break;
            case ReadOnlyMemory<byte> utf8:
                json.WriteStringValue(utf8.Span);
                break;
            case long number:
                json.WriteNumberValue(number);
                break;
            case bool flag:
                json.WriteBooleanValue(flag);
                break;
            case Reply reply:
                json.WriteStartObject();
                foreach (var (name, member) in reply.Members)
                {
                    json.WritePropertyName(name);
                    Write(json, member);
                }

                json.WriteEndObject();
                break;
            default:
                json.WriteStartArray();
                foreach (var item in (IEnumerable<object>)value)
                {
                    Write(json, item);
                }

                json.WriteEndArray();
                break;
        }
    }
}
