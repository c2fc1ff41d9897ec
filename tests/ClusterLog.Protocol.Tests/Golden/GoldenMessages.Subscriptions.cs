using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Protocol.Tests.Golden;

/// <content>Subscriptions, and the work that they hand out.</content>
internal static partial class GoldenMessages
{
    private const string Mails = "mails";

    private static IEnumerable<GoldenMessage> Subscriptions() =>
    [
        new GoldenRequest<CreateSubscriptionRequest>(
            "CreateSubscriptionRequest",
            27,
            new(Mails, Topic, [1L << 33, 0], [new("lease", "1m"), new("failures.max", "3")], 30000)),
        new GoldenRequest<CreateSubscriptionRequest>(
            "CreateSubscriptionRequest.Pattern",
            27,
            new(Mails, "orders.*", [], [], 30000) { TopicStarts = [new("orders.eu", [1L << 33, 0])] }),
        Response(ApiKey.CreateSubscription, 27, new CreateSubscriptionResponse()),
        new GoldenRequest<AlterSubscriptionRequest>(
            "AlterSubscriptionRequest", 28, new(Mails, [new("backoff", "default")], 30000)),
        Response(
            ApiKey.AlterSubscription, 28, new AlterSubscriptionResponse([new("lease", "1m"), new("backoff", "1s")])),
        new GoldenRequest<DeleteSubscriptionRequest>("DeleteSubscriptionRequest", 29, new(Mails, 30000)),
        new GoldenRequest<DeleteSubscriptionRequest>("DeleteSubscriptionRequest.WithTopic", 29, new(Mails, 30000) { WithTopic = true }),
        new GoldenRequest<DeleteSubscriptionRequest>(
            "DeleteSubscriptionRequest.WithTopic.IfUnusedAndEmpty",
            29,
            new(Mails, 30000) { WithTopic = true, IfUnused = true, IfEmpty = true }),
        Response(ApiKey.DeleteSubscription, 29, new DeleteSubscriptionResponse()),
        new GoldenRequest<DescribeSubscriptionsRequest>("DescribeSubscriptionsRequest", 30, new([Mails, "gone"])),
        Response(ApiKey.DescribeSubscriptions, 30, new DescribeSubscriptionsResponse(
        [
            new(
                Mails,
                Topic,
                [new("lease", "1m")],
                [new(0, 41, 44, 1L << 33, 1, 2, 3, 1700000000000), new(3, 0, 0, 0, 0, 0, 0, -1)]),
        ])),
        Response(
            ApiKey.DescribeSubscriptions,
            30,
            new DescribeSubscriptionsResponse(
            [
                new(Mails, "orders.*", [new("lease", "1m")], [])
                {
                    Topics = [new("orders.eu", 2, [new(0, 41, 44, 1L << 33, 1, 2, 3, 1700000000000)])],
                },
            ]),
            "DescribeSubscriptionsResponse.Pattern"),
        new GoldenRequest<ReceiveRequest>(
            "ReceiveRequest", 31, new(Mails, [new(Topic, [3, 0])], -1, 20000, 100, 1048576)),
        new GoldenRequest<ReceiveRequest>(
            "ReceiveRequest.Isolates", 31, new(Mails, [new(Topic, [3, 0])], -1, 20000, 100, 1048576) { Isolates = true }),
        new GoldenRequest<ReceiveRequest>(
            "ReceiveRequest.Isolates.PollId", 31, new(Mails, [new(Topic, [3, 0])], -1, 20000, 100, 1048576) { PollId = 1L << 33 }),
        new GoldenRequest<ReceiveRequest>(
            "ReceiveRequest.Isolates.PollId.KeyBatches",
            31,
            new(Mails, [new(Topic, [3, 0])], -1, 20000, 100, 1048576) { KeyBatches = true }),
        Response(ApiKey.Receive, 31, new ReceiveResponse(
            Topic, 3, 60000, [Batch("Batch.Two")], [new(41, 1, 1L << 33, 1, 0), new(43, 1, 1L << 33, 3, 2)])),
        Response(ApiKey.Receive, 32, new ReceiveResponse(string.Empty, -1, 60000, [], []), "ReceiveResponse.None"),
        new GoldenRequest<SettleRequest>("SettleRequest.Details", 1, new(Mails, Topic, 3, 5,
            [new(7, 1, 9, SettleVerb.Reject, 0, "bad") { Details = "at Main" }]) { Transaction = new(7, 2) }),
        new GoldenRequest<SettleRequest>("SettleRequest.Details.Discards", 1, new(Mails, Topic, 3, 5, [])
        {
            DiscardsRejected = true,
        }),
        new GoldenRequest<SettleRequest>("SettleRequest.Ids.Transaction.Discards", 1, new(Mails, Topic, 3, 5, [])
        {
            Transaction = new(7, 2),
            DiscardsRejected = true,
        }),
        new GoldenRequest<SettleRequest>("SettleRequest", 33, new(Mails, Topic, 3, 30000,
        [
            new(41, 1, 1L << 33, SettleVerb.Ack, 0, string.Empty),
            new(43, 1, 1L << 33, SettleVerb.Fail, -1, "no answer"),
            new(7, 2, 0, SettleVerb.Redeliver, 0, string.Empty),
        ])),
        Response(
            ApiKey.Settle, 33, new SettleResponse([ErrorCode.None, ErrorCode.LeaseLost, ErrorCode.OffsetOutOfRange])),
        Response(
            ApiKey.Settle, 33, new SettleResponse([ErrorCode.LeaseLost]) { Outdated = [0] }, "SettleResponse.Outdated"),
        new GoldenRequest<SeekRequest>("SeekRequest", 34, new(Mails, Topic, 3, 30000, 1L << 33, true)),
        Response(ApiKey.Seek, 34, new SeekResponse(1L << 33)),
        new GoldenRequest<TrimPartitionRequest>("TrimPartitionRequest", 37, new(Topic, 3, 30000, 1L << 33) { TopicId = TopicId }),
        new GoldenRequest<TrimPartitionRequest>(
            "TrimPartitionRequest.InTransaction",
            37,
            new(Topic, 3, 30000, 1L << 33) { TopicId = TopicId, Transaction = new(7, 2) }),
        Response(ApiKey.TrimPartition, 37, new TrimPartitionResponse(1L << 33)),
        new GoldenRequest<PreviewChangeRequest>(
            "PreviewChangeRequest", 38, new(PreviewKind.Topic, Topic, [new("cleanup", "none")], 6, 3, false)),
        Response(ApiKey.PreviewChange, 38, new PreviewChangeResponse("ann", [], [new("cleanup", "none")], [], "")),
        new GoldenRequest<PreviewStepsRequest>(
            "PreviewStepsRequest",
            39,
            new([ChangeStep.Use(AclResourceType.Topic, Topic, AclOperation.Read), new(StepKind.DeleteTopic, Topic)])),
        Response(ApiKey.PreviewSteps, 39, new PreviewStepsResponse([new(1, ErrorCode.AccessDenied, "no")])),
        new GoldenRequest<InitTransactionRequest>("InitTransactionRequest", 50, new("tx", 60000, 9)),
        Response(ApiKey.InitTransaction, 50, new InitTransactionResponse(7, 2)),
        new GoldenRequest<AddToTransactionRequest>("AddToTransactionRequest", 51, new("tx", 7, 2, [new(Topic, [0, 1])], [new(Topic, [3])], ["g"])),
        Response(ApiKey.AddToTransaction, 51, new AddToTransactionResponse()),
        new GoldenRequest<EndTransactionRequest>("EndTransactionRequest", 52, new("tx", 7, 2, true)),
        Response(ApiKey.EndTransaction, 52, new EndTransactionResponse(false, true)),
        new GoldenRequest<EndTransactionRequest>(
            "EndTransactionRequest.Chain", 52, new("tx", 7, 2, true) { Chain = true }),
        Response(
            ApiKey.EndTransaction,
            52,
            new EndTransactionResponse(true, false) { HasNext = true, IsNextOpen = true },
            "EndTransactionResponse.Chain"),
        new GoldenRequest<ListTransactionsRequest>("ListTransactionsRequest", 53, new()),
        Response(ApiKey.ListTransactions, 53, new ListTransactionsResponse(4, [1], [new("tx", 7, 2, TransactionPhase.Open, 60000, 12, 30, ["orders/0"])])),
        new GoldenRequest<AbortTransactionRequest>("AbortTransactionRequest", 54, new("tx", 12)),
        Response(ApiKey.AbortTransaction, 54, new AbortTransactionResponse()),
        new GoldenRequest<ExportClusterRequest>("ExportClusterRequest", 57, new()),
        Response(ApiKey.ExportCluster, 57, new ExportClusterResponse(new(new byte[] { 1 }), true, 4, 0, [new("t", default, 9, 3, 1)])),
        new GoldenRequest<ExportClusterRequest>("ExportClusterRequest.OmitsSecrets", 57, new() { OmitsSecrets = true }),
        Response(
            ApiKey.ExportCluster,
            57,
            new ExportClusterResponse(new(new byte[] { 1 }), false, 0, 0, []) { OmittedSecrets = 2 },
            "ExportClusterResponse.OmittedSecrets"),
        new GoldenRequest<ListConnectionsRequest>(
            "ListConnectionsRequest", 175, new(ConnectionProtocol.Amqp, "u", "t", "s", 7)),
        Response(ApiKey.ListConnections, 175, new ListConnectionsResponse(
            [
                new("1-a-8", ConnectionProtocol.Amqp, "u", "n", "c", "v", "h:1", true, 9, 10, 11, 12, 13,
                    [new(ConnectionRole.Receiver, "t", "s", "g")], false),
            ],
            2,
            8)),
        new GoldenRequest<CloseConnectionRequest>("CloseConnectionRequest", 176, new("1-a-8", "r")),
        Response(ApiKey.CloseConnection, 176, new CloseConnectionResponse()),
        new GoldenRequest<PublishRoutedRequest>(
            "PublishRoutedRequest",
            177,
            new(new RoutedMessage(true, "x", "/", "k", "{}"u8.ToArray(), [], "v"u8.ToArray()))),
        Response(ApiKey.PublishRouted, 177, new PublishRoutedResponse(new RoutedOutcome(true, "i", default, ""))),
        new GoldenRequest<PublishToChannelsRequest>(
            "PublishToChannelsRequest", 234, new([new(ChannelKey.Of(ChannelKind.Shard, "c"), "v"u8.ToArray())])),
        Response(ApiKey.PublishToChannels, 234, new PublishToChannelsResponse([new(2, ErrorCode.None, "")])),
        new GoldenRequest<UpdateSubscriberRequest>(
            "UpdateSubscriberRequest", 235, new(7, SubscriberAction.Subscribe, [ChannelKey.Of(default, "c")])),
        Response(ApiKey.UpdateSubscriber, 235, new UpdateSubscriberResponse()),
        new GoldenRequest<PollSubscriberRequest>("PollSubscriberRequest", 236, new(7, 100)),
        Response(ApiKey.PollSubscriber, 236, new PollSubscriberResponse(
            [new(ChannelKey.Of(ChannelKind.Pattern, "*"), "c"u8.ToArray(), "v"u8.ToArray())])),
        new GoldenRequest<ListChannelsRequest>(
            "ListChannelsRequest", 237, new(ChannelKind.Pattern, "*"u8.ToArray(), "c"u8.ToArray(), [])),
        Response(ApiKey.ListChannels, 237, new ListChannelsResponse([new(ChannelKey.Of(default, "c"), 3)])),
        new GoldenRequest<DescribeEncryptionRequest>("DescribeEncryptionRequest", 130, new()),
        Response(ApiKey.DescribeEncryption, 130, new DescribeEncryptionResponse(
            "k", [1], [new("d", EncryptionState.OldKey)], [new("t", 9, [1], 2, [0], 3, 4, 5, true)], false)),
        new GoldenRequest<DescribeSettingsRequest>("DescribeSettingsRequest", 170, new()),
        Response(ApiKey.DescribeSettings, 170, new DescribeSettingsResponse([new("n", "v", "d", false, "s", "t")])),
        new GoldenRequest<DescribeTieringRequest>("DescribeTieringRequest", 171, new()),
        Response(ApiKey.DescribeTiering, 171, new DescribeTieringResponse(
            "l", [new("t", 2, 1, 3, 4, 5, 6)], [new("Read", 7, 8, "m")])),
        new GoldenRequest<ReadDiagnosticsRequest>("ReadDiagnosticsRequest", 172, new()),
        Response(ApiKey.ReadDiagnostics, 172, new ReadDiagnosticsResponse("m"u8.ToArray(), "l"u8.ToArray())),
        new GoldenRequest<ExportPartitionRequest>("ExportPartitionRequest", 58, new("t", 2, default, ExportStep.End, 7)),
        Response(ApiKey.ExportPartition, 58, new ExportPartitionResponse(50, 10, 20, [30, 35], new(new byte[] { 1 }), [new("g", "t", 9, 2, 40, "m")])),
        new GoldenRequest<ExportRecordsRequest>("ExportRecordsRequest", 59, new("t", 2, default, 40, 1000)),
        new GoldenRequest<RestoreClusterRequest>("RestoreClusterRequest", 60, new(7, new(new byte[] { 1 }), ["t"], "u", 3, true)),
        Response(ApiKey.RestoreCluster, 60, new RestoreClusterResponse(1, 12, [new("t", default, 9, 3, 1)], ["w"])),
        new GoldenRequest<ImportPartitionRequest>("ImportPartitionRequest", 61, new("t", 2, default, 12, [Batch("Batch.One")], new(new byte[] { 1 }), 20)),
        new GoldenRequest<ImportPartitionRequest>(
            "ImportPartitionRequest.KeepsAges",
            61,
            new("t", 2, default, 12, [], new(new byte[] { 1 }), 20) { KeepsAges = true }),
        Response(ApiKey.ImportPartition, 61, new ImportPartitionResponse(50)),
        new GoldenRequest<ImportOffsetsRequest>("ImportOffsetsRequest", 62, new([new("g", "t", 9, 2, 40, "m")])),
        Response(ApiKey.ImportOffsets, 62, new ImportOffsetsResponse()),
        new GoldenRequest<ProduceRequest>("ProduceRequest.Backlog.Ids.Transaction", 1, new(Topic, 3, Acks.All, 5, Batch("Batch.One")) { IsTransactional = true }),
        new GoldenRequest<SettleRequest>("SettleRequest.Ids.Transaction", 1, new(Mails, Topic, 3, 5, []) { Transaction = new(7, 2) }),
        new GoldenRequest<CommitOffsetsRequest>("CommitOffsetsRequest.Transaction", 1, new("g", "m", 5, []) { Transaction = new(7, 2) }),
        new GoldenRequest<AlterCatalogRequest>("AlterCatalogRequest", 64, new(7, [CatalogChange.Put(Binding, 3)], 5)),
        Response(ApiKey.AlterCatalog, 64, new AlterCatalogResponse(9)),
        new GoldenRequest<ListCatalogRequest>("ListCatalogRequest", 65, new("k", Binding.Key)),
        Response(ApiKey.ListCatalog, 65, new ListCatalogResponse([Binding], true)),
        new GoldenRequest<CreateQueueRequest>("CreateQueueRequest", 66, new(Mails, 7, 1, 3, [new("cleanup", "acked")], [new("ttl", "1s")], [], 30000, 5)),
        Response(ApiKey.CreateQueue, 66, new CreateQueueResponse(9)),
        new GoldenRequest<AttachQueueRequest>("AttachQueueRequest", 67, new(Mails, 9, 7, AttachmentRole.Consumer, 30000, 5)),
        Response(ApiKey.AttachQueue, 67, new AttachQueueResponse(9)),
        new GoldenRequest<AlterSubscriptionRequest>(
            "AlterSubscriptionRequest.Changes", 28, new(Mails, [], 5) { Changes = [CatalogChange.Put(Binding, 3)] }),
        new GoldenRequest<ReceiveRequest>(
            "ReceiveRequest.Isolates.PollId.KeyBatches.Consumer",
            31,
            new(Mails, [], -1, 2, 3, 4) { ConsumerId = 7, Priority = -8, Session = 9 }),
        new GoldenRequest<ReceiveRequest>(
            "ReceiveRequest.Isolates.PollId.KeyBatches.Consumer.Unanswered",
            31,
            new(Mails, [], -1, 2, 3, 4) { Session = 9, ReceiveId = 5, Unanswered = [6, -7] }),
        Response(
            ApiKey.Receive,
            1,
            new ReceiveResponse(Topic, 3, 5, [], []) { TopicId = TopicId, IsReserved = true },
            "ReceiveResponse.None.Ids.Reserved"),
        new GoldenRequest<CreateQueueRequest>(
            "CreateQueueRequest.Session", 66, new(Mails, 7, 1, 3, [], [], [], 30000, 5) { OwnerSession = 9 }),
        new GoldenRequest<CreateQueueRequest>(
            "CreateQueueRequest.Session.Redriven", 66, new(Mails, 7, 1, 3, [], [], [], 0, 5) { HoldsRedriven = true }),
        new GoldenRequest<AttachQueueRequest>(
            "AttachQueueRequest.Session",
            67,
            new(Mails, 9, 7, AttachmentRole.Consumer, 30000, 5) { Session = 8, Priority = -2 }),
        new GoldenRequest<RetireTopicRequest>("RetireTopicRequest", 242, new(Topic, TopicId, 5)),
        Response(ApiKey.RetireTopic, 242, new RetireTopicResponse()),
        new GoldenRequest<DemoteTopicRequest>("DemoteTopicRequest", 244, new(Topic, TopicId, "r", 5)),
        Response(ApiKey.DemoteTopic, 244, new DemoteTopicResponse()),
        new GoldenRequest<GrowTopicRequest>("GrowTopicRequest", 245, new(Topic, 8, 5, TopicId)),
        Response(ApiKey.GrowTopic, 245, new GrowTopicResponse(4)),
        new GoldenRequest<GrowTopicRequest>(
            "GrowTopicRequest.Choices", 245, new(Topic, 8, 5, TopicId) { Force = true, ChoosesScope = true }),
        Response(
            ApiKey.GrowTopic, 245, new GrowTopicResponse(4) { CompactionScope = "topic" }, "GrowTopicResponse.Scope"),
        new GoldenRequest<CompareReplicasRequest>("CompareReplicasRequest", 246, new(Topic, 3)),
        Response(ApiKey.CompareReplicas, 246, new CompareReplicasResponse(
            9, false, 17, 0, [new(1, true, false, 7, new(5, null, new(1, 0, "v"u8.ToArray()), [new("h", null)]))])),
        new GoldenRequest<KeepReplicaRequest>("KeepReplicaRequest", 247, new(Topic, 3, 9, 2, 5)),
        Response(ApiKey.KeepReplica, 247, new KeepReplicaResponse()),
        new GoldenRequest<CheckLeasesRequest>("CheckLeasesRequest", 243, new(Mails, Topic, 3, TopicId, [new(7, 9)])),
        Response(ApiKey.CheckLeases, 243, new CheckLeasesResponse([0])),
        new GoldenRequest<CreateSubscriptionRequest>(
            "CreateSubscriptionRequest.Pattern.Changes",
            27,
            new(Mails, Topic, [], [], 5) { Changes = [CatalogChange.Put(Binding, 3)] }),
        new GoldenRequest<SeekRequest>(
            "SeekRequest.Ids.Source", 1, new(Mails, Topic, 3, 5, 7, true) { TopicId = TopicId, Source = "s" }),
        new GoldenRequest<CountQueueRequest>("CountQueueRequest", 68, new(Mails, Topic, 3, true, 5)),
        Response(ApiKey.CountQueue, 68, new CountQueueResponse(1, 2, 3, 4, 5, 6)),
        Response(
            ApiKey.CountQueue,
            68,
            new CountQueueResponse(1, 2, 3, 4, 5, 6) { Uninspected = 7 },
            "CountQueueResponse.Uninspected"),
        Response(
            ApiKey.CountQueue,
            68,
            new CountQueueResponse(1, 2, 3, 4, 5, 6) { Parked = 8 },
            "CountQueueResponse.Uninspected.Parked"),
        new GoldenRequest<DeadLettersRequest>("DeadLettersRequest", 112, new(Mails, Topic, 7, true, [new(1, 3)])),
        new GoldenRequest<DeadLettersRequest>(
            "DeadLettersRequest.Partition", 112, new(Mails, Topic, 7, true, [new(1, 3)]) { Partition = 2 }),
        Response(ApiKey.DeadLetters, 112, new DeadLettersResponse([new(1, 3)], 2, 9)),
        Response(
            ApiKey.DescribeSubscriptions,
            30,
            new DescribeSubscriptionsResponse([new(Mails, Topic, [], []) { Letters = [new("dlq", true, false, 2)] }]),
            "DescribeSubscriptionsResponse.Letters"),
        new GoldenRequest<AlterTenantRequest>("AlterTenantRequest", 124, new(7, new(TenantAction.Create, "a")
        {
            Prefix = "a-",
            Settings = new() { Administrators = ["User:b"], StoredBytes = 1, Definitions = 3 },
        }, 5)),
        Response(ApiKey.AlterTenant, 124, new AlterTenantResponse()),
        new GoldenRequest<ListTenantsRequest>("ListTenantsRequest", 125, new("a")),
        Response(ApiKey.ListTenants, 125, new ListTenantsResponse(
            [new(new("a", "a-") { Administrators = ["User:b"], Limits = new(1, 0, 3) }, new(null, 4, 5))])),
        new GoldenRequest<AuthenticateRequest>("AuthenticateRequest", 38, new("PLAIN", new("\0a\0b"u8.ToArray()))),
        Response(ApiKey.Authenticate, 38, new AuthenticateResponse(new("v="u8.ToArray()), "a", 60000)),
        new GoldenRequest<AlterSecurityRequest>("AlterSecurityRequest", 40, new(7, new(SecurityAction.CreateUser, "ann")
        {
            Roles = ["ops"],
            Verifiers = [new(ScramMechanism.Sha256, 4096, "s"u8.ToArray(), "k"u8.ToArray(), "K"u8.ToArray())],
        }, 30000)),
        Response(ApiKey.AlterSecurity, 40, new AlterSecurityResponse()),
        new GoldenRequest<DescribeSecurityRequest>("DescribeSecurityRequest", 41, new(SecuritySection.Acls)),
        new GoldenRequest<AlterSecurityRequest>("AlterSecurityRequest.AccessKey", 40, new(7, new(SecurityAction.CreateAccessKey, "ann") { KeyId = "k", KeySecret = "s" }, 5)),
        Response(ApiKey.DescribeSecurity, 41, new DescribeSecurityResponse([], [], []) { AccessKeys = [new("k", "ann", null)] }, "DescribeSecurityResponse.AccessKeys"),
        Response(ApiKey.DescribeSecurity, 41, new DescribeSecurityResponse(
            [new("ann", ["ops"], true)],
            [new("Role:ops", AclResourceType.Topic, Topic, AclOperation.Read) { IsPrefix = true }],
            [new("*", new(1, 2, null, 0))])),
        new GoldenRequest<PeekRequest>("PeekRequest", 35, new(Mails, Topic, 3, WorkState.Waiting, 100, 1048576)),
        new GoldenRequest<PeekRequest>("PeekRequest.OffsetsOnly", 35, new(Mails, Topic, 3, WorkState.Waiting, 100, 1) { OffsetsOnly = true }),
        new GoldenRequest<PeekRequest>(
            "PeekRequest.OffsetsOnly.Skip", 35, new(Mails, Topic, 3, WorkState.Waiting, 100, 1) { Skip = 7 }),
        Response(ApiKey.Peek, 35, new PeekResponse(
            [Batch("Batch.Two")], [new(43, 1, 2, 1, 1700000000000, string.Empty), new(41, 1, 3, 3, 0, "no answer")])),
        new GoldenRequest<TraceRecordRequest>("TraceRecordRequest", 36, new(Mails, Topic, 3, 41, 1L << 33)),
        Response(ApiKey.TraceRecord, 36, new TraceRecordResponse(
            [
                new(1L << 33, WorkEventKind.Leased, 1700000000000, 1L << 33, 1700000030000, 1, "me@10.0.0.7"),
                new((1L << 33) + 1, WorkEventKind.Failed, 1700000001000, 1L << 33, 1700000002000, 0, "no answer"),
            ],
            (1L << 33) + 2)),
    ];

    private static CatalogEntry Binding => new(new("k", AclResourceType.Topic, Topic, "n"), "v"u8.ToArray())
    {
        OwnerTopic = Topic, OwnerSubscription = Mails, Version = 9, Writer = "ann", WriterHost = "::1",
    };
}
