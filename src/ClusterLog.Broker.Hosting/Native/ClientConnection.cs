using System.Buffers;
using ClusterLog.Broker.Hosting.Connections;
using ClusterLog.Broker.Services;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>A native client's connection. Replies leave in the order in which they are ready.</summary>
internal sealed class ClientConnection(ConnectionContext transport, RequestDispatcher dispatcher, ClientServices services)
    : FramedConnection(transport, services, isBigEndian: false)
{
    /// <summary>Requests of this connection whose replies have been written.</summary>
    public Spares<ClientRequest> SpareRequests { get; } = new(services.Options.Limits.RequestsInFlightPerConnectionMax);

    /// <summary>The results that go into the reply that is written next. For the reply writer alone.</summary>
    public List<StoredBatch> IncludedResults { get; } = [];

    protected override bool SendsLargeFrames => Caller.KnowsLargeRecords;

    protected override bool Dispatch(in ReadOnlySequence<byte> frame) => dispatcher.Dispatch(this, frame);

    protected override void Refuse(ErrorCode code, string message)
    {
        Window.Enter();
        new ClientRequest(this, default, Services.Time.GetTimestamp()).Fail(code, message);
    }
}
