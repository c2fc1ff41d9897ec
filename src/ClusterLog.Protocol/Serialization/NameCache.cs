using System.Text;

namespace ClusterLog.Protocol.Serialization;

/// <summary>
/// The strings that were made for names which come again and again, such as a topic's in each request. A name has one place,
/// by its hash, and takes it from whichever had it: so the cache never grows, whatever a peer sends. Any thread: a place is
/// read and written whole, and what is found in it is compared before it is used.
/// </summary>
internal sealed class NameCache
{
    private const int Places = 1024;
    private const int NameBytesMax = 255;

    private readonly string?[] _names = new string?[Places];

    /// <summary>For the names of records' headers, which most records of a topic share.</summary>
    public static NameCache OfHeaders { get; } = new();

    /// <summary>The text of these bytes; null where they are too many for a name, or not ASCII.</summary>
    public string? Find(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > NameBytesMax || !Ascii.IsValid(bytes))
        {
            return null;
        }

        var hash = default(HashCode);
        hash.AddBytes(bytes);
        ref var place = ref _names[(uint)hash.ToHashCode() % Places];
        return place is { } known && Ascii.Equals(bytes, known) ? known : place = Encoding.ASCII.GetString(bytes);
    }
}
