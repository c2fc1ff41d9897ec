using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace ClusterLog.Protocol.Routing;

/// <summary>A field of a binding's arguments, with RabbitMQ's type letter and without a length prefix.</summary>
internal readonly record struct BindingArgument(string Name, char Type, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The size of a value; null if a length precedes it.</summary>
    /// <exception cref="FormatException">The type is unknown.</exception>
    public static int? SizeOf(char type) => type switch
    {
        'S' or 'x' or 'A' or 'F' => null,
        'V' => 0,
        't' or 'b' or 'B' => 1,
        's' or 'u' => 2,
        'I' or 'i' or 'f' => 4,
        'D' => 5,
        'l' or 'L' or 'd' or 'T' => 8,
        _ => throw new FormatException($"an argument has the unknown field type {(int)type}"),
    };

    /// <summary>Canonical tables widen all integers to <c>l</c>. Values without a text form become Base64.</summary>
    public string ToText() => Type switch
    {
        'S' => Encoding.UTF8.GetString(Bytes.Span),
        't' => Bytes.Span[0] != 0 ? "true" : "false",
        'l' => BinaryPrimitives.ReadInt64BigEndian(Bytes.Span).ToString(CultureInfo.InvariantCulture),
        'f' => BinaryPrimitives.ReadSingleBigEndian(Bytes.Span).ToString(CultureInfo.InvariantCulture),
        'd' => BinaryPrimitives.ReadDoubleBigEndian(Bytes.Span).ToString(CultureInfo.InvariantCulture),
        _ => Convert.ToBase64String(Bytes.Span),
    };
}
