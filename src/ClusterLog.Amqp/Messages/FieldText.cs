using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using ClusterLog.Amqp.Model;

namespace ClusterLog.Amqp.Messages;

/// <summary>Stores numbers and booleans as text, which filters and other protocols can read. Other types keep their AMQP encoding.</summary>
internal static class FieldText
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    public static ReadOnlyMemory<byte>? Format(Field field)
    {
        var text = field.Type switch
        {
            't' => field.Boolean == true ? "true" : "false",
            'f' => BinaryPrimitives.ReadSingleBigEndian(field.Bytes.Span).ToString(Invariant),
            'd' => BinaryPrimitives.ReadDoubleBigEndian(field.Bytes.Span).ToString(Invariant),
            _ => field.Integer?.ToString(Invariant),
        };
        return field.Type == 'V' ? default(ReadOnlyMemory<byte>?) : text is null ? field.Bytes : Encoding.ASCII.GetBytes(text).AsMemory();
    }

    /// <summary>Any producer can write headers, so a value that does not fit its type becomes a string.</summary>
    public static Field Parse(char type, ReadOnlyMemory<byte>? stored) => stored is not { } bytes ? new('V', default) : type switch
    {
        't' => Field.Of(bytes.Span.SequenceEqual("true"u8)),
        'f' when float.TryParse(bytes.Span, Invariant, out var value) => Field.Of(BitConverter.SingleToInt32Bits(value), type),
        'd' when double.TryParse(bytes.Span, Invariant, out var value) => Field.Of(BitConverter.DoubleToInt64Bits(value), type),
        'b' or 'B' or 's' or 'u' or 'I' or 'i' or 'l' or 'L' or 'T' when long.TryParse(bytes.Span, Invariant, out var value) => Field.Of(value, type),
        'x' or 'D' or 'A' or 'F' when IsWellFormed(new(type, bytes)) => new(type, bytes),
        _ => new('S', bytes),
    };

    private static bool IsWellFormed(Field field)
    {
        try
        {
            return new FieldReader(new FrameWriter().Value(field).Written).Value().Bytes.Length == field.Bytes.Length;
        }
        catch (AmqpException)
        {
            return false;
        }
    }
}
