using System.Buffers;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.Gateways;

/// <summary>Reads the body of an HTTP request into memory.</summary>
internal static class RequestBody
{
    /// <param name="context">The request, whose size limit is already set.</param>
    /// <param name="reserve">Counts bytes as they arrive, so a slow sender cannot reserve a budget.</param>
    public static async Task<ReadOnlyMemory<byte>> ReadAsync(HttpContext context, Action<int> reserve)
    {
        var (reader, body) = (context.Request.BodyReader, new ArrayBufferWriter<byte>());
        for (var isComplete = false; !isComplete;)
        {
            var read = await reader.ReadAtLeastAsync(16 << 10, context.RequestAborted);
            (isComplete, var length) = (read.IsCompleted, (int)read.Buffer.Length);
            read.Buffer.CopyTo(body.GetSpan(length));
            body.Advance(length);
            reader.AdvanceTo(read.Buffer.End);
            if (length > 0)
            {
                reserve(length);
            }
        }

        return body.WrittenMemory;
    }
}
