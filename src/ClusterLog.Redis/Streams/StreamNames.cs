using System.Buffers;
using System.Text;
using System.Text.Unicode;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Streams;

/// <summary>Converts the names of keys, groups and consumers from bytes to the text that the core uses.</summary>
internal static class StreamNames
{
    public const int BytesMax = 1024;

    /// <summary>Precedes the hexadecimal form of a name that is empty, not UTF-8, or starts with this mark.</summary>
    private const string BinaryMark = "\uFFFD";

    /// <summary>Redis lists groups and consumers by their bytes.</summary>
    public static Comparer<string> Order { get; } =
        Comparer<string>.Create(static (left, right) => BytesOf(left).AsSpan().SequenceCompareTo(BytesOf(right)));

    public static string Read(Arguments arguments, int index)
    {
        var name = arguments[index];
        return name.Length > BytesMax ? throw new RedisException($"ERR A name can have at most {BytesMax} bytes")
            : !name.IsEmpty && Utf8.IsValid(name) && !name.StartsWith("\uFFFD"u8) ? Encoding.UTF8.GetString(name)
            : BinaryMark + Convert.ToHexStringLower(name);
    }

    public static byte[] BytesOf(string name)
    {
        var bytes = new byte[name.Length / 2];
        return name.StartsWith(BinaryMark, StringComparison.Ordinal)
            && Convert.FromHexString(name.AsSpan(1), bytes, out _, out var length) == OperationStatus.Done
            ? bytes[..length]
            : Encoding.UTF8.GetBytes(name);
    }

    public static RespWriter Name(this RespWriter reply, string name) => reply.Bulk(BytesOf(name));
}
