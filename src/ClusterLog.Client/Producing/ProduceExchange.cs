using System.Buffers;
using ClusterLog.Client.Connections;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Client.Producing;

/// <summary>The attempts to send a batch, one at a time. Each outcome goes to the partition's sender, whose loop is woken.</summary>
internal sealed class ProduceExchange(PartitionSender sender, ProducerBatch batch) : PendingRequest
{
    public override ApiKey Api => ProduceRequest.Api;

    public override short Version => ProduceRequest.Version;

    public override bool KeepsFrame => false;

    /// <summary>What was sent.</summary>
    public ProducerBatch Batch => batch;

    /// <summary>What the next attempt sends.</summary>
    public ProduceRequest Request { get; set; }

    /// <summary>What the leader has answered, unless there is an <see cref="Error"/>.</summary>
    public ProduceResponse Response { get; private set; }

    /// <summary>Why it failed; null if it did not.</summary>
    public ClusterLogException? Error { get; private set; }

    public override void WriteTo(IBufferWriter<byte> output, FrameBuffer scratch, uint correlationId) =>
        RequestFrame.Write(output, scratch, correlationId, Request, Trace);

    public override bool Complete(ref WireReader reader, in ResponseHeader header, BrokerAddress broker, Handoff handoff)
    {
        Request = default;
        var isReadable = Read<ProduceResponse>(ref reader, header, broker, out var response, out var error);
        (Response, Error) = (response, error);
        sender.OnReturned(this, handoff);
        return isReadable;
    }

    public override void Fail(ClusterLogException error)
    {
        (Request, Error) = (default, error);
        sender.OnReturned(this, handoff: null);
    }
}
