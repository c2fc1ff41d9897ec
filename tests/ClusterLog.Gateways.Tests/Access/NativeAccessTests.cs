using System.Text;
using System.Text.Json;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Steps;
using static ClusterLog.Protocol.ErrorCode;

namespace ClusterLog.Gateways.Tests.Access;

public sealed partial class NativeAccessTests(AccessCluster cluster) : IClassFixture<AccessCluster>
{
    private const string Work = "Read Subscription b-shop, Read Topic b-shop";
    private const string Alter = "Alter Cluster *";
    private const string Describe = "Describe Cluster *";
    private const string ReadSubject = "Read Subject b-shop";
    private const string Transact = "Write TransactionalId b-shop";

    private static readonly AccessTable Table = new([nameof(AccessDenied)],
    [
        Of(_ => RawFrames.Handshake, "") with { OpenBecause = "It comes before the login." },
        Of(_ => new AuthenticateRequest("unknown", default), "", AuthenticationFailed) with
        {
            OpenBecause = "It is the login.",
        },
        Of(n => new MetadataRequest([n]), "Describe Topic b-shop",
            inner: reply => reply.Body<MetadataResponse>().Topics[0].Error),
        Of(_ => new MetadataRequest(null), "Describe Topic b-shop", variant: "all") with { Lists = "b-shop" },
        Of(n => new MetadataRequest(null) { Subscription = n }, "Describe Subscription b-shop",
            variant: "subscription"),
        Of(n => new WatchMetadataRequest(0, 0, [n], [], 0), "Describe Topic b-shop",
            inner: reply => reply.Body<WatchMetadataResponse>().Metadata.Topics[0].Error),
        Of(_ => new WatchMetadataRequest(0, 0, null, [], 0), "Describe Topic b-shop", variant: "all") with
        {
            Lists = "b-shop",
        },
        Of(_ => new InitProducerRequest("p"), "Write Topic b-shop") with { IsForAnyTenant = true },
        Of(n => RawFrames.Produce(n, 0, RawFrames.Batch("x")), "Write Topic b-shop"),
        Of(n => new ProduceManyRequest(n, default, Acks.All, 0, false, false, [new(0, new(RawFrames.Batch("x")))]),
            "Write Topic b-shop"),
        Of(n => RawFrames.Fetch(n, 0, 0), "Read Topic b-shop", inner: FetchError),
        Of(_ => RawFrames.Fetch("__audit", 0, 0), Describe + ", Read Topic __audit", UnknownTopic, "audit", FetchError),
        Of(n => new ListOffsetsRequest([new(n, 0, -1)]), "Describe Topic b-shop",
            inner: reply => reply.Body<ListOffsetsResponse>().Partitions[0].Error),
        Of(n => new GetRequest(n, 0, new([1]), 0), "Read Topic b-shop", NotCompacted),
        Of(n => new CreateTopicRequest($"{n}-new", 1, 1, 0), "Create Topic b-shop-new"),
        Of(n => new CreateTopicRequest(n, 1, 1, 0), "Create Topic b-shop", TopicAlreadyExists, "existing"),
        Of(n => new AlterTopicRequest(n, 0, [new("retention.time", "7d")]), "AlterConfigs Topic b-shop"),
        Of(n => new AlterTopicRequest($"{n}-work", 0, [new("cleanup", "compact")]), "AlterConfigs Topic b-shop-work",
            InvalidArgument, "in use"),
        Of(n => new DeleteTopicRequest(n, 0), "Delete Topic b-shop"),
        Of(n => new DemoteTopicRequest(n, default, "", 0), "Alter Topic b-shop"),
        Of(n => new RetireTopicRequest(n, default, 0), "Delete Topic b-shop"),
        Of(n => new DescribeTopicRequest(n), "Describe Topic b-shop"),
        Of(n => new GrowTopicRequest(n, 2, 0, default), "Alter Topic b-shop"),
        Of(n => new ResizeTopicRequest(n, 0, 1, 0), "Alter Topic b-shop"),
        .. RecordIdRows(),
        Of(n => new PreviewChangeRequest(PreviewKind.Topic, n, [], 0, 0, false), "Describe Topic b-shop"),
        Of(n => new PreviewChangeRequest(PreviewKind.Queue, n, [], 0, 0, false), "Describe Subscription b-shop",
            variant: "queue"),
        Of(n => new PreviewStepsRequest([new(StepKind.DeleteQueue, n)]),
            "Delete Subscription b-shop, Delete Topic b-shop",
            inner: reply => reply.Body<PreviewStepsResponse>().Refusals is [var first, ..] ? first.Error : None),
        Of(n => new FindCoordinatorRequest(n, 0), "Describe Group b-shop"),
        Of(n => new GroupHeartbeatRequest($"{n}-new", "m", 0, 0, AccessCluster.SessionMs, "", "", [n], $"{n}.*", []),
            "Read Group b-shop-new, Read Topic b-shop, Read Topic b-shop.+"),
        Of(n => new LeaveGroupRequest(n, "other", 0), "Read Group b-shop"),
        Of(n => new CommitOffsetsRequest(n, "", 0, [new(n, 0, 0, 0, "")]), "Read Group b-shop, Read Topic b-shop"),
        Of(n => new DescribeGroupRequest(n, 0), "Describe Group b-shop"),
        Of(_ => new ListGroupsRequest(), "Describe Group b-shop") with { Lists = "b-shop" },
        Of(n => new DeleteGroupRequest(n, 0), "Delete Group b-shop"),
        Of(n => new PauseGroupRequest(n, true, 0), "AlterConfigs Group b-shop"),
        Of(n => new CreateSubscriptionRequest($"{n}-new", $"{n}.#", [], [], 0),
            "Create Subscription b-shop-new, Read Topic b-shop.+, Read Topic b-shop, Write Topic b-shop-new.dead, "
            + "Create Topic b-shop-new.dead"),
        Of(n => new AlterSubscriptionRequest(n, [new("lease", "40s")], 0),
            "Alter Subscription b-shop, Read Topic b-shop"),
        Of(n => new AlterSubscriptionRequest(n, [new("dead.letter.topic", $"{n}-work")], 0),
            "Alter Subscription b-shop, Read Topic b-shop, Write Topic b-shop-work", variant: "dead letters"),
        Of(n => new AlterSubscriptionRequest(n, [new("idle.timeout", "7d")], 0),
            "Read Topic b-shop, Alter Subscription b-shop, Delete Subscription b-shop, Delete Topic b-shop",
            variant: "idle"),
        Of(n => new DeleteSubscriptionRequest(n, 0), "Delete Subscription b-shop"),
        Of(n => new DescribeSubscriptionsRequest([n]), "Describe Subscription b-shop"),
        Of(_ => new DescribeSubscriptionsRequest([]), "Describe Subscription b-shop", variant: "all") with
        {
            Lists = "b-shop",
        },
        Of(n => new ReceiveRequest(n, [new(n, [0])], -1, 0, 1, 1000), Work),
        Of(n => new SettleRequest(n, n, 0, 0, [new(0, 1, 0, SettleVerb.Redeliver, 0, "")]),
            Work + ", Alter Subscription b-shop"),
        Of(n => new SeekRequest(n, n, 0, 0, 0, false), "Alter Subscription b-shop, Read Topic b-shop"),
        Of(n => new SeekRequest(n, n, 0, 0, 0, false) { Source = n }, Work + ", Alter Subscription b-shop",
            variant: "source"),
        Of(n => new CheckLeasesRequest(n, n, 0, default, [new(0, 1)]), Work),
        Of(n => new PeekRequest(n, n, 0, WorkState.Ready, 1, 1000), Work),
        Of(n => new TraceRecordRequest(n, n, 0, 0, 0), Work),
        Of(n => new ReceivePendingRequest(n, [new(n, [0])], "c", 0, 0, 1, 1000, false), Work),
        Of(n => new ReadPendingRequest(new(n, n, 0), [0], 1000), Work),
        Of(n => new AckPendingRequest(new(n, n, 0), 0, 0, [0]), Work),
        Of(n => new ClaimPendingRequest(new(n, n, 0), 0, 0, new(ClaimKind.Scan, "c", [], 0, 1)), Work),
        Of(n => new ClaimPendingRequest(new(n, n, 0), 0, 0, new(ClaimKind.Offsets, "c", [], 0, 1) { AdvanceTo = 1 }),
            Work + ", Alter Subscription b-shop", variant: "advance"),
        Of(n => new ListPendingRequest(new(n, n, 0), new(0, 0, 1, 0, "", true)),
            "Describe Subscription b-shop, Describe Topic b-shop"),
        Of(n => new AlterPendingRequest(new(n, n, 0), 0, 0, new(PendingAction.CreateConsumer, "c")), Work),
        Of(n => new AlterPendingRequest(new(n, n, 0), 0, 0, new(PendingAction.DeleteConsumer, "c")),
            "Alter Subscription b-shop, Read Topic b-shop", variant: "delete"),
        Of(n => new AlterPendingRequest(new(n, n, 0), 0, 0, new(PendingAction.SetPosition, "")),
            "Alter Subscription b-shop, Read Topic b-shop", variant: "position"),
        Of(n => new AlterCatalogRequest(SecurityChange.NewId(), [Put(n)], 0), "Alter Topic b-shop, Read Topic b-shop"),
        Of(_ => new ListCatalogRequest("", new("", 0, "")), "Describe Topic b-shop-x") with { Lists = "b-shop" },
        Of(n => new CreateQueueRequest($"{n}-new", 1, 1, 1, [], [new("dead.letter.topic", n)], [], 0, 0),
            "Create Subscription b-shop-new, Read Topic b-shop-new, Create Topic b-shop-new, Write Topic b-shop"),
        Of(n => new AttachQueueRequest(n, 0, 1, AttachmentRole.Consumer, 60_000, 0), "Read Subscription b-shop"),
        Of(n => new CountQueueRequest(n, n, 0, false, 0), "Describe Subscription b-shop, Describe Topic b-shop"),
        Of(n => new CountQueueRequest(n, n, 0, true, 0), "Alter Subscription b-shop, Read Topic b-shop",
            variant: "purge"),
        Of(n => new DeadLettersRequest($"{n}-work", $"{n}-work.dead", 0, true, [new(0, 1)]),
            "Read Subscription b-shop-work, Alter Subscription b-shop-work, Read Topic b-shop-work.dead"),
        Of(n => new MovePartitionRequest(n, 0, [1], 0), Alter),
        Of(n => new CompareReplicasRequest(n, 0), Describe + ", Read Topic b-shop"),
        Of(n => new KeepReplicaRequest(n, 0, 1, 1, 0), Alter, InvalidArgument),
        Of(_ => new ListMovesRequest(), Describe),
        Of(_ => new RebalanceRequest(true, 0), Alter),
        Of(_ => new AlterBrokerRequest(9, 1, 0), Alter, UnknownBroker),
        Of(_ => new RemoveBrokerRequest(9, 0), Alter, UnknownBroker),
        Of(_ => new ListBrokersRequest(), Describe),
        Of(_ => new ClusterStatusRequest(), Describe),
        Of(_ => new DescribeEncryptionRequest(), Describe),
        Of(_ => new ListConnectionsRequest(default, "", "", "", 0), Describe) with { Lists = AccessScene.Creator },
        Of(n => new ListConnectionsRequest(default, "", n, "", 0), "Describe Topic b-shop", variant: "topic"),
        Of(n => new ListConnectionsRequest(default, "", "", n, 0), "Describe Subscription b-shop", variant: "queue"),
        Of(n => new CloseConnectionRequest(n, ""), Alter, UnknownConnection),
        Of(n => new PublishRoutedRequest(new RoutedMessage(true, $"{n}-x", "/", "", default, [], default)),
            "Write Topic b-shop-x"),
        Of(n => new PublishRoutedRequest(new RoutedMessage(false, n, "", "", "{}"u8.ToArray(), [], "m"u8.ToArray())),
            "Write Topic sns.b-shop", variant: "SNS"),
        Of(n => new PublishToChannelsRequest([new(ChannelKey.Of(ChannelKind.Channel, n), default)]),
            "Write Channel b-shop", inner: reply => reply.Body<PublishToChannelsResponse>().Results[0].Error),
        Of(_ => new UpdateSubscriberRequest(1, SubscriberAction.Open, []), "Read Channel b-shop") with
        {
            IsForAnyTenant = true,
        },
        Of(n => new UpdateSubscriberRequest(1, SubscriberAction.Subscribe, [ChannelKey.Of(ChannelKind.Channel, n)]),
            "Read Channel b-shop", SubscriberDropped, "channel"),
        Of(n => new UpdateSubscriberRequest(1, SubscriberAction.Subscribe, [PatternOf(n)]),
            "Read Channel b-shop+", SubscriberDropped, "pattern"),
        Of(_ => new PollSubscriberRequest(1, 0), "", SubscriberDropped) with
        {
            OpenBecause = "It reads a subscriber of its own connection, whose subscriptions were authorized.",
        },
        Of(_ => new ListChannelsRequest(default, "*"u8.ToArray(), default, []), "Describe Channel b-shop") with
        {
            Lists = "b-shop",
        },
        Of(n => new ListChannelsRequest(default, default, default, [ChannelKey.Of(ChannelKind.Channel, n)]),
            "Describe Channel b-shop", variant: "count"),
        Of(_ => new DescribeSettingsRequest(), "DescribeConfigs Cluster *"),
        Of(_ => new DescribeTieringRequest(), Describe),
        Of(_ => new ReadDiagnosticsRequest(), Alter),
        Of(n => new AlterSecurityRequest(SecurityChange.NewId(), new(SecurityAction.DeleteUser, $"{n}-user"), 0),
            Alter),
        Of(_ => new DescribeSecurityRequest(SecuritySection.Users), Describe) with { Lists = "b-shop" },
        Of(n => new AlterTenantRequest(SecurityChange.NewId(), new(TenantAction.Delete, n), 0), Alter),
        Of(_ => new ListTenantsRequest(), Describe) with { Lists = "b-shop" },
        Of(n => new CreateLinkRequest(1, new(n, default, [], []), new(), 0), Alter, InvalidArgument),
        Of(n => new AlterLinkRequest(0, new(n, default, [], []), new(), 0), Alter, InvalidArgument),
        Of(n => new ControlLinkRequest(n, LinkAction.Pause, [n], false, 0), Alter, InvalidArgument),
        Of(n => new CheckLinkRequest("", new(n, default, [], []), new()), Alter, InvalidArgument),
        Of(_ => new ListLinksRequest(), Describe),
        Of(n => new DescribeLinkRequest(n, 0), Describe, UnknownLink),
        Of(n => new InitTransactionRequest(n, 60_000, 1), Transact),
        Of(n => new AddToTransactionRequest(n, 0, 0, [new(n, [0])], [new(n, [0])], [n]),
            Transact + ", Write Topic b-shop, Read Topic b-shop, Read Group b-shop", ProducerFenced),
        Of(n => new EndTransactionRequest(n, 0, 0, true), Transact, ProducerFenced),
        Of(_ => new ListTransactionsRequest(), "Describe TransactionalId b-shop") with { Lists = "b-shop" },
        Of(n => new AbortTransactionRequest(n, 1), Transact),
        Of(_ => new DescribeSourceRequest(["*"], [], ["*"], true), "Describe Topic b-shop") with { Lists = "b-shop" },
        Of(n => new DescribeSourceRequest([], [n], [], true), "Describe Topic b-shop", variant: "named",
            inner: reply => reply.Body<DescribeSourceResponse>().Topics is [var topic] ? topic.Error : UnknownTopic),
        Of(n => new FetchSourceRequest(0, 100, [new(n, default, [new(0, 0, 0)])]), "Read Topic b-shop",
            inner: reply => reply.Body<FetchSourceResponse>().Partitions[0].Range.Error),
        Of(_ => new ListSourceOffsetsRequest(0, ["*"], ""), "Describe Group b-shop, Describe Topic b-shop") with
        {
            Lists = "b-shop",
        },
        Of(n => new ListSourceRangesRequest([new(n, 0, default)]), "Describe Topic b-shop",
            inner: reply => reply.Body<ListSourceRangesResponse>().Partitions[0].Error),
        Of(n => new ReadQueueDefinitionsRequest([n], false, 0, 0, 0),
            "Describe Topic b-shop, Describe Subscription b-shop") with { Lists = "b-shop" },
        Of(n => new ReadQueueProgressRequest([new(n, 0, default, 0, [new("", 0, 0)])], false), "Read Topic b-shop",
            inner: reply => reply.Body<ReadQueueProgressResponse>().Partitions[0].Error),
        Of(_ => new ExportClusterRequest(), Alter),
        Of(n => new ExportPartitionRequest(n, 0, default, ExportStep.End, 1), Alter + ", Read Topic b-shop"),
        Of(n => new ExportRecordsRequest(n, 0, default, 0, 100), Alter + ", Read Topic b-shop", inner: FetchError),
        Of(_ => new RestoreClusterRequest(1, default, [], "", 0, false), Alter, InvalidArgument),
        Of(n => new ImportPartitionRequest(n, 0, default, 0, [], default, 0), Alter, InvalidArgument),
        Of(n => new ImportOffsetsRequest([new(n, n, 0, 0, 0, "")]), Alter, InvalidArgument),
        Of(n => new RegisterSchemaRequest(n, AccessScene.Schema, false, 0, 0, 0), "Write Subject b-shop"),
        Of(n => new RegisterSchemaRequest(n, AccessScene.Schema, false, 1, 0, 0), "Write Subject b-shop, " + Alter,
            variant: "import"),
        Of(n => new GetSchemaRequest(0, default, n, 1, false, ""), ReadSubject),
        Of(_ => new GetSchemaRequest(1, default, null, 0, false, ""), ReadSubject, variant: "id"),
        Of(n => new LookupSchemaRequest(n, AccessScene.Schema, false, false, ""), ReadSubject),
        Of(n => new CheckSchemaRequest(n, AccessScene.Schema, null, null), ReadSubject),
        Of(_ => new ListSchemasRequest(new(), null, "", 0), ReadSubject) with { Lists = "b-shop" },
        Of(_ => new ListSchemasRequest(new() { Id = 1 }, null, "", 0), ReadSubject, variant: "id"),
        Of(n => new ListSchemasRequest(new() { Subject = n }, 1, "", 0), ReadSubject, variant: "referrers"),
        Of(n => new DeleteSchemasRequest(1, n, 999, false, 0), "Delete Subject b-shop", UnknownSchemaVersion),
        Of(n => new GetSchemaSettingsRequest(n), "DescribeConfigs Subject b-shop"),
        Of(n => new AlterSchemaSettingsRequest(2, default, SchemaSettings.None(n), 0), "AlterConfigs Subject b-shop"),
        Of(_ => new AlterSchemaSettingsRequest(3, default, SchemaSettings.None(""), 0), "AlterConfigs Cluster *",
            variant: "global"),
        Of(_ => new DecodePayloadsRequest([new(new byte[] { 0, 0, 0, 0, 1, 2 })]), ReadSubject,
            inner: reply => reply.Body<DecodePayloadsResponse>().Results[0].Error),
        Of(n => new EncodePayloadsRequest([new("1"u8.ToArray()) { Subject = n, Version = 1 }]), ReadSubject,
            inner: reply => reply.Body<EncodePayloadsResponse>().Results[0].Error),
        Of(_ => new ExportSchemasRequest(), Alter),
        Of(_ => new RestoreSchemasRequest(SchemaArchive.Empty, true), Alter),
    ]);

