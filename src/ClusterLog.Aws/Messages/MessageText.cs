using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using ClusterLog.Aws.Wire;

namespace ClusterLog.Aws.Messages;

/// <summary>AWS's rules for text and names.</summary>
internal static class MessageText
{
    private static readonly SearchValues<char> NameChars = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-");
    private static readonly SearchValues<byte> Controls = SearchValues.Create([.. Enumerable.Range(0, 32).Where(static c => c is not (9 or 10 or 13)).Select(static c => (byte)c)]);

    public static bool IsName(ReadOnlySpan<char> name, int lengthMax) => name.Length > 0 && name.Length <= lengthMax && !name.ContainsAnyExcept(NameChars);

    /// <summary>The name of a queue or topic ends in <c>.fifo</c> exactly if it is one.</summary>
    public static bool IsName(string name, int lengthMax, bool isFifo) =>
        isFifo ? name.EndsWith(".fifo", StringComparison.Ordinal) && IsName(name.AsSpan(..^5), lengthMax - 5) : IsName(name, lengthMax);

    /// <summary>Whether it is UTF-8 with only the characters that XML allows.</summary>
    public static bool IsValid(ReadOnlySpan<byte> text) => !text.ContainsAny(Controls) && Utf8.IsValid(text) && text.IndexOf("\uFFFE"u8) < 0 && text.IndexOf("\uFFFF"u8) < 0;

    public static byte[] Encode(string text) => Encoding.UTF8.GetBytes(text) is var bytes && IsValid(bytes) ? bytes
        : throw new AwsException("InvalidMessageContents", "Invalid characters found. Valid unicode characters are #x9 | #xA | #xD | #x20 to #xD7FF | #xE000 to #xFFFD | #x10000 to #x10FFFF");

    /// <summary>Reads an optional group, deduplication or attempt id.</summary>
    public static string? Id(Parameters id) => id.Text is not { } text ? null
        : text.Length is > 0 and <= 128 && !text.AsSpan().ContainsAnyExceptInRange('!', '~') ? text
        : throw AwsException.Invalid(id.Name, text, "It can only include alphanumeric and punctuation characters. 1 to 128 in length.");

    [SuppressMessage("Security", "CA5351", Justification = "The protocol uses MD5 as a checksum.")]
    public static string Md5(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(MD5.HashData(bytes));

    public static string Sha256(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    public static string Sha256(string text) => Sha256(Encoding.UTF8.GetBytes(text));
}
