using System.Buffers;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Frames;

/// <summary>Writes and reads whole requests.</summary>
/// <remarks>
/// <code>
/// [ api int, version int, correlationId u32, body fields... ]
/// [ 1000, 1, correlationId u32, traceparent str, tracestate str, api int, version int, body fields... ]
/// </code>
/// The second form is the first one with the trace that it belongs to, see <see cref="ApiKey.Traced"/>.
/// </remarks>
internal static class RequestFrame
{
    /// <summary>Writes a request with its length before it.</summary>
    /// <param name="output">Where to; the bytes of record batches are copied here and nowhere else.</param>
    /// <param name="scratch">A buffer that the caller keeps for the next time.</param>
    /// <param name="correlationId">The number to find the response by.</param>
    /// <param name="request">The body.</param>
    /// <param name="trace">The trace that it belongs to, for brokers that serve <see cref="ApiKey.Traced"/>.</param>
    public static void Write<TRequest>(
        IBufferWriter<byte> output, FrameBuffer scratch, uint correlationId, TRequest request, TraceContext? trace = null)
        where TRequest : IRequest<TRequest>
    {
        scratch.Reset();
        var writer = new WireWriter(scratch);
        var fields = RequestHeader.FieldCount + request.CountFields();
        if (trace is null)
        {
            writer.WriteArrayHeader(fields);
            writer.Write((short)TRequest.Api);
            writer.Write(TRequest.Version);
            writer.Write(correlationId);
        }
        else
        {
            writer.WriteArrayHeader(fields + RequestHeader.TracedFieldCount);
            writer.Write((short)ApiKey.Traced);
            writer.Write(ApiRegistry.TracedVersion);
            writer.Write(correlationId);
            writer.Write(trace.Parent);
            writer.Write(trace.State);
            writer.Write((short)TRequest.Api);
            writer.Write(TRequest.Version);
        }

        request.WriteFields(ref writer);
        writer.Flush();
        FrameWriter.Write(output, scratch);
        scratch.Reset();
    }

    /// <summary>
    /// Reads the header off a frame, of a traced request the inner one's; the body follows in the reader. False if the frame is no
    /// array of three fields of the header's kinds: then not even the correlation id is known.
    /// </summary>
    public static bool TryReadHeader(ref WireReader reader, out RequestHeader header)
    {
        var bodyFields = WireArray.ReadHeader(ref reader, RequestHeader.FieldCount);
        header = new((ApiKey)reader.ReadInt16(), reader.ReadInt16(), reader.ReadUInt32()) { BodyFields = bodyFields };
        if (header is { Api: ApiKey.Traced, Version: ApiRegistry.TracedVersion, BodyFields: >= RequestHeader.TracedFieldCount })
        {
            var trace = new TraceContext(reader.ReadString(), reader.ReadString());
            header = new((ApiKey)reader.ReadInt16(), reader.ReadInt16(), header.CorrelationId)
            {
                BodyFields = bodyFields - RequestHeader.TracedFieldCount,
                Trace = trace,
            };
        }

        return reader.Ok;
    }

    /// <summary>
    /// Reads the body that follows a header. False if it is malformed; the reader's Error then says where and why.
    /// Byte fields are slices of the frame and live as long as it does.
    /// </summary>
    public static bool TryReadBody<TRequest>(ref WireReader reader, in RequestHeader header, out TRequest body)
        where TRequest : IRequest<TRequest> => WireArray.TryReadBody(ref reader, header.BodyFields, out body);
}
