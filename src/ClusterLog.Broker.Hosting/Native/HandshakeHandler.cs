using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Services;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>Opens a connection: says who this broker is and what it serves.</summary>
internal sealed class HandshakeHandler(ClientServices services)
{
    public void Handle(ClientRequest request, HandshakeRequest body)
    {
        request.Caller.ClientName = body.ClientName;
        request.Caller.Software = body.ClientVersion;
        try
        {
            if (!request.Connection.HasShakenHands)
            {
                request.Connection.Login?.UseCertificate();
            }
        }
        catch (BrokerException error)
        {
            request.FailWith(error);
            return;
        }

        // Frames that follow a repeated handshake may be under way already, so their size limit stays.
        request.Caller.KnowsLargeRecords |= !request.Connection.HasShakenHands && body.ResponseBytesMax > 0;
        request.Connection.HasShakenHands = true;
        request.Caller.WantsIds = body.WantsIds;
        request.Caller.ReadsKafkaBatches = body.ReadsKafkaBatches;
        services.Logger.ClientShookHands(request.Connection.Name, body.ClientName, body.ClientVersion);
        var options = services.Options;

        // A client that does not say what it accepts is taken to match the broker, as it had to before it could say.
        var responseBytesMax = body.ResponseBytesMax > 0
            ? body.ResponseBytesMax
            : Math.Max(options.Limits.FrameBytesMax, ProtocolLimits.FrameBytesMax);
        request.Caller.BatchBytesMax = responseBytesMax - ProtocolLimits.ProduceOverheadBytesMax;
        if (request.Connection.Login is { IsPending: true })
        {
            // The APIs are listed so that clients without login support get as far as AuthenticationRequired.
            request.Succeed(new HandshakeResponse(0, string.Empty, string.Empty, options.Limits.HandshakeFrameBytesMax, 0, ApiRegistry.Ranges));
            return;
        }

        var time = request.Caller.ReportedTime = body.WantsIds ? ReportedTime.Of(services.Clock) : null;
        request.Succeed(new HandshakeResponse(
            options.BrokerId,
            options.ClusterName,
            BrokerVersion.Text,
            options.Limits.FrameBytesMax,
            options.Limits.RecordBytesMax,
            ApiRegistry.Ranges)
        {
            TimeMs = time?.UnixMs ?? 0,
            LargeBatches = body.WantsIds && services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Distance ? LargeBatches.Remembered : 0,
            LargeFrameBytesMax = request.Caller.KnowsLargeRecords ? options.Limits.LargeFrameBytesMax : 0,
        });
    }
}
