using System.Buffers;
using ClusterLog.Broker.Partitions;
using ClusterLog.Broker.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Clients;

/// <summary>
/// Step 13: the waiting produce request is answered, and its bytes wait no more. Where it succeeds, this is also what waits to
/// be written.
/// </summary>
internal sealed class ProduceReply(ClientRequest request, int bytes) : Reply(request), IProduceReply
{
    private const int LeaderRetryMs = 20;
    private const int BusyRetryMs = 50;

    /// <summary>Workers do something in that time; more would leave them without work when a short queue is full.</summary>
    private const int FullRetryMs = 100;

    private ProduceResponse _response = new(BaseOffset: -1, Duplicate: false);

    public int RecordCount { get; set; }

    /// <summary>Where what was acknowledged is counted.</summary>
    public required TopicTraffic Traffic { get; init; }

    private ClientServices Services => Request.Connection.Services;

    public void Succeed(long baseOffset, bool isDuplicate)
    {
        Services.BytesWaiting.Give(bytes);
        Services.Metrics.Produced(RecordCount, bytes);
        Traffic.Produced(RecordCount, bytes);
        if (isDuplicate)
        {
            Services.Metrics.ProduceDuplicate();
        }

        _response = _response with { BaseOffset = baseOffset, Duplicate = isDuplicate };
        Request.SucceedWith(this);
    }

    public void Hold() => Request.Shelve();

    public void Tell(ReportedBacklog backlog) => _response = _response with { Backlog = backlog };

    public void Tell(IReadOnlyList<long> offsets)
    {
        _response = _response with { Offsets = offsets };
        Services.Metrics.DuplicateRecords(offsets.Count(static offset => offset < 0));
    }

    public void Fail(ErrorCode code, string message)
    {
        Services.BytesWaiting.Give(bytes);
        Request.Fail(code, message, RetryAfterMs(code));
    }

    public void Redirect(string message, ReplicaId leader, Term term)
    {
        Services.BytesWaiting.Give(bytes);
        Request.Fail(ErrorCode.NotLeader, message, leader: Services.HintOf(leader, term));
    }

    public override void Write(IBufferWriter<byte> output, FrameBuffer scratch) =>
        ResponseFrame.Write(output, scratch, Request.CorrelationId, _response);

    private static int RetryAfterMs(ErrorCode code) => code switch
    {
        ErrorCode.LeaderNotAvailable => LeaderRetryMs,
        ErrorCode.TooManyRequests => BusyRetryMs,
        ErrorCode.QueueFull => FullRetryMs,
        _ => 0,
    };
}
