using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Protocol.Tests.Golden;

/// <summary>The messages whose bytes frames.hex holds.</summary>
internal static partial class GoldenMessages
{
    private const string Cluster = "cluster-1";
    private const string Topic = "orders";
    private const string Group = "billing";

    private static readonly Guid TopicId = new("00010203-0405-0607-0809-0a0b0c0d0e0f");

    public static IReadOnlyList<GoldenMessage> All { get; } =
    [
        new GoldenRequest<HandshakeRequest>("HandshakeRequest", 1, new("golden", "0.1.0")),
        Response(
            ApiKey.Handshake, 1, new HandshakeResponse(2, Cluster, "0.1.0", 8388608, 1048576, [.. ApiRegistry.Ranges.Take(10)])),
        new GoldenRequest<MetadataRequest>("MetadataRequest", 2, new([Topic, "a.b_c-d"])),
        new GoldenRequest<MetadataRequest>("MetadataRequest.All", uint.MaxValue, new((IReadOnlyList<string>?)null)),
        new GoldenRequest<MetadataRequest>(
            "MetadataRequest.All.Subscription", 2, new((IReadOnlyList<string>?)null) { Subscription = Mails }),
        Response(ApiKey.Metadata, 2, Metadata()),
        new GoldenRequest<CreateTopicRequest>("CreateTopicRequest", 3, new(Topic, 6, 3, 30000)),
        new GoldenRequest<CreateTopicRequest>(
            "CreateTopicRequest.Config",
            13,
            new(Topic, 6, 3, 30000) { Config = [new("cleanup", "compact"), new("retention.bytes", "64MiB")] }),
        Response(ApiKey.CreateTopic, 3, new CreateTopicResponse(6, 3)),
        new GoldenRequest<DeleteTopicRequest>("DeleteTopicRequest", 4, new(Topic, 70000)),
        Response(ApiKey.DeleteTopic, 4, new DeleteTopicResponse()),
        new GoldenRequest<DescribeTopicRequest>("DescribeTopicRequest", 5, new(Topic)),
        Response(
            ApiKey.DescribeTopic,
            5,
            new DescribeTopicResponse(Topic, 3, [new(0, 1, 5, [1, 2, 3], 0, 1L << 40), new(1, 0, 0, [3], -1, -1)])),
        Response(
            ApiKey.DescribeTopic,
            14,
            new DescribeTopicResponse(Topic, 1, []) { Config = [new("durability", "disk"), new("retention.time", "7d")] },
            "DescribeTopicResponse.Config"),
        new GoldenRequest<ProduceRequest>("ProduceRequest", 6, new(Topic, 3, Acks.All, 30000, Batch("Batch.One"))),
        new GoldenRequest<ProduceManyRequest>(
            "ProduceManyRequest",
            6,
            new(Topic, default, Acks.All, 30000, false, false, [
                new(3, Batch("Batch.One")),
                new(4, Batch("Batch.One")),
            ])),
        Response(
            ApiKey.ProduceMany,
            7,
            new ProduceResponse(42, false) { Others = [new(6, 1L << 32)] },
            "ProduceResponse.Duplicate.Backlog.Offsets.Others"),
        Response(ApiKey.Produce, 6, new ProduceResponse(1L << 32, false)),
        Response(ApiKey.Produce, 7, new ProduceResponse(42, true), "ProduceResponse.Duplicate"),
        new GoldenRequest<ProduceRequest>(
            "ProduceRequest.Backlog", 22, new(Topic, 3, Acks.All, 30000, Batch("Batch.One")) { Backlog = true }),
        Response(
            ApiKey.Produce,
            22,
            new ProduceResponse(42, true) { Backlog = new("billing", 1L << 33, 1700000000000, -2.5, 60000) },
            "ProduceResponse.Duplicate.Backlog"),
        Response(
            ApiKey.Produce, 15, new ProduceResponse(42, false) { Offsets = [42, ~17, 43] }, "ProduceResponse.Duplicate.Backlog.Offsets"),
        new GoldenRequest<FetchRequest>(
            "FetchRequest", 8, new(500, 1, 4194304, [new(Topic, 0, 0, 1048576), new("logs", 7, 1L << 35, 65536)])),
        Response(ApiKey.Fetch, 8, Fetched()),
        new GoldenRequest<ListOffsetsRequest>(
            "ListOffsetsRequest", 9, new([new(Topic, 0, -1), new(Topic, 1, -2), new("logs", 2, 1700000000000)])),
        Response(ApiKey.ListOffsets, 9, Listed()),
        new GoldenRequest<ClusterStatusRequest>("ClusterStatusRequest", 10, new()),
        Response(ApiKey.ClusterStatus, 10, Status()),
        Response(ApiKey.ClusterStatus, 10, StatusWithHealth(), "ClusterStatusResponse.Health"),
        new GoldenRequest<InitProducerRequest>("InitProducerRequest", 11, new("golden")),
        Response(ApiKey.InitProducer, 11, new InitProducerResponse(1L << 40, 2)),
        new GoldenRequest<GetRequest>("GetRequest", 13, new(Topic, 3, new("k1"u8.ToArray()), 30000)),
        Response(ApiKey.Get, 13, new GetResponse(41, Batch("Batch.Compacted"))),
        Response(ApiKey.Get, 14, new GetResponse(-1, ReadOnlySequence<byte>.Empty), "GetResponse.None"),
        Response(ApiKey.Get, 14, new GetResponse(7, new([9])) { Partition = 2 }, "GetResponse.None.Partition"),
        Response(
            ApiKey.Produce,
            7,
            new ProduceResponse(3, true) { Offsets = [~3], Partitions = [1] },
            "ProduceResponse.Duplicate.Backlog.Offsets.Others.RecordIds.Partitions"),
        new GoldenRequest<AlterTopicRequest>(
            "AlterTopicRequest", 15, new(Topic, 30000, [new("retention.time", "1d"), new("cleanup", "default")])),
        Response(ApiKey.AlterTopic, 15, new AlterTopicResponse([new("cleanup", "delete"), new("retention.time", "1d")])),
        new GoldenRequest<MovePartitionRequest>("MovePartitionRequest", 16, new(Topic, 3, [1, 4, 5], 30000)),
        Response(ApiKey.MovePartition, 16, new MovePartitionResponse([1, 4, 5], true)),
        new GoldenRequest<ListMovesRequest>("ListMovesRequest", 17, new()),
        Response(ApiKey.ListMoves, 17, new ListMovesResponse(
            [new(Topic, 3, [1, 2, 3], [1, 4, 5], 1700000000000, 2, [new(4, 1000, 1L << 33), new(5, 0, 0)])])),
        new GoldenRequest<RebalanceRequest>("RebalanceRequest", 18, new(true, 30000)),
        Response(ApiKey.Rebalance, 18, new RebalanceResponse([new(Topic, 3, [1], [4], 0, 0, [])])),
        new GoldenRequest<ResizeTopicRequest>("ResizeTopicRequest", 19, new(Topic, 12, 3, 30000)),
        Response(ApiKey.ResizeTopic, 19, new ResizeTopicResponse(12, 3)),
        new GoldenRequest<AlterBrokerRequest>("AlterBrokerRequest", 16, new(3, 1, 30000)),
        Response(ApiKey.AlterBroker, 16, new AlterBrokerResponse()),
        new GoldenRequest<RemoveBrokerRequest>("RemoveBrokerRequest", 17, new(3, 30000)),
        Response(ApiKey.RemoveBroker, 17, new RemoveBrokerResponse()),
        new GoldenRequest<ListBrokersRequest>("ListBrokersRequest", 18, new()),
        Response(ApiKey.ListBrokers, 18, new ListBrokersResponse(81985529216486895, 1, 40,
            [new ListedBroker(2, "10.0.0.2", 9400, "10.0.0.2:9401", "a", 1, "0.2.0", 5, 2, true, false, 1, 2)], 2)),
        new GoldenRequest<WatchMetadataRequest>(
            "WatchMetadataRequest", 20, new((1L << 62) + 7, 1L << 33, [Topic, "gone"], ["logs"], 300000)),
        new GoldenRequest<WatchMetadataRequest>("WatchMetadataRequest.All", 21, new(0, 0, null, [], 0)),
        Response(ApiKey.WatchMetadata, 20, Watched()),
        new GoldenRequest<FindCoordinatorRequest>("FindCoordinatorRequest", 20, new(Group, 30000)),
        Response(ApiKey.FindCoordinator, 20, new FindCoordinatorResponse(5, 16, 2, 7, "10.0.0.2", 9400)),
        new GoldenRequest<GroupHeartbeatRequest>(
            "GroupHeartbeatRequest",
            21,
            new(Group, "m-1", 1L << 33, 5000, 45000, string.Empty, "a", [Topic], "logs.*", [new(Topic, [0, 3])])),
        new GoldenRequest<GroupHeartbeatRequest>(
            "GroupHeartbeatRequest.Ordered",
            21,
            new(Group, "m-1", 0, 5000, 45000, string.Empty, string.Empty, [Topic], string.Empty, [])
            {
                KeepsOrder = true,
            }),
        Response(
            ApiKey.GroupHeartbeat,
            21,
            new GroupHeartbeatResponse(1L << 33, [new(Topic, 0, 2, 44), new(Topic, 3, 1L << 33, -1)])),
        new GoldenRequest<LeaveGroupRequest>("LeaveGroupRequest", 22, new(Group, "m-1", 30000)),
        Response(ApiKey.LeaveGroup, 22, new LeaveGroupResponse()),
        new GoldenRequest<CommitOffsetsRequest>(
            "CommitOffsetsRequest", 23, new(Group, "m-1", 30000, [new(Topic, 3, 1L << 33, 45, "note")])),
        Response(ApiKey.CommitOffsets, 23, new CommitOffsetsResponse([new(Topic, 3, ErrorCode.StaleEpoch)])),
        new GoldenRequest<DescribeGroupRequest>("DescribeGroupRequest", 24, new(Group, 30000)),
        Response(ApiKey.DescribeGroup, 24, Described()),
        Response(
            ApiKey.DescribeGroup,
            24,
            new DescribeGroupResponse(GroupState.Empty, 0, [], []) { IsPaused = true },
            "DescribeGroupResponse.Paused"),
        Response(
            ApiKey.DescribeGroup,
            24,
            new DescribeGroupResponse(GroupState.Empty, 0, [], []) { IsPaused = true, Waits = [new(Topic, 5, 1, 45)] },
            "DescribeGroupResponse.Paused.Waits"),
        new GoldenRequest<ListGroupsRequest>("ListGroupsRequest", 25, new()),
        Response(
            ApiKey.ListGroups,
            25,
            new ListGroupsResponse(16, [0, 5], [new(Group, GroupState.Stable, 3, 1L << 33, 5)])),
        new GoldenRequest<ListGroupsRequest>("ListGroupsRequest.Letters", 25, new() { WantsLetterGroups = true }),
        Response(
            ApiKey.ListGroups,
            25,
            new ListGroupsResponse(16, [], []) { LetterGroups = [Group] },
            "ListGroupsResponse.Letters"),
        new GoldenRequest<DeleteGroupRequest>("DeleteGroupRequest", 26, new(Group, 30000)),
        Response(ApiKey.DeleteGroup, 26, new DeleteGroupResponse()),
        new GoldenRequest<PauseGroupRequest>("PauseGroupRequest", 27, new(Group, true, 30000)),
        Response(ApiKey.PauseGroup, 27, new PauseGroupResponse()),
        .. Subscriptions(),
        new GoldenRequest<HandshakeRequest>("HandshakeRequest.Ids", 1, new("golden", "0.1.0") { WantsIds = true }),
        Response(ApiKey.Handshake, 1, new HandshakeResponse(2, "c", "v", 3, 4, []) { TimeMs = 1L << 40 }, "HandshakeResponse.Ids"),
        Response(ApiKey.Handshake, 1, new HandshakeResponse(2, "c", "v", 3, 4, []) { TimeMs = 5, LargeBatches = 32 }, "HandshakeResponse.Ids.Window"),
        new GoldenRequest<HandshakeRequest>(
            "HandshakeRequest.Ids.Large", 1, new("golden", "0.1.0") { WantsIds = true, ResponseBytesMax = 20 << 20 }),
        new GoldenRequest<HandshakeRequest>(
            "HandshakeRequest.Ids.Large.Kafka",
            1,
            new("golden", "0.1.0") { WantsIds = true, ResponseBytesMax = 20 << 20, ReadsKafkaBatches = true }),
        Response(
            ApiKey.Handshake,
            1,
            new HandshakeResponse(2, "c", "v", 3, 4, [])
            {
                TimeMs = 5, LargeBatches = 32, LargeFrameBytesMax = 18 << 20,
            },
            "HandshakeResponse.Ids.Window.Large"),
        new GoldenRequest<FetchRequest>("FetchRequest.Ids.Rack", 1, new(5, 1, 9, []) { Rack = "b" }),
        Response(ApiKey.Fetch, 1, new FetchResponse([new(Topic, 3, ErrorCode.None, 9, 0, []) { Follower = 2 }]), "RedirectingFetchResponse"),
        new GoldenRequest<DeleteTopicRequest>("DeleteTopicRequest.Ids", 1, new(Topic, 5) { TopicId = TopicId }),
        new GoldenRequest<AlterTopicRequest>("AlterTopicRequest.Ids", 1, new(Topic, 5, []) { TopicId = TopicId }),
        new GoldenRequest<ResizeTopicRequest>("ResizeTopicRequest.Ids", 1, new(Topic, 2, 3, 5) { TopicId = TopicId }),
        new GoldenRequest<GetRequest>("GetRequest.Ids", 1, new(Topic, 3, new([107]), 5) { TopicId = TopicId }),
        new GoldenRequest<SeekRequest>("SeekRequest.Ids", 1, new(Mails, Topic, 3, 5, 7, true) { TopicId = TopicId }),
        new GoldenRequest<SettleRequest>("SettleRequest.Ids", 1, new(Mails, Topic, 3, 5, []) { TopicId = TopicId }),
        new GoldenRequest<ProduceRequest>("ProduceRequest.Backlog.Ids", 1, new(Topic, 3, Acks.All, 5, Batch("Batch.One")) { TopicId = TopicId }),
        new GoldenRequest<FetchRequest>("FetchRequest.Ids", 1, new(5, 1, 9, [new(Topic, 3, 7, 9) { TopicId = TopicId }])),
        Response(
            ApiKey.DescribeTopic,
            1,
            new DescribeTopicResponse(Topic, 1, []) { TopicId = TopicId },
            "DescribeTopicResponse.Config.Ids"),
        Response(
            ApiKey.Receive,
            1,
            new ReceiveResponse(Topic, 3, 5, [], []) { TopicId = TopicId },
            "ReceiveResponse.None.Ids"),
        Response(
            ApiKey.WatchMetadata,
            1,
            new WatchMetadataResponse(1, 2, true, new(Cluster, 3, 4, [], [new(Topic, ErrorCode.None, 1, []) { TopicId = TopicId }]))
            {
                ClusterUniqueId = 7,
                UptimeMs = 8,
            },
            "WatchMetadataResponse.Ids"),
        new GoldenResponse<ErrorBody>(
            "ErrorBody",
            null,
            12,
            new("Partition orders/3 is led by broker 2, and this is broker 1.", 50),
            ErrorCode.NotLeader),
        new GoldenResponse<ErrorBody>(
            "ErrorBody.Leader",
            null,
            12,
            new("Partition orders/3 is led by broker 2, and this is broker 1.", 0) { Leader = new(2, 7, "10.0.0.2", 9400) },
            ErrorCode.NotLeader),
        Response(ApiKey.ClusterStatus, 10, StatusWithHealth() with { TopicsLackingReplicas = ["__groups"] }, "ClusterStatusResponse.Health.Lacking"),
        new GoldenRequest<ClusterStatusRequest>("ClusterStatusRequest.Selection", 10, new() { Topics = [Topic], UnhealthyMax = 200 }),
        Response(
            ApiKey.ClusterStatus,
            10,
            StatusWithHealth() with { Summary = new(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, [100], [14, 15]) },
            "ClusterStatusResponse.Health.Lacking.Summary"),
        new GoldenRequest<ClusterStatusRequest>(
            "ClusterStatusRequest.Selection.Details", 10, new() { Topics = [], WantsDetails = true }),
        Response(ApiKey.ClusterStatus, 10, StatusWithDetails(), "ClusterStatusResponse.Health.Lacking.Summary.Details"),
        new GoldenRequest<ResizeTopicRequest>("ResizeTopicRequest.Ids.Force", 1, new(Topic, 2, 3, 5) { TopicId = TopicId, Force = true }),
        .. Schemas(),
        .. LinkAdmin(),
        .. LinkSource(),
        .. LinkQueues(),
        .. RecordIds(),
        .. Pending(),
    ];

