using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Native;

/// <summary>Gives a producer an id that no other ever gets.</summary>
internal sealed class InitProducerHandler(ClientServices services)
{
    public void Handle(ClientRequest request, InitProducerRequest body)
    {
        var id = services.MetadataService.NextProducerId();
        services.Logger.ProducerStarted(id.Value, body.ProducerName);
        request.Succeed(new InitProducerResponse(id.Value, ProducerEpoch: 0));
    }
}
