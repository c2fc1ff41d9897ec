using System.Buffers;
using System.Text;
using System.Text.Unicode;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Protocol.Filters;

namespace ClusterLog.Web.Records;

/// <summary>Conditions that a record must all meet. An empty one is ignored, and case does not matter.</summary>
/// <param name="Key">Part of the key.</param>
/// <param name="Header">A header's name, or <c>name=text</c> where the text is part of its value.</param>
/// <param name="Text">Part of the key, the value or any header's value.</param>
/// <param name="Where">A <see cref="RecordPredicate"/>, in which case does matter.</param>
/// <param name="Type">The whole type name, in which case matters too.</param>
internal sealed record RecordFilter(
    string? Key = null, string? Header = null, string? Text = null, string? Where = null, string? Type = null)
{
    private const int WindowChars = 8 << 10;

    private readonly RecordPredicate? _where = string.IsNullOrWhiteSpace(Where) ? null : new(Where);
    private readonly string[] _header = (Header ?? "").Split('=', 2);
    private readonly byte[] _type = Encoding.UTF8.GetBytes(Type ?? "");

    public bool IsEmpty => string.IsNullOrEmpty(Key + Header + Text + Where + Type);

    public bool MatchesDecoded(DecodedRecord record) => Matches(record.Readable) && _where?.Matches(record) != false;

    public bool Matches(ConsumedRecord record) =>
        (_type.Length == 0 || TypeHeader.Read(record).GetValueOrDefault().Span.SequenceEqual(_type))
        && Contains(record.Key, Key)
        && (string.IsNullOrEmpty(Header) || record.Headers.Any(Matches))
        && (Contains(record.Value, Text) || Contains(record.Key, Text) || record.Headers.Any(header => Contains(header.Value, Text)));

    private bool Matches(RecordHeader header) =>
        header.Name.Equals(_header[0], StringComparison.OrdinalIgnoreCase) && Contains(header.Value, _header.ElementAtOrDefault(1));

    private static bool Contains(ReadOnlyMemory<byte>? payload, string? text)
    {
        if (string.IsNullOrEmpty(text))
        {
            return true;
        }

        var stored = payload.GetValueOrDefault();
        if (HasText(stored.Span, text))
        {
            return true;
        }

        var unescaped = JsonField.Unescape(stored);
        return !unescaped.Equals(stored) && HasText(unescaped.Span, text);
    }

    // In overlapping windows, because a large record would take twice its size as UTF-16.
    private static bool HasText(ReadOnlySpan<byte> bytes, string text)
    {
        var window = ArrayPool<char>.Shared.Rent(WindowChars + text.Length);
        var kept = 0;
        var isFound = false;
        while (!isFound && !bytes.IsEmpty)
        {
            Utf8.ToUtf16(bytes, window.AsSpan(kept), out var read, out var written);
            bytes = bytes[read..];
            var chars = window.AsSpan(0, kept + written);
            isFound = chars.Contains(text, StringComparison.OrdinalIgnoreCase);
            kept = Math.Min(chars.Length, text.Length - 1);
            chars[^kept..].CopyTo(window);
        }

        ArrayPool<char>.Shared.Return(window);
        return isFound;
    }
}