    /// <summary>The names, for theories.</summary>
    public static TheoryData<string> Names => [.. All.Select(message => message.Name)];

    /// <summary>Those that lack no appended field: what a later version appends comes behind it.</summary>
    public static TheoryData<string> CompleteNames =>
        [.. Names.Where(row => Names.All(other => !other.Data.StartsWith($"{row.Data}.", StringComparison.Ordinal)))];

    public static GoldenMessage Find(string name) => All.Single(message => message.Name == name);

    private static GoldenResponse<T> Response<T>(ApiKey api, uint correlationId, T body, string? name = null)
        where T : IWireFields<T> => new(name ?? typeof(T).Name, api, correlationId, body);

    private static ReadOnlySequence<byte> Batch(string name) => new(GoldenFrames.Of(name));

    private static MetadataResponse Metadata() => new(
        Cluster,
        3,
        1L << 33,
        [new(1, "127.0.0.1", 9400), new(2, "b2", 65535)],
        [
            new(Topic, ErrorCode.None, 3, [new(0, 1, 5, [1, 2, 3]), new(1, 0, ulong.MaxValue, [])]),
            new("gone", ErrorCode.UnknownTopic, 0, []),
        ]);

    private static WatchMetadataResponse Watched() => new(
        (1L << 62) + 7,
        (1L << 33) + 1,
        false,
        new(
            Cluster,
            3,
            1L << 34,
            [],
            [
                new(Topic, ErrorCode.None, 3, [new(1, 2, 6, [1, 2, 3])]) { CreatedAt = 40 },
                new("gone", ErrorCode.UnknownTopic, 0, []),
            ]));

