using ClusterLog.Gateways;
using ClusterLog.Protocol.Tracking;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterLog.PubSub.Wire;

/// <summary>Bounds the bytes of the requests in progress. Thread safe.</summary>
internal sealed class RequestMemory
{
    private const int PrefixBytes = 5;
    private const int StepBytes = 16 << 10;

    // Apart, so that publishers cannot keep acknowledgements out.
    private readonly BodyBudget _publishes = new(PubSubLimits.RequestMemory.Bytes);
    private readonly BodyBudget _others = new(PubSubLimits.RequestMemory.Bytes / 4);
    private readonly BodyBudget _streams = new(PubSubLimits.RequestMemory.Bytes / 4);

    public static RpcException Exhausted() =>
        Statuses.Of(StatusCode.ResourceExhausted, "Too many requests are in progress on this broker.");

    /// <summary>Makes the unfinished requests of a streaming call count, until the call ends.</summary>
    public void CountStream(HttpContext context)
    {
        var address = CallerNetwork.Of(context.Connection.RemoteIpAddress);
        var reader = new StreamRequestReader(context.Request.BodyReader, _streams, address);
        context.Response.RegisterForDispose(reader);
        context.Features.Set<IRequestBodyPipeFeature>(reader);
    }

    /// <summary>
    /// Waits for the whole body, and leaves it in the pipe. Bytes count as they arrive, so a slow sender cannot reserve
    /// the budget, and until the response is complete.
    /// </summary>
    public async Task BufferAsync(HttpContext context, bool isPublish)
    {
        var (budget, bytesMax) = isPublish
            ? (_publishes, PubSubLimits.PublishBytesMax)
            : (_others, PubSubLimits.RequestBytesMax);
        var (reader, counted) = (context.Request.BodyReader, 0);
        for (var isComplete = false; !isComplete;)
        {
            var read = await reader.ReadAtLeastAsync(counted + StepBytes, context.RequestAborted);
            var (length, isCompressed) = (read.Buffer.Length, read.Buffer.FirstSpan is [1, ..]);
            reader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            if (length > PrefixBytes + bytesMax)
            {
                // gRPC's own status for this is one that clients retry.
                throw Statuses.Invalid($"Request payload size exceeds the limit: {bytesMax} bytes.");
            }

            isComplete = read.IsCompleted;
            var needed = isComplete && isCompressed ? PrefixBytes + bytesMax : (int)length;
            Reserve(context, budget, needed - counted);
            counted = needed;
        }
    }

    private static void Reserve(HttpContext context, BodyBudget budget, int bytes)
    {
        if (bytes > 0 && !budget.TryReserve(context, bytes))
        {
            throw Exhausted();
        }
    }
}
