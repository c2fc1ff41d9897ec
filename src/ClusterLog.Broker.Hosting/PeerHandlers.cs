using ClusterLog.Broker.Controllers.Accounts;
using ClusterLog.Broker.Controllers.Balancing;
using ClusterLog.Broker.Controllers.Clocks;
using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Controllers.Repair;
using ClusterLog.Broker.Controllers.Sessions;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Hosting.Joining;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Hosting;

/// <summary>The peer calls that a broker answers.</summary>
internal static class PeerHandlers
{
    public static PeerRouter Create(BrokerParts parts)
    {
        var clients = parts.Clients;
        var metadata = parts.Metadata;

        // The metadata service takes forwarded commands, and refuses unknown kinds as all releases do.
        var router = new PeerRouter(parts.MetadataService.OnRequestAsync)
            .Add(FoundingQuestion.Call, parts.Admission.Answer)
            .Add(MembersQuestion.Call, (_, _) => MembersResponse.Of(KnownMembers.Of(metadata.Snapshot)))
            .Add(LeavingNotice.Call, (peer, _) => parts.Balancer.OnLeaving(peer))
            .Add(DiskReport.Call, (peer, report, _) => parts.Balancer.Disks.AnswerAsync(peer, report))
            .Add(SyncReport.Call, (peer, report) => parts.Health.Sync!.OnReport(peer, report))
            .Add(ClockQuestion.Call, (_, _) => parts.Clocks.Answer())
            .Add(SilenceVote.Call, (_, request) => parts.Sessions.Vote.Answer(request))
            .Add(QuorumQuestion.Call, _ => QuorumQuestion.DescribeAsync(parts.Shards))
            .Add(PartitionProbe.Call, request => PartitionProbe.AnswerAsync(parts.Shards, request))
            .Add(ParentProbe.Call, clients.Parents.AnswerAsync)
            .Add(ParentProbe.KeysCall, clients.Parents.AnswerKeysAsync)
            .Add(AncestorIds.Call, clients.AncestorIds.AnswerAsync)
            .Add(KeyProbe.Call, new KeyProbe(clients).AnswerAsync)
            .Add(CompactedKeys.Call, parts.CompactedKeys.AnswerAsync)
            .Add(CleanQuestion.Call, parts.Horizons.AnswerAsync)
            .Add(LagQuestion.Call, parts.Lags.AnswerAsync)
            .Add(LetterQuestion.Call, parts.Letters.AnswerAsync)
            .Add(LeasedLetters.Call, clients.LeasedLetters.AnswerAsync)
            .Add(ReleaseQuestion.Call, request => ReleaseQuestion.AnswerAsync(metadata.Snapshot, parts.Shards, request))
            .Add(CatalogPeers.Call, (_, request, token) => clients.CatalogPeers.AnswerAsync(request, token))
            .Add(LoginTickets.Call, (_, request, token) => clients.Tickets.AnswerAsync(request, token))
            .Add(MasterKeySurvey.Call, (_, _) => clients.MasterKeys.Answer())
            .Add(GatewayQuestions.Call, question => clients.GatewayQuestions.AnswerAsync(question))
            .Add(PauseLink.Call, (_, question, token) => new PauseLink(clients).AnswerAsync(question, token))
            .Add(OffsetCopyLink.Call, new OffsetCopyLink(clients).AnswerAsync)
            .Add(OwedLetterProbe.Call, new OwedLetterProbe(clients).AnswerAsync)
            .Add(ShareLeaders.Call, new ShareLeaders(clients).AnswerAsync);
        clients.Transactions.Link.AddHandlers(router);
        clients.Links.AddHandlers(router);
        parts.Checks.AddHandlers(router);
        if (parts.Tiering is { } tiering)
        {
            router.Add(UploadQuorum.Call, (_, request, token) => tiering.Quorum.AnswerAsync(request, token));
        }

        return router;
    }
}
