using System.Buffers;
using ClusterLog.Broker.Hosting.Connections;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>An answer on its way out of a connection; encoded only when its turn to be written has come.</summary>
internal abstract class Reply(ClientRequest request) : IReply
{
    public ClientRequest Request { get; } = request;

    public bool IsLarge => Request.HoldsLargeResponse;

    public virtual bool TryInclude(IReply other) => false;

    public abstract void Write(IBufferWriter<byte> output, FrameBuffer scratch);

    public void Leave(RequestWindow window)
    {
        Request.Release();
        window.Leave(Request.WindowBytes, Request.IsShelved);
        Request.GiveBack();
    }
}

/// <summary>The answer of a request that succeeded.</summary>
internal sealed class SuccessReply<TResponse>(ClientRequest request, TResponse response) : Reply(request)
    where TResponse : IWireFields<TResponse>
{
    public TResponse Response { get; set; } = response;

    public override void Write(IBufferWriter<byte> output, FrameBuffer scratch) =>
        ResponseFrame.Write(output, scratch, Request.CorrelationId, Response);
}

/// <summary>The answer of a request that failed.</summary>
internal sealed class ErrorReply(
    ClientRequest request, ErrorCode code, string message, int retryAfterMs, LeaderHint? leader)
    : Reply(request)
{
    // Released clients cannot read nil in place of a leader, and ignore one without a term.
    private static readonly LeaderHint NoLeader = new(BrokerId: -1, Term: 0, Host: "", Port: 0);

    // Released clients do not know SchemaViolation, but their spools and redrives set aside what gets InvalidBatch.
    private readonly ErrorCode _code = code == ErrorCode.SchemaViolation ? ErrorCode.InvalidBatch : code;

    private readonly ErrorBody _body =
        WithDetails(new(PrintableText.ForError(message), retryAfterMs) { Leader = leader }, code, request);

    public override void Write(IBufferWriter<byte> output, FrameBuffer scratch) =>
        ResponseFrame.WriteError(output, scratch, Request.CorrelationId, _code, _body);

    private static ErrorBody WithDetails(ErrorBody body, ErrorCode code, ClientRequest request) => code switch
    {
        ErrorCode.SchemaViolation => body with { Leader = NoLeader, Violations = request.ProduceReply.Violations },
        ErrorCode.InvalidBatch or ErrorCode.RecordTooLarge when request.ProduceReply.TakeLimits() is { } limits =>
            body with { Leader = NoLeader, Limits = limits },
        _ => body,
    };
}
