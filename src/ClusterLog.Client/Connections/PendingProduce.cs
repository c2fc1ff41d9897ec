using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Client.Connections;

/// <summary>A produce request, which may share its frame and its response's frame with others.</summary>
internal abstract class PendingProduce : PendingRequest
{
    public override ApiKey Api => ProduceRequest.Api;

    public override short Version => ProduceRequest.Version;

    public override bool KeepsFrame => false;

    /// <summary>What the next attempt sends.</summary>
    public ProduceRequest Request { get; set; }

    /// <summary>What the leader has answered, unless there is an <see cref="Error"/>.</summary>
    public ProduceResponse Response { get; private set; }

    /// <summary>Why it failed; null if it did not.</summary>
    public ClusterLogException? Error { get; private set; }

    /// <summary>The most that its batch, partition number and count take in a ProduceMany request.</summary>
    public long SharedBytesMax => Request.Batch.Length + 24;

    // A traced request needs its own header, a shared result has no record ids, and a large batch gains nothing.
    private bool CanShare =>
        Trace is null && !Request.WantsRecordIds && Request.Batch.Length < TransportWriter.BorrowedBytesMin;

    /// <summary>Whether both fit into one ProduceMany request.</summary>
    public bool CanShareFrameWith(PendingProduce other)
    {
        var (a, b) = (Request, other.Request);
        return CanShare && other.CanShare
            && (a.TopicId, a.Acks, a.TimeoutMs, a.Backlog, a.IsTransactional, a.Topic)
            == (b.TopicId, b.Acks, b.TimeoutMs, b.Backlog, b.IsTransactional, b.Topic);
    }

    /// <summary>Its part of a ProduceMany request.</summary>
    public PartitionBatch ToShared() =>
        new(Request.Partition, Request.Batch) { PartitionCount = Request.PartitionCount };

    public override void WriteTo(IBufferWriter<byte> output, FrameBuffer scratch, uint correlationId) =>
        RequestFrame.Write(output, scratch, correlationId, Request, Trace);

    public override bool Complete(
        ref WireReader reader, in ResponseHeader header, BrokerAddress broker, Handoff handoff) =>
        Complete(ref reader, header, broker, handoff, out _);

    /// <summary>Takes the response, and gives the results of other requests that it includes.</summary>
    public bool Complete(
        ref WireReader reader,
        in ResponseHeader header,
        BrokerAddress broker,
        Handoff handoff,
        out IReadOnlyList<StoredBatch> others)
    {
        var isReadable = Read<ProduceResponse>(ref reader, header, broker, out var response, out var error);
        others = error is null ? response.Others : [];
        Return(response, error, handoff);
        return isReadable;
    }

    /// <summary>Takes a result that came in the response to another request.</summary>
    public void Complete(in StoredBatch stored, Handoff handoff) =>
        Return(new(stored.BaseOffset, Duplicate: false), error: null, handoff);

    public override void Fail(ClusterLogException error) => Return(default, error, handoff: null);

    /// <summary>Reports that the attempt has ended. The object may be sent again from then on.</summary>
    protected abstract void OnReturned(Handoff? handoff);

    private void Return(in ProduceResponse response, ClusterLogException? error, Handoff? handoff)
    {
        (Request, Response, Error) = (default, response, error);
        OnReturned(handoff);
    }
}
