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
    public static void Check(ArraySegment<byte> request, MessageDescriptor type)
    {
        if (Weigh(request, type) > BytesMax)
        {
            throw Statuses.Invalid(
                $"The request has too many fields. A publish can have {PubSubLimits.MessagesMax} messages with "
                + $"{PubSubLimits.AttributesMax} attributes each.");
        }
    }

    private static long Weigh(ArraySegment<byte> request, MessageDescriptor type)
    {
        try
        {
            using var input = new CodedInputStream(request.Array, request.Offset, request.Count);
            return Weigh(input, input.Position + request.Count, type, depth: 1);
        }
        catch (InvalidProtocolBufferException)
        {
            throw Malformed();
        }
    }

    private static long Weigh(CodedInputStream input, long end, MessageDescriptor type, int depth)
    {
        if (depth > DepthMax)
        {
            throw Statuses.Invalid($"The request is nested more than {DepthMax} levels deep.");
        }

        var bytes = 0L;
        while (input.Position < end && bytes <= BytesMax)
        {
            var start = input.Position;
            var tag = input.ReadTag();
            var wireType = WireFormat.GetTagWireType(tag);

            // 0 is the end of the input, and Proto3 has no groups.
            if (tag == 0 || wireType is WireFormat.WireType.StartGroup or > WireFormat.WireType.Fixed32)
            {
                throw Malformed();
            }

            var field = type.FindFieldByNumber(WireFormat.GetTagFieldNumber(tag));
            if (field?.FieldType == FieldType.Message && wireType == WireFormat.WireType.LengthDelimited)
            {
                var length = input.ReadLength();
                bytes += ObjectBytes + Weigh(input, input.Position + length, field.MessageType, depth + 1);
            }
            else
            {
                // The library keeps unknown fields.
                bytes += field is null ? ObjectBytes : ValueBytes;
                input.SkipLastField();
            }

            // A length near 2 GiB can overflow the library's position.
            if (input.Position <= start)
            {
                throw Malformed();
            }
        }

        return input.Position <= end ? bytes : throw Malformed();
    }

    private static Grpc.Core.RpcException Malformed() => Statuses.Invalid("The request is not valid Protobuf.");
}