    public static TheoryData<string> Operations => Table.Names;

    [Fact]
    public void Table_CoversEveryApi() => Table.AssertCovers(ApiRegistry.All.Select(static api => $"{api.Key}"));

    [Theory]
    [MemberData(nameof(Operations), DisableDiscoveryEnumeration = true)]
    public Task Api_NeedsItsRights_AndRevealsNoOtherName(string name) => Table.CheckAsync(cluster, name);

    [Theory]
    [InlineData(true, nameof(AuthenticationRequired))]
    [InlineData(false, nameof(AccessDenied))]
    public async Task EveryApi_WithoutALogin_IsRefused(bool requiresLogin, string expected)
    {
        var login = cluster.Host.Options.Authentication;
        login.Mode = requiresLogin ? AuthenticationMode.Required : AuthenticationMode.Optional;
        foreach (var row in Table.Rows.Where(static row => row.OpenBecause is null))
        {
            var answer = await row.CallAsync(new(cluster, SecurityNames.Anonymous, AccessScene.Own));
            var isOmitted = !requiresLogin && row.Lists is { } one
                && !answer.Text.Contains(one, StringComparison.Ordinal);
            Assert.True(answer.Code == expected || isOmitted, $"{row.Name}: {answer}");
        }

        login.Mode = AuthenticationMode.Required;
    }

