using System.Buffers;
using System.Text;
using MessagePack;

namespace ClusterLog.Protocol.Serialization;

/// <summary>A value that exceeds one of the <see cref="WireLimits"/>, described so that a user can recognize it.</summary>
/// <param name="Type">The value's type.</param>
/// <param name="Length">Its length in bytes or entries.</param>
/// <param name="Limit">The maximum length.</param>
/// <param name="Start">The first characters of a string; empty for other types.</param>
internal sealed record OversizedValue(MessagePackType Type, long Length, int Limit, string Start)
{
    private const int StartBytes = 24;

    /// <summary>The key of the map entry that holds the value, if the decoder knows it.</summary>
    public string? Key { get; set; }

    /// <summary>Describes a value from its header and its <paramref name="payload"/>, which may be incomplete.</summary>
    public static OversizedValue Of(MessagePackType type, long length, int limit, in ReadOnlySequence<byte> payload)
    {
        var shown = type == MessagePackType.String ? Math.Min(StartBytes, payload.Length) : 0;
        return new(type, length, limit, Encoding.UTF8.GetString(payload.Slice(0, shown)));
    }
}
