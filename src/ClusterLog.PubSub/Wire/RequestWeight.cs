using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace ClusterLog.PubSub.Wire;

/// <summary>
/// Estimates the objects of a request before Google.Protobuf builds them. An empty message takes two bytes on the
/// wire and a hundred times that in memory, so the limit on bytes does not bound them.
/// </summary>
internal static class RequestWeight
{
    /// <summary>Holds the most messages, each with the most attributes.</summary>
    private const int BytesMax = 30 << 20;

    private const int ObjectBytes = 192;
    private const int ValueBytes = 32;
    private const int DepthMax = 64;

    /// <exception cref="Grpc.Core.RpcException">The request is malformed, or has too many fields.</exception>
    public static void Check(ReadOnlySpan<byte> request, MessageDescriptor type)
    {
        if (Weigh(request, type, depth: 1) > BytesMax)
        {
            throw Statuses.Invalid(
                $"The request has too many fields. A publish can have {PubSubLimits.MessagesMax} messages with "
                + $"{PubSubLimits.AttributesMax} attributes each.");
        }
    }

    private static long Weigh(ReadOnlySpan<byte> input, MessageDescriptor type, int depth)
    {
        if (depth > DepthMax)
        {
            throw Statuses.Invalid($"The request is nested more than {DepthMax} levels deep.");
        }

        var bytes = 0L;
        while (!input.IsEmpty && bytes <= BytesMax)
        {
            var tag = (uint)ReadVarint(ref input);
            var value = ReadValue(ref input, WireFormat.GetTagWireType(tag));
            var field = type.FindFieldByNumber(WireFormat.GetTagFieldNumber(tag));
            bytes += field?.FieldType switch
            {
                FieldType.Message => ObjectBytes + Weigh(value, field.MessageType, depth + 1),

                // The library keeps unknown fields.
                null => ObjectBytes,
                _ => ValueBytes,
            };
        }

        return bytes;
    }

    private static ReadOnlySpan<byte> ReadValue(scoped ref ReadOnlySpan<byte> input, WireFormat.WireType type)
    {
        if (type == WireFormat.WireType.Varint)
        {
            ReadVarint(ref input);
            return [];
        }

        // Proto3 has no groups.
        var length = type switch
        {
            WireFormat.WireType.Fixed32 => 4UL,
            WireFormat.WireType.Fixed64 => 8UL,
            WireFormat.WireType.LengthDelimited => ReadVarint(ref input),
            _ => throw Malformed(),
        };
        if (length > (ulong)input.Length)
        {
            throw Malformed();
        }

        var value = input[..(int)length];
        input = input[value.Length..];
        return value;
    }

    private static ulong ReadVarint(ref ReadOnlySpan<byte> input)
    {
        var value = 0UL;
        for (var shift = 0; shift < 64 && !input.IsEmpty; shift += 7)
        {
            var next = input[0];
            input = input[1..];
            value |= (next & 0x7FUL) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw Malformed();
    }

    private static Grpc.Core.RpcException Malformed() => Statuses.Invalid("The request is not valid Protobuf.");
}
