using System.Buffers;
using System.Text;

namespace ClusterLog.MessagePack;

/// <summary>A value that exceeds one of the <see cref="MessagePackLimits"/>, described so that a user can recognize it.</summary>
/// <param name="Type">The value's type.</param>
/// <param name="Length">Its length in bytes or entries.</param>
/// <param name="Limit">The maximum length.</param>
/// <param name="Start">The first characters of a string; empty for other types.</param>
internal sealed record OversizedValue(MessagePackType Type, long Length, int Limit, string Start)
{
    private const int StartBytes = 24;

    /// <summary>The key of the map entry that holds the value, if the decoder knows it.</summary>
    public string? Key { get; set; }

    /// <summary>Describes the value at the start of <paramref name="input"/>. Its payload may be incomplete.</summary>
    public static OversizedValue At(in ReadOnlySequence<byte> input, in MessagePackHeader header, int limit)
    {
        var shown = header.Type == MessagePackType.String ? Math.Min(StartBytes, input.Length - header.Size) : 0;
        return new(header.Type, header.Length, limit, Encoding.UTF8.GetString(input.Slice(header.Size, shown)));
    }
}
