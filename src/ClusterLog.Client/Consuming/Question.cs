using System.Buffers;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Client.Consuming;

/// <summary>One request to a leader about some partitions. With its answer, or an error, it goes back to its loop.</summary>
internal abstract class Question : PendingRequest
{
    /// <summary>Who has asked.</summary>
    public required FetchLoop Loop { get; init; }

    /// <summary>The broker, as the leader of these partitions.</summary>
    public required PartitionLeader Leader { get; init; }

    /// <summary>In the order asked, which is that of the answer.</summary>
    public required PartitionCursor[] Cursors { get; init; }

    /// <summary>Whose records are asked for; null where none are.</summary>
    public BrokerFetch? Broker { get; init; }

    /// <summary>When it was started, as a timestamp.</summary>
    public long AskedAt { get; set; }

    /// <summary>Why there is no answer.</summary>
    public ClusterLogException? Error { get; protected set; }

    /// <summary>
    /// Whether a partition still waits for it. One that another leader was asked about meanwhile goes on with what that one says.
    /// </summary>
    public bool IsAbout(PartitionCursor cursor) => cursor.Question == this;

    public override void Fail(ClusterLogException error)
    {
        Error = error;
        Loop.OnReturned(this, handoff: null);
    }
}

/// <summary>The same with the types of its messages.</summary>
internal sealed class Question<TRequest, TResponse>(TRequest request) : Question
    where TRequest : IRequest<TRequest, TResponse>
    where TResponse : IWireFields<TResponse>
{
    public override ApiKey Api => TRequest.Api;

    public override short Version => TRequest.Version;

    /// <summary>What the leader has answered, unless there is an error.</summary>
    public TResponse Response { get; private set; } = default!;

    public override void WriteTo(IBufferWriter<byte> output, FrameBuffer scratch, uint correlationId) =>
        RequestFrame.Write(output, scratch, correlationId, request, Trace);

    public override bool Complete(ref WireReader reader, in ResponseHeader header, BrokerAddress broker, Handoff handoff)
    {
        var isReadable = Read<TResponse>(ref reader, header, broker, out var response, out var error);
        (Response, Error) = (response, error);
        Loop.OnReturned(this, handoff);
        return isReadable;
    }
}
