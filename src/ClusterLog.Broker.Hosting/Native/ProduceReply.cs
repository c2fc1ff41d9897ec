using System.Buffers;
using ClusterLog.Broker.Hosting.Connections;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The result of one batch. Results of ProduceMany requests that are ready together share a frame.</summary>
internal sealed class ProduceReply(ClientRequest request) : Reply(request)
{
    private const int OthersMax = 1024;

    public ProduceResponse Response { get; set; }

    private bool IsOfMany => Request.Header.Api == ApiKey.ProduceMany;

    public override bool TryInclude(IReply other)
    {
        var others = Request.Connection.IncludedResults;
        if (!IsOfMany || others.Count == OthersMax
            || other is not ProduceReply { IsOfMany: true } reply
            || reply.Response is not { Duplicate: false, Backlog: null, Offsets.Count: 0 })
        {
            return false;
        }

        others.Add(new(reply.Request.CorrelationId, reply.Response.BaseOffset));
        return true;
    }

    public override void Write(IBufferWriter<byte> output, FrameBuffer scratch)
    {
        var others = Request.Connection.IncludedResults;
        ResponseFrame.Write(output, scratch, Request.CorrelationId, Response with { Others = others });
        others.Clear();
    }
}
