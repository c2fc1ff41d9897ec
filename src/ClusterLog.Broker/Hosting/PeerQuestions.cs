using ClusterLog.Broker.Controllers.Accounts;
using ClusterLog.Broker.Controllers.Balancing;
using ClusterLog.Broker.Controllers.Clocks;
using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.Controllers.Joining;
using ClusterLog.Broker.Controllers.Moves;
using ClusterLog.Broker.Controllers.Paths;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Controllers.Repair;
using ClusterLog.Broker.Controllers.Sessions;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Controllers.Transactions;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Hosting;

/// <summary>Gives each request of a peer to the part that answers its kind. Safe for use by many threads.</summary>
/// <param name="horizons">Answers how far replicas are clean; where there is none, nobody learns that.</param>
/// <param name="leaders">Hears of peers that are about to stop.</param>
/// <param name="lags">Says what lies behind offsets; where there is none, nobody learns that.</param>
/// <param name="letters">Takes dead letters in; where there is none, they wait.</param>
/// <param name="members">Says who belongs to the cluster; where there is none, nobody learns that.</param>
/// <param name="shards">Answer a <see cref="PartitionProbe"/>.</param>
internal sealed class PeerQuestions(
    MetadataService metadata,
    MetadataAdmission admission,
    HorizonKeeper? horizons = null,
    LeaderBalancer? leaders = null,
    IMetadataGroup? members = null,
    LagReader? lags = null,
    LetterBox? letters = null,
    IShards? shards = null,
    ParticipantLink? transactions = null)
{
    public ClockMonitor? Clocks { get; init; }

    public LoginTickets? Tickets { get; init; }

    public CatalogPeers? Catalog { get; init; }

    public SilenceVote? Silence { get; init; }

    public LeasedLetters? Redrives { get; init; }

    public SyncReporter? Sync { get; init; }

    public UploadQuorum? Uploads { get; init; }

    public MasterKeySurvey? MasterKeys { get; init; }

    public PauseLink? Pauses { get; init; }

    public OffsetCopyLink? OffsetCopies { get; init; }

    public ShareLeaders? Shares { get; init; }

    public GatewayQuestions? Gateways { get; init; }

    public LinkHost? Links { get; init; }

    public ClusterChecks? Checks { get; init; }

    /// <summary>The answer; what cannot be read is answered in words by the metadata service.</summary>
    public ValueTask<ReadOnlyMemory<byte>> OnRequestAsync(
        ReplicaId peer, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        var reader = new WireReader(request);
        reader.ReadArrayHeader();
        var kind = reader.ReadInt32();
        return kind switch
        {
            FoundingQuestion.Kind when reader.Ok => ValueTask.FromResult(admission.Answer(peer, request)),
            LoginTickets.Kind when reader.Ok && Tickets is not null =>
                Tickets.AnswerAsync(reader.ReadString(), cancellationToken),
            ClockQuestion.Kind when reader.Ok && Clocks is not null => ValueTask.FromResult(Clocks.Answer()),
            LeavingNotice.Kind when reader.Ok && leaders is not null => ValueTask.FromResult(leaders.OnLeaving(peer)),
            CleanQuestion.Kind when reader.Ok && horizons is not null => horizons.AnswerAsync(peer, request),
            MembersQuestion.Kind when reader.Ok && members is not null => ValueTask.FromResult(
                MembersQuestion.EncodeResponse(KnownMembers.Of(members.Snapshot))),
            CatalogPeers.Kind when reader.Ok && Catalog is not null => Catalog.AnswerAsync(request, cancellationToken),
            SilenceVote.Kind when reader.Ok && Silence is not null =>
                ValueTask.FromResult(Silence.Answer(reader.ReadInt32())),
            LagQuestion.Kind when reader.Ok && lags is not null => lags.AnswerAsync(request),
            LetterQuestion.Kind when reader.Ok && letters is not null => letters.AnswerAsync(request),
            LeasedLetters.Kind when reader.Ok && Redrives is not null => Redrives.AnswerAsync(request),
            ReleaseQuestion.Kind when reader.Ok && members is not null && shards is not null =>
                ReleaseQuestion.AnswerAsync(members.Snapshot, shards, request),
            PartitionProbe.Kind when reader.Ok && shards is not null => PartitionProbe.AnswerAsync(shards, request),
            ParticipantLink.Kind when reader.Ok && transactions is not null => transactions.AnswerAsync(request),
            ParticipantLink.AddKind when reader.Ok && transactions is not null => transactions.AnswerAddAsync(request),
            SyncReport.Kind when reader.Ok && Sync is not null => ValueTask.FromResult(Sync.OnReport(peer, request)),
            UploadQuorum.Kind when reader.Ok && Uploads is not null => Uploads.AnswerAsync(request, cancellationToken),
            PauseLink.Kind when reader.Ok && Pauses is not null => Pauses.AnswerAsync(request, cancellationToken),
            OffsetCopyLink.Kind when reader.Ok && OffsetCopies is not null => OffsetCopies.AnswerAsync(request),
            MasterKeySurvey.Kind when reader.Ok && MasterKeys is not null => ValueTask.FromResult(MasterKeys.Answer()),
            ShareLeaders.Kind when reader.Ok && Shares is not null => Shares.AnswerAsync(request),
            LinkHost.Kind or LinkHost.LeaderKind when reader.Ok && Links is { IsAvailable: true } =>
                Links.Engine.AnswerAsync(request, cancellationToken),
            GatewayQuestions.Kind when reader.Ok && Gateways is not null => Gateways.AnswerAsync(request),
            QuorumQuestion.Kind when reader.Ok && shards is not null => QuorumQuestion.AnswerAsync(shards),
            PathReport.Kind or ChecksumQuestion.Kind or DiskUsage.Kind when reader.Ok && Checks is not null =>
                Checks.AnswerAsync(kind, peer, request),
            _ => metadata.OnRequestAsync(peer, request, cancellationToken),
        };
    }
}
