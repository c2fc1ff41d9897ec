using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Client.Connections;

/// <summary>
/// A request on its way and the place where its answer goes. Exactly one of <see cref="Complete"/> and
/// <see cref="Fail"/> is called, once each time that it is sent, on any thread, which must not be blocked.
/// </summary>
internal abstract class PendingRequest
{
    /// <summary>The API, for messages.</summary>
    public abstract ApiKey Api { get; }

    /// <summary>The version of the API that is written.</summary>
    public abstract short Version { get; }

    /// <summary>When the answer is late, as a timestamp of the clock; set by the connection.</summary>
    public long Deadline { get; set; }

    /// <summary>How long the answer may take.</summary>
    public required TimeSpan Timeout { get; init; }

    /// <summary>The trace that it belongs to, if any. The connection drops it where the broker would not take it.</summary>
    public TraceContext? Trace { get; set; }

    /// <summary>Whether what is read of the answer refers to its bytes.</summary>
    public virtual bool KeepsFrame => true;

    /// <summary>Writes the frame.</summary>
    public abstract void WriteTo(IBufferWriter<byte> output, FrameBuffer scratch, uint correlationId);

    /// <summary>
    /// Takes the answer, whose body follows in the reader. False if the body is malformed: the request has failed
    /// then, and the connection is of no more use. A loop that waits for it may be woken by the <paramref name="handoff"/>.
    /// </summary>
    public abstract bool Complete(ref WireReader reader, in ResponseHeader header, BrokerAddress broker, Handoff handoff);

    /// <summary>There will be no answer.</summary>
    public abstract void Fail(ClusterLogException error);

    /// <summary>Reads an answer, or the error that it is. False where it is malformed, as <see cref="Complete"/> has it.</summary>
    protected bool Read<TResponse>(
        ref WireReader reader, in ResponseHeader header, BrokerAddress broker, out TResponse response, out ClusterLogException? error)
        where TResponse : IWireFields<TResponse>
    {
        if (header.Error != ErrorCode.None)
        {
            (response, error) = (default!, ToException(Api, ref reader, header, broker));
            return true;
        }

        error = ResponseFrame.TryReadBody(ref reader, header, out response!) ? null : Malformed(Api, reader.Error, broker);
        return error is null;
    }

    /// <summary>Puts a broker's error answer in words.</summary>
    private static ClusterLogException ToException(
        ApiKey api, ref WireReader reader, in ResponseHeader header, BrokerAddress broker)
    {
        // The broker's own words name what it is about; those of the code only stand in for them.
        var detail = ResponseFrame.TryReadBody<ErrorBody>(ref reader, header, out var body) && body.Message.Length > 0
            ? body.Message.TrimEnd('.')
            : $"The request was refused: {ErrorCodes.Describe(header.Error)}";
        var code = body?.Violations is [_, ..] ? ErrorCode.SchemaViolation : header.Error;
        return new ClusterLogException(code, $"{detail} ({api}, broker {broker}).")
        {
            Violations = body?.Violations ?? [],
            Limits = body?.Limits,
            RetryAfter = TimeSpan.FromMilliseconds(body?.RetryAfterMs ?? 0),
            Leader = body?.Leader,
        };
    }

    /// <summary>Puts an answer that cannot be read in words.</summary>
    private static ClusterLogException Malformed(ApiKey api, string? error, BrokerAddress broker) => new(
        ErrorCode.MalformedRequest, $"Broker {broker} sent a malformed {api} response. {error}")
    {
        // The connection is closed and the request may be sent on another, where the answer may be whole.
        IsTransient = true,
        IsOutcomeUnknown = true,
    };
}

/// <summary>A request whose caller awaits the answer as a task.</summary>
internal sealed class PendingRequest<TRequest, TResponse> : PendingRequest
    where TRequest : IRequest<TRequest, TResponse>
    where TResponse : IWireFields<TResponse>
{
    private readonly TaskCompletionSource<TResponse> _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TRequest _request;

    public PendingRequest(TRequest request)
    {
        _request = request;
    }

    public override ApiKey Api => TRequest.Api;

    public override short Version => TRequest.Version;

    public Task<TResponse> Task => _completion.Task;

    public override void WriteTo(IBufferWriter<byte> output, FrameBuffer scratch, uint correlationId) =>
        RequestFrame.Write(output, scratch, correlationId, _request, Trace);

    public override bool Complete(ref WireReader reader, in ResponseHeader header, BrokerAddress broker, Handoff handoff)
    {
        var isReadable = Read<TResponse>(ref reader, header, broker, out var response, out var error);
        _ = error is null ? _completion.TrySetResult(response) : _completion.TrySetException(error);
        return isReadable;
    }

    public override void Fail(ClusterLogException error) => _completion.TrySetException(error);
}
