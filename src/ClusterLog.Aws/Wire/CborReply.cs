using System.Formats.Cbor;
using System.Text;

namespace ClusterLog.Aws.Wire;

/// <summary>Writes a <see cref="Reply"/> as CBOR.</summary>
internal static class CborReply
{
    public static byte[] Encode(Reply reply)
    {
        var writer = new CborWriter(CborConformanceMode.Lax);
        Write(writer, reply);
        return writer.Encode();
    }

    private static void Write(CborWriter writer, object value)
    {
        switch (value)
        {
            case string text:
                writer.WriteTextString(text);
                break;
            case ReadOnlyMemory<byte> utf8:
                writer.WriteTextString(Encoding.UTF8.GetString(utf8.Span));
                break;
            case Blob blob:
                writer.WriteByteString(blob.Bytes.Span);
                break;
            case long number:
                writer.WriteInt64(number);
                break;
            case DateTimeOffset time:
                // The Java SDK reads milliseconds here, where JSON has seconds.
                writer.WriteInt64(time.ToUnixTimeMilliseconds());
                break;
            case bool flag:
                writer.WriteBoolean(flag);
                break;
            case Reply reply:
                writer.WriteStartMap(reply.Members.Count);
                foreach (var (name, member) in reply.Members)
                {
                    writer.WriteTextString(name);
                    Write(writer, member);
                }

                writer.WriteEndMap();
                break;
            default:
                var items = ((IEnumerable<object>)value).ToList();
                writer.WriteStartArray(items.Count);
                items.ForEach(item => Write(writer, item));
                writer.WriteEndArray();
                break;
        }
    }
}