    private static CatalogChange Put(string topic) =>
        CatalogChange.Put(new(new("k", AclResourceType.Topic, topic, "n"), default));

    private static ChannelKey PatternOf(string prefix) => ChannelKey.Of(ChannelKind.Pattern, prefix + "*");

    private static ErrorCode FetchError(RawReply reply) => reply.Body<FetchResponse>().Partitions[0].Error;

    private static Operation Of<T>(
        Func<string, T> request,
        string rights,
        ErrorCode expected = None,
        string? variant = null,
        Func<RawReply, ErrorCode>? inner = null)
        where T : IRequest<T>
    {
        return new(variant is null ? $"{T.Api}" : $"{T.Api}: {variant}", rights, CallAsync)
        {
            Expected = Code(expected),
        };

        async Task<Answer> CallAsync(Call call)
        {
            await using var client = await OpenAsync(call, T.Api);
            var reply = await client.TryAskAsync(request(call.Name));
            var error = reply.Error == None && inner is not null ? inner(reply) : reply.Error;

            // A watch's own version counts requests.
            var text = T.Api == ApiKey.WatchMetadata && reply.Error == None
                ? JsonSerializer.Serialize(reply.Body<WatchMetadataResponse>().Metadata)
                : Encoding.Latin1.GetString(reply.Payload);
            return new(Code(error), text);
        }

        static string Code(ErrorCode error) => error == None ? Answer.Ok : $"{error}";
    }

    private static async Task<RawClient> OpenAsync(Call call, ApiKey api)
    {
        var address = call.Cluster.Host.ClientEndPoint;
        var client = api == ApiKey.Handshake
            ? await RawClient.ConnectAsync(address, AccessCluster.Token)
            : await RawClient.OpenAsync(address, AccessCluster.Token);
        if (api is not (ApiKey.Handshake or ApiKey.Authenticate) && call.User != SecurityNames.Anonymous)
        {
            var scram = call.Cluster.NewLogin(call.User);
            scram.Verify(await StepAsync("", scram.Prove(await StepAsync(SaslMechanisms.ScramSha256, scram.First))));
        }

        return client;

        async Task<string> StepAsync(string mechanism, string text)
        {
            var step = new AuthenticateRequest(mechanism, new(Encoding.UTF8.GetBytes(text)));
            var answer = await client.AskAsync<AuthenticateRequest, AuthenticateResponse>(step);
            return Encoding.UTF8.GetString(answer.Data);
        }
    }
}