    private static FetchResponse Fetched() => new(
    [
        new(Topic, 0, ErrorCode.None, 44, 41, [Batch("Batch.Two"), Batch("Batch.One")]),
        new("logs", 7, ErrorCode.NotLeader, -1, -1, []),
    ]);

    private static DescribeGroupResponse Described() => new(
        GroupState.Rebalancing,
        1L << 33,
        [
            new("m-1", "i-1", "golden", "10.0.0.9", "a", 1L << 33, 45000, [Topic], "logs.*", [new(Topic, [0])], [new(Topic, [3])]),
        ],
        [new(Topic, 3, 45, "note", 1700000000000)]);

    private static ListOffsetsResponse Listed() => new(
    [
        new(Topic, 0, ErrorCode.None, 44, -1),
        new(Topic, 1, ErrorCode.UnknownPartition, -1, -1),
        new("logs", 2, ErrorCode.None, 9, 1700000000001),
    ]);

    private static ClusterStatusResponse StatusWithDetails() => StatusWithHealth() with
    {
        Summary = new(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, [100], [14, 15]),
        Details = new([new("k", "t") { Topic = "p", Partition = 1 }], [new("g", "t", 2, 3)], [new("g", 4)]),
    };

    private static ClusterStatusResponse StatusWithHealth() => Status() with
    {
        Brokers = [Status().Brokers[0] with { Rack = "rack-a", IsDraining = true }],
        Replicas =
        [
            new(17, Topic, 3, ReplicaRole.Leader, 6, 2, 100, 99, 101, 41, 44, 0xE3069283, 4096)
            {
                LeaderMs = 1L << 33,
                Followers = [new(1, true, true, 1, 300), new(3, false, false, 1L << 33, 1L << 40)],
            },
        ],
        Health = new StatusHealth(false, ["the broker is stopping"], 2),
    };

    private static ClusterStatusResponse Status() => new(
        Cluster,
        2,
        "0.1.0",
        123456789,
        1,
        [
            new(1, "127.0.0.1", 9400, "127.0.0.1:9401", "127.0.0.1:9402", true),
            new(2, "127.0.0.1", 9410, "127.0.0.1:9411", "127.0.0.1:9412", false),
        ],
        [
            new(0, string.Empty, 0, ReplicaRole.Leader, 5, 2, 100, 99, 101, 0, 0, 0, 4096),
            new(
                17, Topic, 3, ReplicaRole.Failed, 6, 0, ulong.MaxValue, 1L << 33, 1L << 34, 41, 44,
                0xE3069283, 1L << 41),
        ]);
}
