using System.Text;

namespace ClusterLog.Cli.Records;

/// <summary>Detects UTF-16 and UTF-32 input, as Windows tools write it, and converts it to UTF-8.</summary>
internal static class InputEncoding
{
    private const int HeadBytes = 4;

    /// <summary>The UTF-8 byte order mark.</summary>
    public static ReadOnlySpan<byte> Utf8Mark => [0xEF, 0xBB, 0xBF];

    /// <summary>Whether the bytes start like UTF-16 text that has no byte order mark.</summary>
    public static bool IsUnmarkedUtf16(ReadOnlySpan<byte> head) => head is [> 0, 0, > 0, 0, ..] or [0, > 0, 0, > 0, ..];

    /// <summary>Returns the input, converted if necessary. Reading invalid UTF-16 throws <see cref="DecoderFallbackException"/>.</summary>
    /// <param name="source">The input, at its start.</param>
    /// <param name="isText">Whether the input cannot be binary, so that UTF-16 is recognized without a byte order mark.</param>
    /// <param name="cancellationToken">Stops waiting for the first bytes.</param>
    public static async Task<Stream> ToUtf8Async(Stream source, bool isText, CancellationToken cancellationToken)
    {
        var head = new byte[HeadBytes];
        var (count, read) = (0, 1);

        // A short first line from a terminal or a pipe must not wait for the second one.
        while (read > 0 && count < HeadBytes && (head[0] >= 0xFE || !head.AsSpan().Contains((byte)'\n')))
        {
            read = await source.ReadAsync(head.AsMemory(count), cancellationToken).AsTask().WaitAsync(cancellationToken);
            count += read;
        }

        var encoding = Detect(head.AsSpan(0, count), isText);
        var markBytes = encoding is null ? 0 : encoding.Preamble.Length;
        var content = new PrefixedStream(head.AsMemory(markBytes..count), read > 0 ? source : Stream.Null);
        return encoding is null ? content : Encoding.CreateTranscodingStream(content, encoding, Encoding.UTF8);
    }

    private static Encoding? Detect(ReadOnlySpan<byte> head, bool isText) => head switch
    {
        [0xFF, 0xFE, 0, 0] or [0, 0, 0xFE, 0xFF] =>
            new UTF32Encoding(bigEndian: head[0] == 0, byteOrderMark: true, throwOnInvalidCharacters: true),
        [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] =>
            new UnicodeEncoding(bigEndian: head[0] == 0xFE, byteOrderMark: true, throwOnInvalidBytes: true),
        _ when isText && IsUnmarkedUtf16(head) =>
            new UnicodeEncoding(bigEndian: head[0] == 0, byteOrderMark: false, throwOnInvalidBytes: true),
        _ => null,
    };
}
