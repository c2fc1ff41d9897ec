using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace ClusterLog.Aws.Wire;

/// <summary>
/// Writes a <see cref="Reply"/> as JSON. It escapes only what JSON requires, and U+FFFE and U+FFFF, which an SQS body
/// cannot hold. Every encoder of Utf8JsonWriter escapes more, which triples the size of emoji.
/// </summary>
internal static class JsonReply
{
    private const int StackBytesMax = 512;

    /// <summary>The first byte of U+FFFE and U+FFFF, and of other characters.</summary>
    private const byte NoncharacterLead = 0xEF;

    private static readonly SearchValues<byte> Special = SearchValues.Create(
        [.. Enumerable.Range(0, 32).Select(static c => (byte)c), (byte)'"', (byte)'\\', NoncharacterLead]);

    public static void Write(ArrayBufferWriter<byte> output, object value)
    {
        switch (value)
        {
            case string text:
                WriteText(output, text);
                break;
            case ReadOnlyMemory<byte> utf8:
                WriteText(output, utf8.Span);
                break;
            case long number:
                Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture), output);
                break;
            case DateTimeOffset time:
                var seconds = time.ToUnixTimeMilliseconds() / 1000m;
                Encoding.UTF8.GetBytes(seconds.ToString(CultureInfo.InvariantCulture), output);
                break;
            case Blob blob:
                WriteBase64(output, blob.Bytes.Span);
                break;
            case bool flag:
                output.Write(flag ? "true"u8 : "false"u8);
                break;
            case Reply reply:
                WriteObject(output, reply);
                break;
            default:
                WriteArray(output, (IEnumerable<object>)value);
                break;
        }
    }

    private static void WriteBase64(ArrayBufferWriter<byte> output, ReadOnlySpan<byte> bytes)
    {
        output.Write("\""u8);
        var room = output.GetSpan(Base64.GetMaxEncodedToUtf8Length(bytes.Length));
        Base64.EncodeToUtf8(bytes, room, out _, out var length);
        output.Advance(length);
        output.Write("\""u8);
    }

    private static void WriteObject(ArrayBufferWriter<byte> output, Reply reply)
    {
        output.Write("{"u8);
        var separator = ""u8;
        foreach (var (name, member) in reply.Members)
        {
            output.Write(separator);
            WriteText(output, name);
            output.Write(":"u8);
            Write(output, member);
            separator = ","u8;
        }

        output.Write("}"u8);
    }

    private static void WriteArray(ArrayBufferWriter<byte> output, IEnumerable<object> items)
    {
        output.Write("["u8);
        var separator = ""u8;
        foreach (var item in items)
        {
            output.Write(separator);
            Write(output, item);
            separator = ","u8;
        }

        output.Write("]"u8);
    }

    private static void WriteText(ArrayBufferWriter<byte> output, string text)
    {
        Span<byte> utf8 = stackalloc byte[StackBytesMax];
        if (Encoding.UTF8.TryGetBytes(text, utf8, out var length))
        {
            WriteText(output, utf8[..length]);
            return;
        }

        WriteText(output, Encoding.UTF8.GetBytes(text).AsSpan());
    }

    private static void WriteText(ArrayBufferWriter<byte> output, ReadOnlySpan<byte> text)
    {
        output.Write("\""u8);
        while (text.IndexOfAny(Special) is >= 0 and var at)
        {
            output.Write(text[..at]);
            text = text[(at + WriteSpecial(output, text[at..]))..];
        }

        output.Write(text);
        output.Write("\""u8);
    }

    /// <summary>Returns the number of bytes that it consumed.</summary>
    private static int WriteSpecial(ArrayBufferWriter<byte> output, ReadOnlySpan<byte> text)
    {
        if (text is [NoncharacterLead, 0xBF, 0xBE or 0xBF, ..])
        {
            output.Write(text[2] == 0xBE ? "\\uFFFE"u8 : "\\uFFFF"u8);
            return 3;
        }

        var escaped = (char)text[0] switch
        {
            '"' => "\\\""u8,
            '\\' => "\\\\"u8,
            '\b' => "\\b"u8,
            '\f' => "\\f"u8,
            '\n' => "\\n"u8,
            '\r' => "\\r"u8,
            '\t' => "\\t"u8,
            < ' ' => text[0] < 16 ? "\\u000"u8 : "\\u001"u8,
            _ => text[..1],
        };
        output.Write(escaped);
        if (escaped.StartsWith("\\u"u8))
        {
            output.Write("0123456789ABCDEF"u8.Slice(text[0] % 16, 1));
        }

        return 1;
    }
}
