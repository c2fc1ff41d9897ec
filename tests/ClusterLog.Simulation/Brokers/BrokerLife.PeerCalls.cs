using ClusterLog.Broker.Controllers.Clocks;
using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Controllers.Repair;
using ClusterLog.Broker.Controllers.Sessions;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Simulation.Brokers;

/// <content>The peer calls that a simulated broker answers.</content>
internal sealed partial class BrokerLife
{
    private PeerRouter NewRouter(HorizonKeeper horizons, LetterBox letters)
    {
        var router = new PeerRouter(MetadataService.OnRequestAsync)
            .Add(FoundingQuestion.Call, Admission.Answer)
            .Add(DiskReport.Call, (peer, report, _) => Disks.AnswerAsync(peer, report))
            .Add(ClockQuestion.Call, (_, _) => _clocks.Answer())
            .Add(SilenceVote.Call, (_, request) => Sessions.Keeper.Vote.Answer(request))
            .Add(PartitionProbe.Call, request => PartitionProbe.AnswerAsync(this, request))
            .Add(ParentProbe.Call, Services.Shared.Parents.AnswerAsync)
            .Add(ParentProbe.KeysCall, Services.Shared.Parents.AnswerKeysAsync)
            .Add(AncestorIds.Call, Services.Shared.AncestorIds.AnswerAsync)
            .Add(CompactedKeys.Call, CompactedKeys.AnswerAsync)
            .Add(CleanQuestion.Call, horizons.AnswerAsync)
            .Add(LetterQuestion.Call, letters.AnswerAsync)
            .Add(CatalogPeers.Call, (_, request, token) => Sessions.Peers.AnswerAsync(request, token))
            .Add(OffsetCopyLink.Call, new OffsetCopyLink(Services.Shared).AnswerAsync)
            .Add(OwedLetterProbe.Call, new OwedLetterProbe(Services.Shared).AnswerAsync)
            .Add(ShareLeaders.Call, new ShareLeaders(Services.Shared).AnswerAsync);
        Transactions.Link.AddHandlers(router);
        Services.Shared.Links.AddHandlers(router);
        Checks.AddHandlers(router);
        return router;
    }

    private UploadQuorum ServeUploads(RemoteStore store)
    {
        var uploads = new UploadQuorum(store, _broker.Id, HolderOf(store), Mesh, () => Metadata.Snapshot);
        Questions.Add(UploadQuorum.Call, (_, request, token) => uploads.AnswerAsync(request, token));
        return uploads;
    }

    private MasterKeySurvey ServeMasterKeys()
    {
        var survey = new MasterKeySurvey(
            _broker.Id, () => _world.Tiered!.Keys.MasterKeyOf(_broker.Id), Mesh, () => Metadata.Snapshot, Time);
        Questions.Add(MasterKeySurvey.Call, (_, _) => survey.Answer());
        return survey;
    }
}
