using System.Buffers.Text;
using System.Text;

namespace ClusterLog.Redis.Wire;

/// <summary>
/// The words of a command; the first is its name. The parser reuses the memory for the next command, so copy whatever
/// must outlive the handler.
/// </summary>
/// <param name="bytes">The words, back to back.</param>
/// <param name="ends">Where each word ends.</param>
/// <param name="count">The number of words.</param>
internal readonly struct Arguments(byte[] bytes, int[] ends, int count)
{
    private const int QuoteBytesMax = 128;

    public int Count => count;

    /// <summary>The memory that a copy takes.</summary>
    public int Size => ends[count - 1] + (count * sizeof(int));

    public ReadOnlySpan<byte> this[int index] =>
        bytes.AsSpan((index == 0 ? 0 : ends[index - 1])..ends.AsSpan(0, count)[index]);

    /// <summary>Parses as Redis does: no plus sign, spaces or leading zeros.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out long value) =>
        Utf8Parser.TryParse(text, out value, out var used) && used == text.Length
        && text is not ([(byte)'+', ..] or [(byte)'0', _, ..] or [(byte)'-', (byte)'0', ..]);

    /// <summary>Whether a word is this keyword, in any case.</summary>
    public bool Is(int index, string keyword) => Ascii.EqualsIgnoreCase(this[index], keyword);

    public string Text(int index) => Encoding.UTF8.GetString(this[index]);

    /// <summary>The start of a word, for an error message.</summary>
    public string Quote(int index) =>
        Encoding.UTF8.GetString(this[index][..Math.Min(this[index].Length, QuoteBytesMax)]);

    public long Integer(int index, string error = "ERR value is not an integer or out of range") =>
        TryParse(this[index], out var value) ? value : throw new RedisException(error);

    public Arguments Copy() => new(bytes[..ends[count - 1]], ends[..count], count);
}
