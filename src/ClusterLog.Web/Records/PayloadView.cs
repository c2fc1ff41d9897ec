using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Records;

/// <summary>Untrusted bytes as text of a bounded length. The note says why the text is cut, or not in the requested format.</summary>
internal sealed record PayloadView(PayloadFormat Format, string Text, string? Note = null)
{
    public const int ParsedBytesMax = 256 << 10;
    public const int CharsMax = 64 << 10;
    public const int HexBytesMax = 8 << 10;
    public const int DepthMax = 32;
    public const int PreviewCharsMax = 160;

    /// <summary>Renders bytes in a format, or in the detected one if none is given or the bytes do not fit it.</summary>
    public static PayloadView Of(ReadOnlyMemory<byte>? payload, PayloadFormat? format = null)
    {
        if (payload is not { } bytes)
        {
            return new(PayloadFormat.Null, "null");
        }

        return format switch
        {
            PayloadFormat.Text => AsText(bytes.Span),
            PayloadFormat.Hex => AsHex(bytes.Span),
            PayloadFormat.Json => AsJson(bytes) ?? Fallback(bytes, "JSON"),
            PayloadFormat.MessagePack => AsMessagePack(bytes) ?? Fallback(bytes, "MessagePack"),
            _ => IsText(bytes.Span) ? AsJson(bytes) ?? AsText(bytes.Span) : AsMessagePack(bytes) ?? AsHex(bytes.Span),
        };
    }

    /// <summary>One short line for a table cell; null for a null payload.</summary>
    public static string? Preview(ReadOnlyMemory<byte>? payload, int charsMax = PreviewCharsMax)
    {
        if (payload is not { } bytes)
        {
            return null;
        }

        var head = bytes.Span[..Math.Min(bytes.Length, charsMax * 4)];
        var text = IsText(bytes.Span)
            ? Encoding.UTF8.GetString(head).ReplaceLineEndings(" ")
            : MessagePackText.TryRead(bytes, isIndented: false) ?? "0x" + Convert.ToHexStringLower(head);
        return Line(text, charsMax);
    }

    /// <summary>Text on one line, with control characters escaped and an ellipsis where it is cut.</summary>
    public static string Line(string text, int charsMax = PreviewCharsMax) => Cut(PrintableText.Escape(Cut(text, charsMax)), charsMax);

    /// <summary>Whether the bytes are UTF-8 without control codes other than white space.</summary>
    public static bool IsText(ReadOnlySpan<byte> bytes) =>
        Utf8.IsValid(bytes) && !bytes.ContainsAnyInRange((byte)0, (byte)8) && !bytes.ContainsAnyInRange((byte)14, (byte)31);

    /// <summary>The JSON that a callback writes. Markup is left as it is, because the renderer encodes all text.</summary>
    public static string WriteJson(bool isIndented, Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(
            buffer, new() { Indented = isIndented, NewLine = "\n", MaxDepth = DepthMax, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            write(writer);
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan[..Math.Min(buffer.WrittenCount, CharsMax * 4)]);
    }

    private static PayloadView Fallback(ReadOnlyMemory<byte> bytes, string format)
    {
        var view = Of(bytes);
        return view with { Note = $"Not {format} of at most {ParsedBytesMax >> 10} KiB and {DepthMax} levels. {view.Note}".TrimEnd() };
    }

    private static PayloadView AsText(ReadOnlySpan<byte> bytes) =>
        Bounded(PayloadFormat.Text, Encoding.UTF8.GetString(bytes[..Math.Min(bytes.Length, CharsMax * 4)]));

    private static PayloadView? AsMessagePack(ReadOnlyMemory<byte> bytes) =>
        MessagePackText.TryRead(bytes, isIndented: true) is { } text ? Bounded(PayloadFormat.MessagePack, text) : null;

    private static PayloadView? AsJson(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length > ParsedBytesMax || !Utf8.IsValid(bytes.Span))
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(bytes, new() { MaxDepth = DepthMax });
            return Bounded(PayloadFormat.Json, WriteJson(isIndented: true, document.WriteTo));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static PayloadView AsHex(ReadOnlySpan<byte> bytes)
    {
        var lines = bytes[..Math.Min(bytes.Length, HexBytesMax)].ToArray().Chunk(16).Select(static (line, index) => string.Create(
            CultureInfo.InvariantCulture,
            $"{index * 16:x4}  {BitConverter.ToString(line).Replace('-', ' '),-47}  {string.Concat(line.Select(static b => b is >= 32 and < 127 ? (char)b : '.'))}"));
        return new(PayloadFormat.Hex, string.Join('\n', lines), bytes.Length > HexBytesMax ? $"Only the first {HexBytesMax >> 10} KiB are shown." : null);
    }

    private static PayloadView Bounded(PayloadFormat format, string text)
    {
        var printable = string.Join('\n', Cut(text, CharsMax).Split('\n').Select(PrintableText.Escape));
        var isCut = Math.Max(text.Length, printable.Length) > CharsMax;
        return new(format, Cut(printable, CharsMax), isCut ? $"Only the first {CharsMax} characters are shown." : null);
    }

    private static string Cut(string text, int charsMax) =>
        text.Length <= charsMax ? text : text[..(charsMax - (char.IsHighSurrogate(text[charsMax - 2]) ? 2 : 1))] + "…";
}
